/// A Bloom filter with double hashing; one without bits may contain anything.
struct BloomFilter: Sendable {
  let probes: Int
  private(set) var bits: [UInt8]

  init(probes: Int, bits: [UInt8]) {
    (self.probes, self.bits) = (probes, bits)
  }

  init(_ entries: some Collection<StorageMutation>, bitsPerKey: Int) {
    // ln 2 probes per bit give the fewest false positives.
    probes = max(1, bitsPerKey * 69 / 100)
    bits = Array(repeating: 0, count: (entries.count * bitsPerKey + 7) / 8)
    guard !bits.isEmpty else { return }
    for entry in entries {
      for probe in 0..<probes {
        let bit = bit(probe, of: entry.key)
        bits[bit / 8] |= 1 << UInt8(bit % 8)
      }
    }
  }

  func mayContain(_ key: UInt64) -> Bool {
    bits.isEmpty
      || (0..<probes).allSatisfy { probe in
        let bit = bit(probe, of: key)
        return bits[bit / 8] & 1 << UInt8(bit % 8) != 0
      }
  }

  private func bit(_ probe: Int, of key: UInt64) -> Int {
    var hash = (key &+ 1) &* 0x9E37_79B9_7F4A_7C15
    hash = (hash ^ hash >> 32) &* 0xD6E8_FEB8_6659_FD93
    let position = UInt32(truncatingIfNeeded: hash >> 32 &+ UInt64(probe) &* (hash >> 7 | 1))
    return Int((UInt64(position) * UInt64(bits.count * 8)) >> 32)
  }
}

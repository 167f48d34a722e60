/// Damages binary data, with the codes by which Fressian nests, counts and refers to values.
///
/// The same seed does the same damage on every machine.
struct BinaryMutator {
  private var random: SplitMix

  init(seed: UInt64) {
    random = SplitMix(seed: seed)
  }

  /// What opens a value that holds another: lists, counts, maps, sets, caches, tags and strings.
  private static let nestings: [[UInt8]] = [
    [0xE5], [0xEC], [0xED], [0xEE], [0xB5], [0xC0], [0xC1], [0xCC], [0xCD], [0xCE], [0xEF], [0xF0],
    [0xFE], [0xE3], [0xD9], [0xA0], [0xCD, 0xE6, 0x80],
  ]

  /// Well-formed values at the edges of their types.
  private static let values: [[UInt8]] = [
    [0xF8, 0x7F] + [UInt8](repeating: 0xFF, count: 7),
    [0xF8, 0x80] + [UInt8](repeating: 0, count: 7),
    [0xC3, 0xD9, 16] + [UInt8](repeating: 7, count: 16),
    [0xC6, 0xD9, 9, 0x80] + [UInt8](repeating: 0, count: 8), [0xC7, 0xD1, 5, 0x3F], [0xC8, 0xFF],
    [0xC9, 0xF7, 0xDB, 0x78], [0xE0, 0xED, 0xA0, 0xBD, 0xED, 0xB8, 0x80], [0xDD, 0xED, 0xA0, 0xBD],
  ]

  /// A number below a bound.
  mutating func choice(below bound: Int) -> Int { random.below(bound) }

  /// Damages some bytes in one place.
  mutating func damage(_ bytes: inout [UInt8]) {
    let place = random.below(bytes.count + 1)
    let one = place..<min(bytes.count, place + 1)
    switch random.below(7) {
    case 0 where !one.isEmpty: bytes[place] ^= 1 << UInt8(random.below(8))
    case 1: bytes.replaceSubrange(one, with: [UInt8(random.below(256))])
    case 2: bytes.removeSubrange(place..<min(bytes.count, place + 1 + random.below(8)))
    case 3: bytes.removeSubrange(place...)
    case 4:
      let depth = 1 + random.below(random.chance(80) ? 4 : 50_000)
      let nesting = Self.nestings[random.below(Self.nestings.count)]
      bytes.insert(contentsOf: Array(repeatElement(nesting, count: depth).joined()), at: place)
    default: bytes.replaceSubrange(one, with: Self.values[random.below(Self.values.count)])
    }
  }
}

import CSupervisor

/// The digest by which images name their parts.
package struct SHA256 {
  private var state: [UInt32] = [
    0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab,
    0x5be0_cd19,
  ]
  /// Less than a block.
  private var rest: [UInt8] = []
  private var count: Int = 0

  package init(_ bytes: [UInt8] = []) { add(bytes) }

  mutating func add(_ bytes: [UInt8]) {
    let all: [UInt8] = rest.isEmpty ? bytes : rest + bytes
    orrery_sha256(&state, all, UInt(all.count / 64))
    rest = Array(all.suffix(all.count % 64))
    count = count + bytes.count
  }

  package var hex: String {
    var last: SHA256 = self
    last.add([0x80] + repeatElement(0, count: (119 - rest.count) % 64))
    last.add(withUnsafeBytes(of: (count * 8).bigEndian) { Array($0) })
    return last.state.map { String(UInt64($0) | 1 << 32, radix: 16).dropFirst() }.joined()
  }

  /// The digits of a text such as `sha256:9f86…`; nil for any other, which must never become a path.
  static func hex(in digest: String) -> String? {
    let digits: Substring = digest.dropFirst(7)
    let isWhole: Bool = digits.utf8.count == 64 && digits.allSatisfy("0123456789abcdef".contains)
    return digest.hasPrefix("sha256:") && isWhole ? String(digits) : nil
  }
}

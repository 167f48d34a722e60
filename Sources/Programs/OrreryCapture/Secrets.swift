/// The values from a user's `.env` files, secret files and shell that no output may show.
package struct Secrets: Hashable, Sendable {
  /// One pattern for each secret, without the Base64 forms.
  private let plain: [SecretPattern]
  /// All patterns, including the Base64 forms, indexed by the first byte that they can match.
  private var patterns: [[SecretPattern]] = []
  private var masksWords: Bool = true

  package init(_ texts: [String] = []) {
    let distinct: [String] = Set(texts).sorted().filter { !$0.isEmpty }
    let values: [[UInt8]] = distinct.map { Array($0.utf8) }
    plain = distinct.map(SecretPattern.init)
    guard !isEmpty else { return }
    patterns = Array(repeating: [], count: 256)
    for pattern in plain + values.flatMap(SecretPattern.base64Forms).map(SecretPattern.init) {
      for byte in pattern.firstBytes { patterns[Int(byte)].append(pattern) }
    }
  }

  /// Whether a secret is a short word or number, which also occurs by chance.
  package static func isWord(_ text: String) -> Bool { SecretPattern(text).isWord }

  package var isEmpty: Bool { plain.isEmpty }

  /// A copy that does not mask short words such as `test` or `1234`, which also occur in Orrery's own sentences and in
  /// data formats.
  package var withoutWords: Secrets {
    var rest: Secrets = self
    rest.masksWords = false
    return rest
  }

  /// Replaces each byte of a secret with an asterisk, except newlines, so that lengths, offsets and line numbers stay
  /// true.
  package func masking(_ bytes: [UInt8]) -> [UInt8] {
    guard !isEmpty else { return bytes }
    let dot: UInt8 = UInt8(ascii: ".")
    var found: [Range<Int>] = []
    var offset: Int = 0
    while offset < bytes.count {
      defer { offset += 1 }
      if offset >= 3, bytes[offset - 1] == dot, bytes[offset] != dot,
        SecretPattern.isEllipsis(at: offset - 3, in: bytes)
      {
        found += plain.compactMap { $0.end(ofTailAt: offset, in: bytes) }.map { offset..<$0 }
      }
      guard !patterns[Int(bytes[offset])].isEmpty else { continue }
      for pattern in patterns[Int(bytes[offset])] where masksWords || !pattern.isWord {
        if let end = pattern.end(ofMatchAt: offset, in: bytes) { found.append(offset..<end) }
      }
    }
    var masked: [UInt8] = bytes
    for offset in found.joined() where bytes[offset] != UInt8(ascii: "\n") {
      masked[offset] = UInt8(ascii: "*")
    }
    return masked
  }

  package func masking(_ text: String) -> String {
    isEmpty ? text : String(decoding: masking(Array(text.utf8)), as: UTF8.self)
  }
}

/// The values from a user's `.env` files, secret files and shell that no output may show.
package struct Secrets: Hashable, Sendable {
  private let plain: [SecretPattern]
  /// With the Base64 forms, indexed by the first byte of a match.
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

  package var isEmpty: Bool { plain.isEmpty }

  /// Without secrets such as `test` or `1234`, which also occur in Orrery's own sentences and in data formats.
  package var withoutWords: Secrets {
    var rest: Secrets = self
    rest.masksWords = false
    return rest
  }

  /// Each secret becomes as many asterisks, so lengths, offsets and line numbers stay true.
  package func masking(_ bytes: [UInt8]) -> [UInt8] {
    guard !isEmpty else { return bytes }
    var found: [Range<Int>] = []
    var place: Int = 0
    while place < bytes.count {
      defer { place += 1 }
      if place >= 3, bytes[place - 1] == 46, bytes[place] != 46,
        SecretPattern.isEllipsis(at: place - 3, in: bytes)
      {
        found += plain.compactMap { $0.end(ofTailAt: place, in: bytes) }.map { place..<$0 }
      }
      guard !patterns[Int(bytes[place])].isEmpty else { continue }
      for pattern in patterns[Int(bytes[place])] where masksWords || !pattern.isWord {
        if let end = pattern.end(ofMatchAt: place, in: bytes) { found.append(place..<end) }
      }
    }
    var masked: [UInt8] = bytes
    for place in found.joined() where bytes[place] != UInt8(ascii: "\n") {
      masked[place] = UInt8(ascii: "*")
    }
    return masked
  }

  package func masking(_ text: String) -> String {
    isEmpty ? text : String(decoding: masking(Array(text.utf8)), as: UTF8.self)
  }
}

/// The values from a user's `.env` files, secret files and shell that no output may show.
package struct Secrets: Hashable, Sendable {
  /// The least that counts as a part of a secret beside an ellipsis.
  private static let shortestPart: Int = 6

  private let values: [[UInt8]]
  /// Indexed by the first byte of a match.
  private var patterns: [[SecretPattern]] = []
  private var masksWords: Bool = true

  package init(_ texts: [String] = []) {
    let distinct: [String] = Set(texts).sorted().filter { !$0.isEmpty }
    values = distinct.map { Array($0.utf8) }
    guard !isEmpty else { return }
    patterns = Array(repeating: [], count: 256)
    for text in distinct + values.flatMap(SecretPattern.base64Forms) {
      let pattern: SecretPattern = SecretPattern(text)
      for byte in pattern.firstBytes { patterns[Int(byte)].append(pattern) }
    }
  }

  package static func == (left: Secrets, right: Secrets) -> Bool {
    left.values == right.values && left.masksWords == right.masksWords
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(values) }

  package var isEmpty: Bool { values.isEmpty }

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
      if bytes[place] == UInt8(ascii: "."), bytes[place...].starts(with: "...".utf8) {
        found += parts(around: place..<place + 3, in: bytes)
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

  /// What is left of secrets that were shortened, as test runners do with long values.
  private func parts(around ellipsis: Range<Int>, in bytes: [UInt8]) -> [Range<Int>] {
    let (start, end): (Int, Int) = (ellipsis.lowerBound, ellipsis.upperBound)
    // Only the ends of a long row of dots matter.
    guard
      start == 0 || end == bytes.count || bytes[start - 1] != bytes[start]
        || bytes[end] != bytes[start]
    else { return [] }
    var found: [Range<Int>] = []
    for value in values {
      for count in stride(from: Self.shortestPart, to: value.count, by: 1) {
        if count <= start, bytes[(start - count)...].starts(with: value.prefix(count)) {
          found.append(start - count..<start)
        }
        if bytes[end...].starts(with: value.suffix(count)) { found.append(end..<end + count) }
      }
    }
    return found
  }
}

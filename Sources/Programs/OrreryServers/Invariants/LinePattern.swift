/// Text with named captures that is looked for in a line, such as `voted for {candidate} * at term {term}`.
///
/// A capture takes one word, and `*` skips any text. Nothing is tried twice, so a line costs time in proportion to its
/// length, whatever the pattern.
struct LinePattern: Hashable, Sendable {
  /// What a pattern has found in a line.
  struct Match: Equatable {
    /// The words, in the order of the pattern's `names`.
    let captures: [String]
    /// The bytes of the line from the pattern's first to its last.
    let range: Range<Int>
  }

  private enum Part: Hashable, Sendable {
    case literal([UInt8])
    case capture
  }

  /// The longest word that a capture takes; a digest of 512 bits has half as many hexadecimal digits.
  private static let longestWord: Int = 256
  /// The bytes that end a word, besides white space.
  private static let delimiters: [UInt8] = Array("\"',;=()[]{}".utf8)

  /// The pattern as the scenario writes it.
  let text: String
  private(set) var names: [String] = []
  /// The stretches between its stars.
  private var stretches: [[Part]] = []

  init(_ text: String) {
    self.text = text
    for stretch in text.split(separator: "*") {
      var (parts, rest): ([Part], Substring) = ([], stretch)
      while let capture = rest.firstMatch(of: /\{([A-Za-z_][A-Za-z0-9_]*)\}/) {
        parts += [.literal(Array(rest[..<capture.range.lowerBound].utf8)), .capture]
        names.append(String(capture.1))
        rest = rest[capture.range.upperBound...]
      }
      stretches.append((parts + [.literal(Array(rest.utf8))]).filter { $0 != .literal([]) })
    }
  }

  /// Whether two captures have no text between them, so that the first would leave nothing for the second.
  var hasAdjacentCaptures: Bool {
    stretches.contains { zip($0, $0.dropFirst()).contains { $0 == .capture && $1 == .capture } }
  }

  /// The leftmost match in a line; nil if there is none.
  func match(in line: [UInt8]) -> Match? {
    var (words, start, end): ([Range<Int>], Int?, Int) = ([], nil, 0)
    for stretch in stretches {
      guard let found = Self.find(stretch, in: line, from: end) else { return nil }
      (start, end) = (start ?? found.range.lowerBound, found.range.upperBound)
      words += found.words
    }
    let text = { (range: Range<Int>) in String(decoding: line[range], as: UTF8.self) }
    return Match(captures: words.map(text), range: (start ?? end)..<end)
  }

  private static func find(_ parts: [Part], in line: [UInt8], from first: Int)
    -> (range: Range<Int>, words: [Range<Int>])?
  {
    let lead: UInt8? = if case .literal(let bytes) = parts[0] { bytes[0] } else { nil }
    for start in first..<line.count {
      // A capture that comes first begins where a word does.
      guard lead.map({ line[start] == $0 }) ?? (start == 0 || !isInWord(line[start - 1])) else {
        continue
      }
      var words: [Range<Int>] = []
      if let end = match(parts, in: line, at: start, adding: &words) { return (start..<end, words) }
    }
    return nil
  }

  /// Returns where the parts end, if they all follow each other from a place on.
  private static func match(
    _ parts: [Part], in line: [UInt8], at start: Int, adding words: inout [Range<Int>]
  ) -> Int? {
    var place: Int = start
    for (index, part) in parts.enumerated() {
      if case .literal(let bytes) = part {
        guard line[place...].starts(with: bytes) else { return nil }
        place += bytes.count
        continue
      }
      let next: [UInt8]? =
        if case .literal(let bytes)? = parts.dropFirst(index + 1).first { bytes } else { nil }
      guard let end = endOfWord(in: line, at: place, before: next) else { return nil }
      words.append(place..<end)
      place = end
    }
    return place
  }

  /// A word ends at a delimiter or where the pattern's next text begins; without such text, it loses its punctuation.
  private static func endOfWord(in line: [UInt8], at start: Int, before next: [UInt8]?) -> Int? {
    var end: Int = start
    while end < line.count, isInWord(line[end]),
      end == start || next.map(line[end...].starts(with:)) != true
    {
      end += 1
      guard end - start <= longestWord else { return nil }
    }
    while next == nil, end > start, ".:!".utf8.contains(line[end - 1]) { end -= 1 }
    return end > start ? end : nil
  }

  private static func isInWord(_ byte: UInt8) -> Bool {
    byte > UInt8(ascii: " ") && !delimiters.contains(byte)
  }
}

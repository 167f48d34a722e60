import OrreryBase
import struct OrreryPlatform.Data

/// Matches one secret, as it is or escaped for a URL, a string literal, XML, SQL or a shell.
///
/// Encoders disagree on which characters they escape, so each character may have any of its spellings.
struct SecretPattern: Hashable, Sendable {
  /// Test runners shorten long values with `...`; at least this many characters of a secret beside such dots are masked
  /// too.
  ///
  /// Fewer would match by chance.
  private static let shortestPart: Int = 6
  /// A secret of only lowercase letters or only digits counts as a word up to this length, since such short ones also
  /// occur by chance within other names.
  private static let longestWord: Int = 8
  /// A shorter secret is not sought in Base64, since so few digits would match unrelated data.
  private static let shortestEncoded: Int = 6
  private static let ellipsis: [UInt8] = Array("...".utf8)
  private static let asciiSpellings: [[[UInt8]]] = (UInt8(0)..<128).map {
    spellings(of: Unicode.Scalar($0))
  }
  private static let named: [Unicode.Scalar: [String]] = [
    " ": ["+"], "\n": ["\\n"], "\r": ["\\r"], "\t": ["\\t"], "<": ["&lt;"], ">": ["&gt;"],
    "&": ["&amp;", "&amp;amp;"], "\"": ["&quot;", "\\&quot;", "\"\""],
    "'": ["&apos;", "\\&apos;", "&#039;", "''", #"'\''"#, #"'"'"'"#],
  ]

  /// Whether the secret is a short word or number, which is matched only where it is not part of a longer name.
  let isWord: Bool
  /// The secret's first few letters and digits, which no encoding changes, and so rule out most offsets at once.
  private let head: [UInt8]
  /// For each character of the secret, the byte sequences that may stand for it.
  private let characters: [[[UInt8]]]

  init(_ text: String) {
    let bytes: [UInt8] = Array(text.utf8)
    isWord =
      bytes.count <= Self.longestWord
      && (bytes.allSatisfy(\.isLowercase) || bytes.allSatisfy(\.isDigit))
    head = Array(bytes.prefix(Self.shortestPart).prefix(while: \.isAlphanumeric))
    characters = text.unicodeScalars.map {
      $0.isASCII ? Self.asciiSpellings[Int($0.value)] : Self.spellings(of: $0)
    }
  }

  var firstBytes: [UInt8] { Set(characters[0].map { $0[0] }).sorted() }

  static func isEllipsis(at offset: Int, in bytes: [UInt8]) -> Bool {
    bytes.has(ellipsis, at: offset)
  }

  /// The end of the longest match that begins at `start`; nil if the secret does not begin there.
  func end(ofMatchAt start: Int, in bytes: [UInt8]) -> Int? {
    guard bytes.has(head, at: start), let end = match(characters[...], at: start, in: bytes) else {
      return nil
    }
    return isWord && Self.isInName(start..<end, of: bytes) ? nil : end
  }

  /// The end of the longest match at `start` of a secret whose beginning has been cut off; nil if there is none.
  func end(ofTailAt start: Int, in bytes: [UInt8]) -> Int? {
    guard !isWord else { return nil }
    return characters.indices.dropLast(Self.shortestPart - 1).compactMap {
      match(characters[$0...], at: start, in: bytes)
    }.max()
  }

  private func match(_ wanted: ArraySlice<[[UInt8]]>, at start: Int, in bytes: [UInt8]) -> Int? {
    var (ends, cut): ([Int], Int?) = ([start], nil)
    for (matched, spellings) in wanted.enumerated() {
      if matched >= Self.shortestPart {
        cut = ends.first { Self.isEllipsis(at: $0, in: bytes) } ?? cut
      }
      var next: [Int] = []
      for end in ends {
        for spelling in spellings where bytes.has(spelling, at: end) {
          if !next.contains(end + spelling.count) { next.append(end + spelling.count) }
        }
      }
      guard !next.isEmpty else { return cut }
      ends = next
    }
    return ends.max()
  }

  private static func isInName(_ range: Range<Int>, of bytes: [UInt8]) -> Bool {
    if bytes[range.upperBound...].first?.isOfName == true { return true }
    let before: [UInt8] = bytes[..<range.lowerBound].suffix(8).reversed()
    guard before.first?.isOfName == true else { return false }
    // The end of an escape, a colour or an option is no part of a name: `\n`, `%3A`, `\x00`, `-p`.
    let marks: [(text: String, distance: Int)] = [("\\", 1), ("- ", 1), ("%", 2), ("x\\", 2)]
    let followsColour: Bool = before[0] == UInt8(ascii: "m") && before.contains(0x1b)
    return !followsColour && !marks.contains { before.has(Array($0.text.utf8), at: $0.distance) }
  }

  private static func spellings(of scalar: Unicode.Scalar) -> [[UInt8]] {
    let plain: String = String(scalar)
    guard !plain.utf8.allSatisfy(\.isAlphanumeric) else { return [Array(plain.utf8)] }
    let (bytes, units): ([Int], [Int]) = (plain.utf8.map { Int($0) }, plain.utf16.map { Int($0) })
    var all: [String] = [plain, "\\\(plain)", "\\\\\\\(plain)", "&#\(scalar.value);"]
    all += named[scalar] ?? []
    for isUpper in [false, true] {
      func hex(_ numbers: [Int], after prefix: String, width: Int = 2) -> String {
        numbers.map { prefix + String($0, width: width, radix: 16, uppercase: isUpper) }.joined()
      }
      all += ["%", "%25", "\\x"].map { hex(bytes, after: $0) }
      all += [hex(units, after: "\\x"), hex(units, after: "\\u", width: 4)]
      all.append(hex([Int(scalar.value)], after: "&#x") + ";")
    }
    // A literal within a literal.
    all += all.map { text in text.map { $0 == "\\" ? "\\\\" : String($0) }.joined() }
    return Set(all).sorted().map { Array($0.utf8) }
  }

  /// The texts by which a secret shows within longer Base64 data, one for each of its three possible alignments.
  ///
  /// Each has only the digits that do not depend on the bytes around the secret.
  static func base64Forms(of bytes: [UInt8]) -> [String] {
    guard bytes.count >= shortestEncoded else { return [] }
    return (0..<3).map { (before: Int) -> String in
      let digits: String = Data(Array(repeating: 0, count: before) + bytes).base64EncodedString()
      // A digit has 6 bits, so those at the ends may share theirs with a neighbouring byte.
      return String(digits.prefix(8 * (before + bytes.count) / 6).dropFirst((8 * before + 5) / 6))
    }
  }
}

extension [UInt8] {
  fileprivate func has(_ part: [UInt8], at start: Int) -> Bool {
    guard start + part.count <= count else { return false }
    var same: Int = 0
    while same < part.count, self[start + same] == part[same] { same += 1 }
    return same == part.count
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { self >= 48 && self <= 57 }
  fileprivate var isLowercase: Bool { self >= 97 && self <= 122 }
  fileprivate var isAlphanumeric: Bool { isDigit || (self | 32).isLowercase }
  fileprivate var isOfName: Bool { isAlphanumeric || self == UInt8(ascii: "_") }
}

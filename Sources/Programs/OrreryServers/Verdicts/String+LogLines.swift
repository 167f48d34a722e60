/// Cuts log lines by bytes, since every line of a test program comes this way.
extension String {
  /// The rest of it, if it begins with a prefix.
  func following(_ prefix: String) -> String? {
    guard utf8.starts(with: prefix.utf8) else { return nil }
    return String(decoding: utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
  }

  /// What comes before the first occurrence of a part.
  func before(_ part: String) -> String? {
    has(part) ? firstRange(of: part).map { String(self[..<$0.lowerBound]) } : nil
  }

  /// What comes after the first occurrence of a part.
  func after(_ part: String) -> String? {
    has(part) ? firstRange(of: part).map { String(self[$0.upperBound...]) } : nil
  }

  var trimmed: String {
    let bytes: [UInt8] = utf8.drop { $0 <= 32 }.reversed().drop { $0 <= 32 }.reversed()
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Without a terminal's control sequences.
  var withoutColors: String {
    guard utf8.contains(0x1b) else { return self }
    let parts: [Substring] = split(separator: "\u{1b}[", omittingEmptySubsequences: false)
    return parts.prefix(1).joined()
      + parts.dropFirst().map { $0.drop { !$0.isLetter }.dropFirst() }.joined()
  }

  /// Its first words without what may differ between seeds: words with digits, and quoted or listed values.
  var shape: String? {
    var (kept, closers): (String, [Character]) = ("", [])
    for character in self {
      if character == closers.last {
        closers.removeLast()
      } else if let closer = character.closer, !character.isQuote || kept.last?.isLetter != true {
        closers.append(closer)
        kept.append(" ")
      } else if closers.isEmpty {
        kept.append(character)
      }
    }
    let words: ([Character]) -> [ArraySlice<Character>] = { text in
      text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.filter {
        !$0.contains(where: \.isNumber)
      }
    }
    // A line that is all brackets, such as one of JSON, keeps their content.
    let all = words(Array(kept)).isEmpty ? words(Array(self)) : words(Array(kept))
    return all.isEmpty ? nil : all.prefix(16).map { String($0) }.joined(separator: " ")
  }
}

extension Character {
  fileprivate var isQuote: Bool { self == "'" || self == "\"" }

  fileprivate var closer: Character? {
    isQuote ? self : self == "[" ? "]" : self == "{" ? "}" : nil
  }
}

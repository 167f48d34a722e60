/// Searches and cuts the lines that external programs print. Most of it works on bytes, since logs are long.
extension String {
  /// Whether the string contains `part`; comparing bytes is far faster than comparing characters.
  package func has(_ part: String) -> Bool {
    var (text, part) = (self, part)
    return text.withUTF8 { text in
      part.withUTF8 { part in
        guard let first = part.first else { return true }
        return text.indices.contains { text[$0] == first && text[$0...].starts(with: part) }
      }
    }
  }

  /// The first `count` Unicode scalars of the string, followed by `...` if it has more.
  package func clipped(to count: Int) -> String {
    guard utf8.count > count else { return self }
    let start = unicodeScalars.prefix(count)
    return start.endIndex == endIndex ? self : String(start) + "..."
  }

  /// The text after `prefix`; nil if the string does not begin with that.
  package func following(_ prefix: String) -> String? {
    guard utf8.starts(with: prefix.utf8) else { return nil }
    return String(decoding: utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
  }

  /// The text before the first occurrence of `part`; nil if there is none.
  package func before(_ part: String) -> String? {
    has(part) ? firstRange(of: part).map { String(self[..<$0.lowerBound]) } : nil
  }

  /// The text after the first occurrence of `part`; nil if there is none.
  package func after(_ part: String) -> String? {
    has(part) ? firstRange(of: part).map { String(self[$0.upperBound...]) } : nil
  }

  /// The string without a terminal's control sequences, such as those for colours.
  package var withoutColors: String {
    guard utf8.contains(0x1b) else { return self }
    let parts: [Substring] = split(separator: "\u{1b}[", omittingEmptySubsequences: false)
    return parts.prefix(1).joined()
      + parts.dropFirst().map { $0.drop { !$0.isLetter }.dropFirst() }.joined()
  }

  /// Whether the line begins with white space.
  package var isIndented: Bool { first?.isWhitespace == true }

  /// Whether the line begins with the name of an exception, as in `java.io.IOException: ` or `PG::UnableToSend: `.
  package var namesException: Bool {
    let word: Substring = prefix { $0.isLetter || $0.isNumber || "._$:\\".contains($0) }
    let name: Substring = word.dropLast(word.hasSuffix(":") ? 1 : 0)
    let rest: Substring = dropFirst(name.count)
    if name.contains(":"), name.split(separator: ":").allSatisfy({ $0.first?.isUppercase == true }),
      name.contains("::"), rest.hasPrefix(":") || rest.hasPrefix(" (")
    {
      return true
    }
    return (name.hasSuffix("Error") || name.hasSuffix("Exception"))
      && (rest.isEmpty || rest.hasPrefix(":") || rest.hasPrefix(" ["))
  }

  /// The line's first words without what may differ between seeds: words with digits, and quoted or listed values.
  ///
  /// It is nil if the line has no other words. Signatures are computed from it.
  package var shape: String? {
    // Enough to tell messages apart; a longer line mostly goes on with data.
    let mostWords: Int = 16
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
    return all.isEmpty ? nil : all.prefix(mostWords).map { String($0) }.joined(separator: " ")
  }
}

extension Character {
  fileprivate var isQuote: Bool { self == "'" || self == "\"" }

  fileprivate var closer: Character? {
    isQuote ? self : self == "[" ? "]" : self == "{" ? "}" : nil
  }
}

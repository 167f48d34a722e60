extension StringProtocol {
  /// The text without spaces and control characters at either end.
  package var trimmed: String {
    String(decoding: Substring(self).utf8.trimming { $0 <= UInt8(ascii: " ") }, as: UTF8.self)
  }

  /// The text in single quotes, from which any `sh` reads it back as one word.
  package var shellQuoted: String {
    let parts: [String] = Array(utf8).split(
      separator: UInt8(ascii: "'"), omittingEmptySubsequences: false
    )
    .map { String(decoding: $0, as: UTF8.self) }
    return "'" + parts.joined(separator: #"'\''"#) + "'"
  }
}

extension String {
  /// Formats a number that is not negative with leading zeros up to a width.
  package init(_ number: some BinaryInteger, width: Int, radix: Int = 10, uppercase: Bool = false) {
    let digits: String = String(number, radix: radix, uppercase: uppercase)
    self = String(repeating: "0", count: Swift.max(0, width - digits.utf8.count)) + digits
  }
}

extension Sequence<String> {
  /// Fills lines with these words, which may themselves contain blanks and are never broken.
  package func wrapped(to width: Int) -> [String] {
    reduce(into: []) { lines, word in
      guard let last = lines.last, last.count + 1 + word.count <= width else {
        return lines.append(word)
      }
      lines[lines.count - 1] = "\(last) \(word)"
    }
  }
}

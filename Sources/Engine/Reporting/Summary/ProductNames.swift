/// What a scenario's keys are called in the products whose settings it states.
package struct ProductNames: Sendable {
  /// The product's words, such as `acks=1`, for a key with its value, such as `clients.acks: leader`.
  private let words: [String: String]

  /// By the label of a row, such as `lost`, how the products can show that anomaly and their model cannot.
  let differences: [String: [String]]

  package init(_ words: [String: String] = [:], differences: [String: [String]] = [:]) {
    (self.words, self.differences) = (words, differences)
  }

  /// The form in which a key and its value are looked up: rules and files do not quote alike.
  package static func entry(_ key: String, value: String) -> String {
    "\(key): \(value.filter { $0 != "\"" })"
  }

  /// The text with the product's words behind each `key: value` that has some: `acks: "leader" (acks=1)`.
  ///
  /// Rules shorten a key to its last parts. The value has to agree too, so a key that the scenario or an
  /// override sets to something else gets no words. Words that several keys share follow the last of them.
  package func annotating(_ text: String) -> String {
    guard !words.isEmpty else { return text }
    var parts: [Substring] = text.split(separator: " ", omittingEmptySubsequences: false)
    var said: Set<String> = []
    for place in parts.indices.reversed() {
      let part: Substring = parts[place]
      let tail: Int = part.reversed().prefix { ",;)".contains($0) }.count
      let previous: Substring? = parts.count == 1 ? nil : place > 0 ? parts[place - 1] : ""
      let found: [String] = meanings(of: part.dropLast(tail), after: previous)
        .filter { said.insert($0).inserted }.sorted()
      guard !found.isEmpty else { continue }
      parts[place] =
        "\(part.dropLast(tail)) (\(found.joined(separator: " or ")))\(part.suffix(tail))"
    }
    return parts.joined(separator: " ")
  }

  /// The words for a value behind its key, or for a key without a value.
  ///
  /// That is no plain word of a sentence: it has a dot or an underscore, or stands alone, with nil before it.
  private func meanings(of word: Substring, after previous: Substring?) -> [String] {
    guard let previous, previous.hasSuffix(":") else {
      let isKey: Bool = previous == nil || word.contains { "._".contains($0) }
      guard isKey, !word.hasSuffix(":") else { return [] }
      return words.filter { ".\($0.key)".contains(".\(word): ") }.map(\.value)
    }
    let key: Substring = previous.dropLast().drop { $0 == "(" }
    let sought: String = Self.entry(String(key), value: String(word))
    return words.filter { ".\($0.key)".hasSuffix(".\(sought)") }.map(\.value)
  }
}

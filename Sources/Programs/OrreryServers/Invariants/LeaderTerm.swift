/// The term in a role's `leader` line, by which the role gets one invariant without asking for it.
struct LeaderTerm {
  static let invariant: RoleInvariant = RoleInvariant(
    named: "one-leader-per-term", key: ["term"], value: RoleInvariant.node)

  /// What protocols call the period of one leader.
  ///
  /// Any other number may be a duration, a port or a shard, which two leaders can rightly share.
  private static let termNames: [String] = [
    "term", "epoch", "view", "ballot", "generation", "round",
  ]
  /// What servers call one of several replica groups.
  private static let groupNames: [String] = [
    "group", "shard", "region", "range", "partition", "tablet", "cluster", "stream", "topic",
    "queue",
  ]

  /// The numbers that follow a name for a term, as in `term 5` or `"newEpoch":5`.
  ///
  /// Of several, it is not known which is the leader's own. Two lines that agree in all of them agree in that one.
  let numbers: [String]
  /// The part of the line that has them.
  let span: Range<String.Index>
  /// What two lines share if they are about one term of one replica group.
  ///
  /// That includes all words without digits, since one may name a group; the others are mostly times and nodes.
  let key: [String]

  /// Returns nil for a line without a term.
  init?(in line: String) {
    let words: [Substring] = line.split { !$0.isLetter && !$0.isNumber }
    let terms: [(Substring, Substring)] = zip(words, words.dropFirst()).filter { word, next in
      Self.isName(word, among: Self.termNames) && next.first?.isNumber == true
        && next.allSatisfy { $0.isHexDigit || $0 == "x" }
    }
    guard let first = terms.first, let last = terms.last else { return nil }
    (numbers, span) = (terms.map { String($0.1) }, first.0.startIndex..<last.1.endIndex)
    // A group's number follows its name, or the word `id` after that, or is a part of the name itself.
    let groups: [Substring] = words.indices.filter { place in
      Self.groupNames.contains {
        words[place].lowercased().hasPrefix($0) || Self.isName(words[place], among: [$0])
      }
    }.flatMap { words[$0...].prefix(words.dropFirst($0 + 1).first?.lowercased() == "id" ? 3 : 2) }
    key = numbers + ["\(LogShape.of(line))"] + groups.map(String.init)
  }

  /// Whether a word is one of some names, or ends in one as `currentTerm` does.
  private static func isName(_ word: Substring, among names: [String]) -> Bool {
    names.contains {
      word.lowercased() == $0 || word.hasSuffix($0.prefix(1).uppercased() + $0.dropFirst())
    }
  }
}

/// Finds the term in a role's `leader` line, so that the role gets one invariant without asking for it.
enum LeaderTerm {
  static let invariant: RoleInvariant = RoleInvariant(
    named: "one-leader-per-term", key: ["term"], value: RoleInvariant.node)

  /// What protocols call the period of one leader.
  ///
  /// Any other number may be a duration, a port or a shard, which two leaders can rightly share.
  private static let names: [String] = ["term", "epoch", "view", "ballot", "generation", "round"]

  /// The numbers that follow such a name, as in `term 5` or `"newEpoch":5`; nil if there are none.
  ///
  /// Of several, it is not known which is the leader's own. Two lines that agree in all of them agree in that one.
  static func term(in line: String) -> String? {
    let words: [Substring] = line.split { !$0.isLetter && !$0.isNumber }
    let numbers: [Substring] = zip(words, words.dropFirst()).compactMap { word, next in
      let isName: Bool = names.contains {
        word.lowercased() == $0 || word.hasSuffix($0.prefix(1).uppercased() + $0.dropFirst())
      }
      return isName && next.first?.isNumber == true
        && next.allSatisfy({ $0.isHexDigit || $0 == "x" }) ? next : nil
    }
    return numbers.isEmpty ? nil : numbers.joined(separator: " ")
  }
}

import Text

/// Finds the modelled setting that a name looks like.
struct Resemblance {
  /// Words with which the products form other settings from modelled ones: `offsets.topic.replication.factor`.
  private static let qualifiers: Set<Substring> = [
    "topic", "log", "storage", "zookeeper", "min", "max", "counter", "range", "cas", "share",
    "quorum",
    "controller", "license", "balancer", "metadata", "fetch", "local", "profiles",
  ]

  private let known: [(name: String, forms: [String])]

  init(among names: [String]) {
    // People leave out the unit, as Spring does.
    known = names.map {
      ($0, [$0.squashed] + ($0.hasSuffix(".ms") ? [String($0.squashed.dropLast(2))] : []))
    }
  }

  /// The name itself, or the one of which it is a typo, another spelling, or a form with a prefix.
  func name(like written: String) -> String? {
    if let same = known.first(where: { $0.name == written }) { return same.name }
    let words: [Substring] = written.lowercased().split { !$0.isLetter && !$0.isNumber }
    for start in words.indices.suffix(12)
    where start == 0 || !Self.qualifiers.contains(words[start - 1]) {
      let tail: String = words[start...].joined()
      if let same = known.first(where: { $0.forms.contains(tail) }) { return same.name }
      // The end of a longer name is a typo only if little else could explain the likeness.
      guard start == 0 || tail.utf8.count >= 12 else { continue }
      let close: [(name: String, forms: [String])] = known.filter {
        abs($0.forms[0].utf8.count - tail.utf8.count) <= 2
          && (start == 0 || $0.forms[0].first == tail.first)
      }
      guard let form = Suggestion.nearest(to: tail, among: close.map { $0.forms[0] }),
        Suggestion.isTypo(tail, of: form)
      else { continue }
      return close.first { $0.forms[0] == form }?.name
    }
    return nil
  }
}

extension String {
  /// Its letters and digits in lower case, in which the spellings of one name agree.
  var squashed: String { lowercased().filter { $0.isLetter || $0.isNumber } }
}

import Text

/// Finds the supported setting that an unknown name resembles, so that a warning can suggest it.
struct Resemblance {
  /// The most words at the end of a name that are compared, which bounds the work for a long name.
  private static let mostWords: Int = 12
  /// The fewest letters for which the end of a longer name counts as a typo; shorter ones match by chance.
  private static let shortestTypoSuffix: Int = 12
  /// The most letters by which a typo may be longer or shorter than the name that was meant.
  static let mostLengthDifference: Int = 2

  /// The words that, put before a known setting's name, make it a different real setting and not a misspelling.
  ///
  /// An example is `topic` in `offsets.topic.replication.factor`.
  private static let qualifiers: Set<Substring> = [
    "topic", "log", "storage", "zookeeper", "min", "max", "counter", "range", "cas", "share",
    "quorum",
    "controller", "license", "balancer", "metadata", "fetch", "local", "profiles",
  ]

  private let known: [(name: String, forms: [String])]

  init(among names: [String]) {
    // People leave out the unit, as Spring does.
    known = names.map {
      (
        $0,
        [$0.normalizedName] + ($0.hasSuffix(".ms") ? [String($0.normalizedName.dropLast(2))] : [])
      )
    }
  }

  /// Returns the known name that equals `written`, or of which that is a typo, another spelling or a prefixed form.
  func name(like written: String) -> String? {
    if let same = known.first(where: { $0.name == written }) { return same.name }
    let words: [Substring] = written.lowercased().split { !$0.isLetter && !$0.isNumber }
    for start in words.indices.suffix(Self.mostWords)
    where start == 0 || !Self.qualifiers.contains(words[start - 1]) {
      let tail: String = words[start...].joined()
      if let same = known.first(where: { $0.forms.contains(tail) }) { return same.name }
      // The end of a longer name is a typo only if little else could explain the likeness.
      guard start == 0 || tail.utf8.count >= Self.shortestTypoSuffix else { continue }
      let close: [(name: String, forms: [String])] = known.filter {
        abs($0.forms[0].utf8.count - tail.utf8.count) <= Self.mostLengthDifference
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
  /// The letters and digits of this name in lower case, so that `max.poll-records` and `MAX_POLL_RECORDS` are equal.
  var normalizedName: String { lowercased().filter { $0.isLetter || $0.isNumber } }
}

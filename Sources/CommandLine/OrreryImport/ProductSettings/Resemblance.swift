import Text

/// Finds the supported setting, such as Kafka's `acks`, that an unknown name in a configuration file resembles, for a
/// "did you mean" warning.
struct Resemblance {
  /// The most trailing words of an unknown setting's name, such as `a.b.c`, that are compared with known names; this
  /// bounds the work.
  private static let mostWords: Int = 12
  /// The fewest letters that the tail of a dotted name must have to count as a misspelling of a known setting; shorter
  /// tails match by chance.
  private static let shortestTypoSuffix: Int = 12
  /// The most letters by which a misspelled setting's name may be longer or shorter than the known name that is
  /// suggested for it.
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

  /// Returns the supported setting that `written` probably means, or nil if there is none.
  ///
  /// `written` may be the same name, a typo, another spelling (`MAX_POLL_RECORDS`) or have a prefix
  /// (`app.max.poll.records`).
  func name(like written: String) -> String? {
    if let same = known.first(where: { $0.name == written }) { return same.name }
    let words: [Substring] = written.lowercased().split { !$0.isLetter && !$0.isNumber }
    for start in words.indices.suffix(Self.mostWords)
    where start == 0 || !Self.qualifiers.contains(words[start - 1]) {
      let tail: String = words[start...].joined()
      // Many real settings end in this word, such as `inter.broker.protocol.version`.
      guard start == 0 || tail != KafkaVersion.key else { continue }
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

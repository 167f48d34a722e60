import Determinism
import Scenarios
package import Text

/// The conversion of one piece of real software's settings into options in Orrery's scenario file, which describes a
/// simulation.
///
/// For example, Kafka's `acks=1` becomes `clients.acks: "leader"`. Each setting that the conversion reads is recorded.
/// All others are reported as not modelled, so none is dropped silently.
package struct Translation: Sendable {
  /// The age at which Linux writes dirty pages back by default, which bounds how long unsynced data stays in memory.
  static let writebackDelay: Nanoseconds = .seconds(30)
  /// One day, which is longer than any simulated run; a retention time of at least this, such as Kafka's, is simulated
  /// as no limit.
  static let unreachedAge: Nanoseconds = .seconds(86_400)

  /// One supported setting of real software, such as Kafka's `acks`, with its value and the simulator options derived
  /// from it.
  package struct Entry: Sendable {
    /// The setting's name, followed by its aliases.
    package let names: [String]
    /// The setting's effective value: the user's, or else the real software's default; nil if there is neither.
    package let value: ProductValue?
    /// The simulator options derived from this setting, each as a dotted path in the scenario file, such as
    /// `clients.acks`, with its value.
    package var keys: [(path: String, value: JSON5Value)] = []
    /// A warning on how the simulation differs from the real software for this value, such as "the model's limit is
    /// 1000".
    package var remark: String?
    /// The simulator option, such as `clients.acks=all`, that the user has set directly and that wins over this
    /// imported setting; nil if none.
    package var displacingKey: String?
  }

  /// A row of the summary of a run, which says whether that has happened to any data.
  package enum Row: String, Sendable {
    case lost, duplicated, reordered, stale
  }

  /// The name of the built-in simulated system that the scenario runs, such as `log-broker`.
  package let protocolName: String
  /// The JSON of the scenario file, including the options already derived for other software, such as Patroni's before
  /// PostgreSQL's.
  let document: JSON5Value
  /// The settings of the software that was converted before this one, so that Flink's conversion can look up a limit of
  /// Kafka, for example.
  var earlier: [Entry] = []
  package private(set) var entries: [Entry] = []
  /// The simulator options that match fixed behaviour of the real software, such as Kafka's long polling; a value in
  /// the scenario file wins over them.
  private(set) var assumed: [(path: String, value: JSON5Value)] = []
  /// The ways in which the real software, with these settings, can show an anomaly that its model cannot.
  package private(set) var omissions: [(row: Row, cause: String)] = []
  /// False if a single command-line argument is converted, beside which the scenario keeps its own values.
  var bringsDefaults: Bool = true
  /// The error to report if these settings, perhaps defaults, cannot be run, as for a Flink job without a checkpoint
  /// interval.
  ///
  /// It is stored, and thrown only when a scenario file's `settings` are converted, so that listing the defaults and
  /// converting a single command-line argument still work.
  var refusal: ScenarioError?
  /// The user's settings for the software, from its configuration files, the scenario file and the command line; later
  /// ones replace earlier ones.
  private let given: [ProductValue]
  /// Where the scenario file names the software, as in `settings: { kafka: … }`; an error about a default value points
  /// there.
  private let section: SourceSpan

  init(
    of given: [ProductValue], for protocolName: String, in document: JSON5Value,
    source: SourceText, at section: SourceSpan
  ) {
    (self.given, self.protocolName, self.document) = (given, protocolName, document)
    self.section = section.located(in: source)
  }

  /// The user's settings, such as lines of `postgresql.conf`, that the conversion never asked for and the simulation
  /// thus ignores; each name occurs once.
  var unmodelled: [ProductValue] {
    var seen: Set<String> = Set(entries.flatMap(\.names))
    return given.filter { seen.insert($0.name).inserted }
  }

  /// The settings that the user gave twice with different values, in two files or under two aliases, each as the value
  /// that applies and the one that lost.
  var replaced: [(winner: ProductValue, loser: ProductValue)] {
    entries.compactMap { entry in
      guard let winner = entry.value else { return nil }
      let loser: ProductValue? = given.last {
        entry.names.contains($0.name) && $0.text != winner.text
          && ($0.name != winner.name || $0.span.origin != winner.span.origin)
      }
      return loser.map { (winner, $0) }
    }
  }

  /// Returns the last value that the user gave for a setting under any of its names, or else `defaultText`, and marks
  /// the setting as supported.
  mutating func read(_ names: String..., default defaultText: String) -> ProductValue {
    record(names, default: defaultText)
      ?? ProductValue(name: names[0], text: defaultText, span: section)
  }

  /// Returns the last value that the user gave for a setting under any of its names, or else nil, and marks the setting
  /// as supported.
  mutating func read(_ names: String...) -> ProductValue? { record(names, default: nil) }

  /// Returns the last value that the user gave for a setting under any of its names, which stays unsupported.
  func peek(_ names: String...) -> ProductValue? { given.last { names.contains($0.name) } }

  /// Records a `cause` of anomalies that the model lacks; a summary prints it where one of `rows` says "none".
  mutating func omit(_ cause: String, from rows: Row...) {
    omissions += rows.map { ($0, cause) }
  }

  /// Takes back what the settings have given the simulator option at `path`.
  mutating func unset(_ path: String) {
    for index in entries.indices { entries[index].keys.removeAll { $0.path == path } }
  }

  /// Records that the real setting `value` gives the simulator option at `path`, such as `clients.acks`, the value
  /// `native`.
  ///
  /// `value` must come from `read`. An error about the option will underline that setting in the user's file.
  mutating func set(_ path: String, to native: JSON5Value, from value: ProductValue) {
    entries[index(of: value)].keys.append((path, native.placed(at: value.span)))
  }

  /// Gives the simulator option at `path` a value that matches fixed behaviour of the real software, unless the
  /// scenario file sets that option.
  mutating func assume(_ path: String, is native: JSON5Value) {
    assumed.append((path, native.placed(at: section)))
  }

  /// Attaches to a setting a warning on how the simulation differs from the real software; it is not shown for a
  /// default value.
  mutating func remark(on value: ProductValue, saying text: String) {
    let place: Int = index(of: value)
    entries[place].remark = entries[place].remark.map { "\($0); \(text)" } ?? text
  }

  /// Copies the real software's integer setting `name`, such as Kafka's `min.insync.replicas`, to the simulator option
  /// at `path`, whose limit is `most`.
  mutating func count(
    _ name: String, default defaultText: String, atMost most: Int64, to path: String
  ) throws(ScenarioError) {
    try set(path, toCount: read(name, default: defaultText), atMost: most)
  }

  /// Copies the real software's duration setting `name`, such as Kafka's `request.timeout.ms`, to the simulator option
  /// at `path`.
  ///
  /// A bare number counts in `unit`, and `least` is the option's minimum.
  mutating func duration(
    _ name: String, default defaultText: String, unit: Nanoseconds = .milliseconds(1),
    atLeast least: Nanoseconds = shortestTimer, to path: String
  ) throws(ScenarioError) {
    let value: ProductValue = read(name, default: defaultText)
    set(path, toTimer: try value.duration(unit: unit), atLeast: least, from: value)
  }

  /// Converts the real software's setting `name`, which takes one of several words, into the simulator option at
  /// `path`.
  ///
  /// `words` maps the software's words to Orrery's, such as `"false": "never"`.
  mutating func choice(
    _ name: String, default defaultText: String, meaning words: KeyValuePairs<String, String>,
    to path: String
  ) throws(ScenarioError) {
    let value: ProductValue = read(name, default: defaultText)
    set(path, to: .text(try value.choice(words)), from: value)
  }

  /// Discards the options derived from real settings, such as `clients.acks` from Kafka's `acks`, that the user has
  /// also set directly.
  ///
  /// An option in the scenario file wins over the software's default, and one on the command line (`overrides`) wins
  /// over any setting.
  mutating func yield(to overrides: [ScenarioSetting]) {
    for (index, entry) in entries.enumerated() {
      for (path, _) in entry.keys {
        let own: JSON5Value? =
          entry.value?.isDefault == true
          ? document[path.split(separator: ".").map(String.init)] : nil
        guard
          let text = overrides.last(where: { $0.name == path })?.text ?? own.map(JSON5Writer.line)
        else { continue }
        entries[index].keys.removeAll { $0.path == path }
        entries[index].displacingKey = "\(path)=\(text)"
      }
    }
  }

  private mutating func record(_ names: [String], default defaultText: String?) -> ProductValue? {
    let value: ProductValue? =
      given.last { names.contains($0.name) }
      ?? defaultText.map { ProductValue(name: names[0], text: $0, span: section, isDefault: true) }
    assert(!entries.contains { $0.names[0] == names[0] }, "\(names[0]) is read twice")
    entries.append(Entry(names: names, value: value))
    return value
  }

  private func index(of value: ProductValue) -> Int {
    guard let index = entries.lastIndex(where: { $0.names.contains(value.name) }) else {
      preconditionFailure("\(value.name) was not read")
    }
    return index
  }
}

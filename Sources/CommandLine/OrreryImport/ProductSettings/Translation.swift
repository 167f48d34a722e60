import Determinism
import Scenarios
package import Text

/// Collects the scenario keys that one real product's settings translate into.
///
/// It records each setting that is read. All others are reported as not modelled, so none is dropped silently.
package struct Translation: Sendable {
  /// The age at which Linux writes dirty pages back by default, which bounds how long unsynced data stays in memory.
  static let writebackDelay: Nanoseconds = .seconds(30)
  /// An age, one day, that no run reaches; a retention of at least this length is left unset.
  static let unreachedAge: Nanoseconds = .seconds(86_400)

  /// One product setting that Orrery models, with its value and the scenario keys that follow from it.
  package struct Entry: Sendable {
    /// The setting's name, followed by its aliases.
    package let names: [String]
    /// The value that applies, which may be the default; nil if the setting is unset.
    package let value: ProductValue?
    /// The scenario keys that this setting decides, each as a dotted path with its value.
    package var keys: [(path: String, value: JSON5Value)] = []
    /// A sentence on how the simulation differs from the real product for this value.
    package var remark: String?
    /// The scenario key, written as `path=value`, that the user has set directly and that therefore applies instead of
    /// this setting.
    package var displacingKey: String?
  }

  /// The name of the built-in simulated system that the scenario runs, such as `log-broker`.
  package let protocolName: String
  /// The scenario, including the keys that earlier products' sections have set.
  let document: JSON5Value
  /// The settings of the products whose sections were translated before this one.
  var earlier: [Entry] = []
  package private(set) var entries: [Entry] = []
  /// Keys that the product implies whatever its settings are; the scenario's own values take precedence.
  private(set) var assumed: [(path: String, value: JSON5Value)] = []
  /// The error to report if the real product would not run with these settings, of which a default may be the cause.
  ///
  /// It is thrown only for a product's whole section, so that listing the defaults and a single override still work.
  var refusal: ScenarioError?
  /// The settings that the user gave; later ones replace earlier ones.
  private let given: [ProductValue]
  /// The position of the product's section, to which errors about defaults point.
  private let section: SourceSpan

  init(
    of given: [ProductValue], for protocolName: String, in document: JSON5Value,
    source: SourceText, at section: SourceSpan
  ) {
    (self.given, self.protocolName, self.document) = (given, protocolName, document)
    self.section = section.located(in: source)
  }

  /// The settings that the user gave and that the product's translation has not read, and so does not model; each name
  /// occurs once.
  var unmodelled: [ProductValue] {
    var seen: Set<String> = Set(entries.flatMap(\.names))
    return given.filter { seen.insert($0.name).inserted }
  }

  /// The conflicts among the user's settings: each value that applies, with a different one from another file or under
  /// an alias.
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

  /// Reads a setting: returns the last value given under any of its names, or else the product's default.
  mutating func read(_ names: String..., default defaultText: String) -> ProductValue {
    record(names, default: defaultText)
      ?? ProductValue(name: names[0], text: defaultText, span: section)
  }

  /// Reads a setting that has no default: returns the last value given under any of its names, or nil.
  mutating func read(_ names: String...) -> ProductValue? { record(names, default: nil) }

  /// Sets a key of the scenario from a setting that has been read; errors about the key underline that setting.
  mutating func set(_ path: String, to native: JSON5Value, from value: ProductValue) {
    entries[index(of: value)].keys.append((path, native.placed(at: value.span)))
  }

  /// Sets a scenario key that the product implies whatever its settings are, unless the scenario sets that key itself.
  mutating func assume(_ path: String, is native: JSON5Value) {
    assumed.append((path, native.placed(at: section)))
  }

  /// Records how the simulation differs from the product for a value; the user gets a warning unless the value is a
  /// default.
  mutating func remark(on value: ProductValue, saying text: String) {
    entries[index(of: value)].remark = text
  }

  /// Reads an integer setting and copies it to the scenario key at `path`.
  mutating func count(_ name: String, default defaultText: String, to path: String)
    throws(ScenarioError)
  {
    let value: ProductValue = read(name, default: defaultText)
    set(path, to: .integer(try value.integer()), from: value)
  }

  /// Reads a duration and copies it to the scenario key at `path`; a bare number counts in `unit`.
  mutating func duration(
    _ name: String, default defaultText: String, unit: Nanoseconds = .milliseconds(1),
    to path: String
  ) throws(ScenarioError) {
    let value: ProductValue = read(name, default: defaultText)
    set(path, to: .duration(try value.duration(unit: unit)), from: value)
  }

  /// Reads a setting that takes one of several words, and sets the key at `path` to the scenario's word for it.
  mutating func choice(
    _ name: String, default defaultText: String, meaning words: KeyValuePairs<String, String>,
    to path: String
  ) throws(ScenarioError) {
    let value: ProductValue = read(name, default: defaultText)
    set(path, to: .text(try value.choice(words)), from: value)
  }

  /// Drops the translated keys that the user has set directly.
  ///
  /// A key in the scenario wins over a product's default, and an override wins over any setting.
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

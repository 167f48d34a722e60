import Determinism
import Scenarios
import Text

/// The settings of one product on their way into a scenario's keys.
///
/// A given setting that nothing reads is not modelled, so none can be dropped in silence.
struct Translation: Sendable {
  /// A modelled setting.
  struct Entry: Sendable {
    /// Its name, then its aliases.
    let names: [String]
    /// The value that applies; nil if it is unset.
    let value: ProductValue?
    /// The scenario's keys that it decides, each as a path with dots.
    var keys: [(path: String, value: JSON5Value)] = []
    /// Where the model differs for this value.
    var remark: String?
    /// The scenario's own key and value that apply in its place, as an override.
    var displacingKey: String?
  }

  /// The protocol of the scenario.
  let protocolName: String
  /// The scenario, with the keys of the sections before this one.
  let document: JSON5Value
  /// The settings of the sections before this one.
  var earlier: [Entry] = []
  private(set) var entries: [Entry] = []
  /// Keys that follow from the product and from none of its settings; the scenario's own replace them.
  private(set) var assumed: [(path: String, value: JSON5Value)] = []
  /// Why the product would not run, if a default may be the reason; only a whole section is refused for it.
  var refusal: ScenarioError?
  /// Later ones replace earlier ones.
  private let given: [ProductValue]
  private let section: SourceSpan

  init(
    of given: [ProductValue], for protocolName: String, in document: JSON5Value,
    source: SourceText, at section: SourceSpan
  ) {
    (self.given, self.protocolName, self.document) = (given, protocolName, document)
    self.section = section.located(in: source)
  }

  /// The given settings that have no effect, each once.
  var unmodelled: [ProductValue] {
    var seen: Set<String> = Set(entries.flatMap(\.names))
    return given.filter { seen.insert($0.name).inserted }
  }

  /// Each value that another file, another name or the section replaces with a different one.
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

  /// The last value given under any of the names, or else the product's default.
  mutating func read(_ names: String..., default standard: String) -> ProductValue {
    record(names, default: standard) ?? ProductValue(name: names[0], text: standard, span: section)
  }

  /// The last value given under any of the names of a setting that is unset by default.
  mutating func read(_ names: String...) -> ProductValue? { record(names, default: nil) }

  /// Sets a key of the scenario; errors about it underline the setting.
  mutating func set(_ path: String, to native: JSON5Value, from value: ProductValue) {
    entries[index(of: value)].keys.append((path, native.placed(at: value.span)))
  }

  /// Sets a key that no setting decides, unless the scenario sets it.
  mutating func assume(_ path: String, is native: JSON5Value) {
    assumed.append((path, native.placed(at: section)))
  }

  /// Says where the model differs from the product for this value; users see it if they gave the value.
  mutating func remark(on value: ProductValue, saying text: String) {
    entries[index(of: value)].remark = text
  }

  /// Passes on a whole number.
  mutating func count(_ name: String, default standard: String, to path: String)
    throws(ScenarioError)
  {
    let value: ProductValue = read(name, default: standard)
    set(path, to: .integer(try value.integer()), from: value)
  }

  /// Passes on a duration, whose bare numbers count milliseconds unless another unit is named.
  mutating func duration(
    _ name: String, default standard: String, unit: Nanoseconds = .milliseconds(1), to path: String
  ) throws(ScenarioError) {
    let value: ProductValue = read(name, default: standard)
    set(path, to: .duration(try value.duration(unit: unit)), from: value)
  }

  /// Passes on what one of the product's words is called in the scenario.
  mutating func choice(
    _ name: String, default standard: String, meaning words: KeyValuePairs<String, String>,
    to path: String
  ) throws(ScenarioError) {
    let value: ProductValue = read(name, default: standard)
    set(path, to: .text(try value.choice(words)), from: value)
  }

  /// Withdraws what the scenario decides itself: a default yields to its key, and any value to an override.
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

  private mutating func record(_ names: [String], default standard: String?) -> ProductValue? {
    let value: ProductValue? =
      given.last { names.contains($0.name) }
      ?? standard.map { ProductValue(name: names[0], text: $0, span: section, isDefault: true) }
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

import Determinism
public import Text

/// The key `extremes` of a scenario: seeds draw extreme values of the options of its system and clients.
///
///     extremes: true
///     extremes: { except: ["system.options.lease", "clients.timeout"] }
///
/// Only the system knows its options, so it draws them (`ScenarioVariants`).
package struct ExtremesSection: Sendable {
  static let key: String = "extremes"

  /// The paths that the file excepts, for the system to check.
  package let exceptions: [StrictValue]
  /// The paths that keep their values, with all below them: the exceptions, and what a reference sets.
  var fixed: [String]

  /// Reads the key; nil for false.
  init?(_ value: StrictValue) throws(ScenarioError) {
    if case .object = value.value.kind {
      exceptions = try value.object { (section) throws(ScenarioError) in
        try section.optional("except")?.list { (path) throws(ScenarioError) in path } ?? []
      }
    } else {
      guard try value.boolean() else { return nil }
      exceptions = []
    }
    fixed = try exceptions.map { (path) throws(ScenarioError) in try path.string() }
  }

  /// Whether the value at a path may be drawn.
  package func allows(_ path: String) -> Bool {
    !fixed.contains { (path + ".").hasPrefix($0 + ".") }
  }
}

extension Scenario {
  /// The value that the scenario gives at a path, if any.
  public func value(at path: some Collection<String>) -> JSON5Value? { document[path] }

  /// The scenario of one seed with some values changed; it draws nothing further.
  package func changing(
    _ values: [(path: String, value: JSON5Value)]
  ) throws(ScenarioError) -> Scenario {
    var changed = document.removing(["varies", ExtremesSection.key])
    var settings: [String] = []
    for (path, value) in values {
      let setting = ScenarioSetting(name: path, text: value.settingText)
      let keys = path.split(separator: ".").map(String.init)
      changed = try changed.replacing(keys[...], with: value, for: setting)
      settings.append(setting.description)
    }
    var scenario = try Scenario(changed, in: source, isLegacy: false)
    (scenario.name, scenario.drawn) = (name, drawn + settings)
    scenario.isIntensified = isIntensified || !values.isEmpty
    return scenario
  }
}

import Determinism
import Simulation
public import Text

/// A value of a scenario that differs from seed to seed.
///
/// A scenario declares it in its section `varies`: the keys that lead to the value, joined by dots,
/// with a list of what it may be.
///
///     varies: { "system.roles.server": [3, 3, 5, 4], "clients.timeout": ["60ms", "250ms", "1s"] }
///
/// Each seed draws one of the list; what stands there twice is drawn twice as often. A reference that
/// sets the value fixes it for all seeds.
public struct ScenarioVariation: Sendable {
  /// The keys that lead to the value, joined by dots.
  public let path: String
  /// What it may be.
  let values: [JSON5Value]
  /// Whether a campaign begins with each of its values, and names those that it has not drawn.
  package var isCovered: Bool = true
  /// The only mix of faults in which it applies; nil for all.
  var mix: FaultMix?

  /// Reads the section, each value by its path.
  static func all(section: inout StrictObject) throws(ScenarioError) -> [ScenarioVariation] {
    var variations: [ScenarioVariation] = []
    for path in section.keys {
      let list = try section.required(path)
      guard case .array(let values) = list.value.kind, !values.isEmpty else {
        throw list.failure("\(path) must list what the value may be", hint: "such as [3, 5]")
      }
      variations.append(ScenarioVariation(path: path, values: values))
    }
    return variations
  }

  /// Whether a setting decides about the value, or about something around or inside it.
  func isFixed(by setting: ScenarioSetting) -> Bool {
    (setting.name + ".").hasPrefix(path + ".") || (path + ".").hasPrefix(setting.name + ".")
      || (setting.countsServers && (path + ".").hasPrefix("system.roles."))
  }

  /// Draws are keyed by the path, so that other variations change nothing.
  var key: UInt64 {
    var key = Digest()
    key.absorb(path)
    return key.value
  }

  /// Which of the values a seed draws; a search among seeds computes `key` only once.
  func choice(for randomness: Randomness, key: UInt64) -> Int {
    Int(randomness.draw(.variation, key).below(UInt64(values.count)))
  }

  /// Where each value is listed first.
  package var distinctPlaces: [Int] {
    let texts: [String] = values.map(\.settingText)
    return texts.indices.filter { texts.firstIndex(of: texts[$0]) == $0 }
  }

  /// A value as a setting writes it.
  package func text(at place: Int) -> String { values[place].settingText }

  /// The same, but of an object only the members that tell it from the other values.
  package func label(at place: Int) -> String {
    let whole: String = text(at: place)
    guard case .object(let members) = values[place].kind else {
      return whole.isEmpty ? JSON5Writer.line(values[place]) : whole
    }
    var alike: [JSON5Value] = values.filter { $0.settingText != whole }
    var shown: [String] = []
    for member in members {
      let count: Int = alike.count
      alike.removeAll { $0[[member.key]]?.settingText != member.value.settingText }
      if alike.count < count { shown.append("\(member.key)=\(member.value.settingText)") }
    }
    return shown.isEmpty || !alike.isEmpty ? whole : shown.joined(separator: " ")
  }
}

extension Scenario {
  /// The scenario as a seed varies it: the same if it varies nothing.
  public func varied(for seed: UInt64) throws(ScenarioError) -> Scenario {
    // The seeds that share a boot share their variant.
    let randomness = Randomness(seed: seed - seed % runsPerBoot)
    return try varied { $0.choice(for: randomness, key: $0.key) }
  }

  var runsPerBoot: UInt64 {
    let text: String? = value(at: ["system", "options", "runs_per_boot"])?.settingText
    return max(1, text.flatMap { UInt64($0) } ?? 1)
  }

  /// The scenario with the value at a place of one variation, the others as they stand in the file.
  package func variant(_ place: Int, of variation: ScenarioVariation) throws(ScenarioError)
    -> Scenario
  {
    try varied { $0.path == variation.path ? place : nil }
  }

  /// Every value of every variation once, the others as they stand in the file.
  public func variants() throws(ScenarioError) -> [Scenario] {
    var variants: [Scenario] = []
    for variation in variations {
      for place in variation.values.indices {
        variants.append(try variant(place, of: variation))
      }
    }
    return variants
  }

  private func varied(
    _ choice: (ScenarioVariation) -> Int?
  ) throws(ScenarioError) -> Scenario {
    guard !variations.isEmpty else { return self }
    var settings: [ScenarioSetting] = []
    var changed = legacyDocument ?? unstressedDocument ?? document
    for variation in variations {
      guard let place = choice(variation) else { continue }
      let mix: String? = changed[["faults", ProductionPreset.mixKey]]?.settingText
      guard variation.mix == nil || variation.mix?.rawValue == mix else { continue }
      let value = variation.values[place]
      let setting = ScenarioSetting(name: variation.path, text: value.settingText)
      let path = variation.path.split(separator: ".").map(String.init)
      changed = try changed.replacing(path[...], with: value, for: setting, keepingPlace: true)
      settings.append(setting)
    }
    var scenario = try Scenario(changed, in: source, isLegacy: legacyDocument != nil)
    scenario.name = name
    scenario.drawn = settings.map(\.description)
    return scenario
  }
}

extension JSON5Value {
  /// The value as a setting writes it: a text by itself needs no quotes.
  package var settingText: String {
    if case .string(let text) = kind { text } else { JSON5Writer.line(self) }
  }
}

public import Text

extension Scenario {
  /// Reads a scenario file, with some of its values changed.
  ///
  /// The name of a changed scenario tells what was changed.
  public init(
    _ source: SourceText, settings: [ScenarioSetting] = []
  ) throws(ScenarioError) {
    var written = try JSON5Parser.parse(source)
    let isLegacy = LegacySpelling.isUsed(by: written)
    var scenario = try Scenario(written, in: source, isLegacy: isLegacy)
    if !settings.isEmpty {
      for setting in settings { written = try scenario.changed(written, by: setting) }
      let name = scenario.name + "?" + settings.map(\.description).joined(separator: "&")
      let spelling = LegacySpelling(written: written, source: source)
      scenario = try Scenario(
        isLegacy ? written : spelling.withSettingsMigrated(), in: source, isLegacy: isLegacy)
      scenario.name = name
      let paths = settings.flatMap { setting in
        scenario.axes.first { $0.name == setting.name }?.paths ?? [setting.name]
      }
      scenario.extremes?.fixed += paths
      // The stress is drawn only while it is `any`, which a setting may well have made it.
      scenario.variations.removeAll {
        $0.path != Stress.path && settings.contains(where: $0.isFixed(by:))
      }
      if let fixed = settings.last(where: { $0.name == Stress.path }), fixed.text != "any" {
        scenario.variations.removeAll { $0.path == Stress.path }
      }
    }
    if isLegacy || !settings.isEmpty {
      scenario.deprecationWarning = LegacySpelling(written: written, source: source)
        .warning(migratedTo: scenario.unstressedDocument ?? scenario.document)
    }
    self = scenario
  }

  private func changed(
    _ document: JSON5Value, by setting: ScenarioSetting
  ) throws(ScenarioError) -> JSON5Value {
    if let axis = axes.first(where: { $0.name == setting.name }) {
      return try axis.apply(setting, to: document)
    }
    let path = setting.name.split(separator: ".", omittingEmptySubsequences: false)
    return try document.replacing(path.map(String.init)[...], with: setting.value(), for: setting)
  }
}

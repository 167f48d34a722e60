import OrreryImport
import Scenarios
import Text

/// What lists show of a scenario, read without setting up its system, which takes a hundred times as long.
struct ScenarioHeading {
  let name: String
  let summary: String
  let protocolName: String
  let hasKnownBug: Bool
  let expectsFinding: Bool

  /// Nil for a file that is not a scenario in this format version.
  init?(at path: String) {
    guard var bytes = try? ScenarioFile.read(path),
      let scenario = try? ScenarioFile.translate(&bytes, at: path).scenario()
    else {
      return nil
    }
    let warnings = scenario.warnings.joined(separator: "\n")
    if !warnings.isEmpty { DeprecationWarnings.show(warnings, about: path) }
    self.init(scenario)
  }

  init?(_ scenario: Scenario) {
    guard let protocolName = try? scenario.system.protocolValue.string() else { return nil }
    (name, summary, self.protocolName) = (scenario.name, scenario.summary, protocolName)
    hasKnownBug = !scenario.system.defects.isEmpty
    expectsFinding = scenario.expectation != .clean
  }
}

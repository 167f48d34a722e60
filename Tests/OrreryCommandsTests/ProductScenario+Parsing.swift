import Scenarios
import Text

@testable import OrreryImport

extension ProductScenario {
  /// Parses a file and translates it.
  init(
    _ source: SourceText, overrides: [ScenarioSetting], reading read: FileReader
  ) throws(ScenarioError) {
    try self.init(
      JSON5Parser.parse(source), of: source, overrides: overrides, resolving: { $0 }, reading: read)
  }
}

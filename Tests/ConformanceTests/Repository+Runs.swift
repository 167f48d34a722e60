import Catalog
import Exploration
import Scenarios
import Simulation
import SystemKit
import Testing

extension Repository {
  /// A shipped scenario with some values changed.
  ///
  /// A swarm draws no network adversary here: tests name seeds for what happens in their runs without one.
  static func scenario(named name: String, with settings: KeyValuePairs<String, String>) throws
    -> Scenario
  {
    var all = settings.map { ScenarioSetting(name: $0, text: $1) }
    if name.hasSuffix("swarm"), !all.contains(where: { $0.name == "network.adversary" }) {
      all.append(ScenarioSetting(name: "network.adversary", text: "none"))
    }
    return try scenario("\(name).json5", settings: all)
  }

  /// One run of it.
  static func run(
    _ name: String, with settings: KeyValuePairs<String, String> = [:], seed: UInt64 = 1
  ) throws -> RunRecord {
    try OrreryCatalog.systems.experiment(for: scenario(named: name, with: settings))
      .run(seed: seed, recording: .none)
  }
}

extension Outcome {
  /// The result of a property that the run must list.
  func result(of name: String) throws -> PropertyResult {
    try #require(properties.first { $0.name == name }, "\(name) is not listed")
  }
}

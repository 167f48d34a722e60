import Catalog
import Determinism
import Exploration
import Scenarios
import Simulation
import Text

@testable import SystemKit

/// A scenario on links of a constant delay, with all its times but the disk's in proportion to it.
struct ScaledScenario {
  /// The sections whose written durations are scaled.
  private static let sections: [String] = [
    "system", "clients", "network", "clocks", "faults", "phases", "check",
  ]

  private let name: String
  private let settings: [ScenarioSetting]
  /// Every value that holds durations, as it is for links of 1 ms; defaults are among them.
  private let times: [(path: String, value: JSON5Value)]

  /// Takes a reference such as `raft/steady?clients.count=2`.
  init(_ reference: String) throws {
    let (name, own) = try ScenarioSetting.split(reference)
    let settings = own + [ScenarioSetting(name: "network.delay", text: "1ms")]
    let scenario = try Repository.scenario("\(name).json5", settings: settings)
    let system = try OrreryCatalog.systems.system(of: scenario)
    let written = Self.sections.flatMap { section in
      scenario.value(at: [section]).map { Self.times(in: $0, at: section) } ?? []
    }
    let defaults = OptionLeaf.all(of: system.reference(in: scenario))
      .filter { scenario.value(at: $0.keys) == nil }
      .flatMap { leaf in
        leaf.declaration.defaultValue.map { Self.times(in: $0, at: leaf.path) } ?? []
      }
    (self.name, self.settings) = (name, own)
    // An option of a mechanism that is switched off is refused with any value but its default.
    let applicable = defaults.filter { path, value in
      [Self.changing(value) { $0 * 2 }, Self.changing(value) { $0 / 2 }]
        .contains { system.accepted(scenario, with: [(path, $0)]) != nil }
    }
    times = written + applicable
  }

  /// The scenario with its overrides, for the command line.
  func reference(delay milliseconds: Int64) -> String {
    name + "?" + settings(for: milliseconds).map { "\($0.name)=\($0.text)" }.joined(separator: "&")
  }

  func run(delay milliseconds: Int64, seed: UInt64) throws -> Outcome {
    try run(with: settings(for: milliseconds), seed: seed)
  }

  /// The run on links of 1 ms with no default written out.
  func unscaledRun(seed: UInt64) throws -> Outcome {
    try run(with: settings + [ScenarioSetting(name: "network.delay", text: "1ms")], seed: seed)
  }

  private func run(with settings: [ScenarioSetting], seed: UInt64) throws -> Outcome {
    try OrreryCatalog.systems
      .experiment(for: Repository.scenario("\(name).json5", settings: settings))
      .run(seed: seed, recording: .none).outcome
  }

  private func settings(for factor: Int64) -> [ScenarioSetting] {
    settings
      + times.map { path, value in
        ScenarioSetting(name: path, text: Self.changing(value) { $0 * factor }.settingText)
      }
  }

  private static func changing(
    _ value: JSON5Value, _ change: (Nanoseconds) -> Nanoseconds
  ) -> JSON5Value {
    let changed = spans(of: value).map { JSON5Value.duration(change($0)) }
    return value.children.isEmpty ? changed[0] : .list(changed)
  }

  /// The durations and ranges below a value, but for zeros, which mean "off".
  private static func times(
    in value: JSON5Value, at path: String
  ) -> [(path: String, value: JSON5Value)] {
    if spans(of: value).contains(where: { $0 > .zero }) { return [(path, value)] }
    return value.children.flatMap { times(in: $0.value, at: "\(path).\($0.step)") }
  }

  /// The duration that a value is, or those of a list of nothing else.
  private static func spans(of value: JSON5Value) -> [Nanoseconds] {
    let elements: [JSON5Value] = if case .array(let all) = value.kind { all } else { [value] }
    let spans = elements.compactMap { element -> Nanoseconds? in
      guard case .string(let text) = element.kind else { return nil }
      return try? DurationText.parse(text)
    }
    return spans.count == elements.count ? spans : []
  }
}

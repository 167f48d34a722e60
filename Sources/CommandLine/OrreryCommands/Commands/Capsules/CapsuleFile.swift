import Terminal
import Exploration
import OrreryPlatform
import Scenarios
import Simulation

/// The files that keep runs as capsules, beside the golden runs.
enum CapsuleFile {
  static let suffix = ".capsule"

  /// Where the capsule of a run is kept.
  static func path(of run: RunReference) -> String {
    "\(GoldenFile.folder)/\(name(of: run))"
  }

  static func name(of run: RunReference) -> String {
    let short: RunReference = RunReference(scenario: run.scenario.fitForFileName, seed: run.seed)
    let name = short.description.trimmingPrefix(".orrery/")
    return String(name.map { $0.isLetter || $0.isNumber ? $0 : "-" }) + suffix
  }

  /// The capsules that a path means: itself, or all in a folder in alphabetical order.
  static func paths(at path: String) throws(CommandFailure) -> [String] {
    guard UserPath.isFolder(path) else { return [path] }
    let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    let capsules = names.filter { $0.hasSuffix(suffix) }.sorted().map { "\(path)/\($0)" }
    guard !capsules.isEmpty else {
      throw CommandFailure(badInput: "\(Program.name): there is no capsule in \(path)\n")
    }
    return capsules
  }

  /// The capsules that are kept of some scenarios: what broke once, to be run first.
  ///
  /// Settings do not count. One that cannot be understood any more may belong to any, so it is among them.
  static func kept(of scenarios: [String], in product: Product) -> [String] {
    guard UserPath.isFolder(GoldenFile.folder) else { return [] }
    let names = scenarios.map { $0.prefix { $0 != "?" } }
    return ((try? paths(at: GoldenFile.folder)) ?? []).filter { path in
      guard let file = try? product.scenarioToInspect(path) else { return true }
      // Tests of different programs share their workload's name.
      guard ProgramPermission.allows(file) else { return false }
      let scenario = file.scenario
      return scenario.capsule != nil && names.contains(scenario.name.prefix { $0 != "?" })
    }
  }
}

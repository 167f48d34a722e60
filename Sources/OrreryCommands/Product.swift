import Foundation
import Scenarios
import SystemKit
import Text

/// What a program is made of besides its verbs: its systems, and where its scenarios lie.
struct Product: Sendable {
  let systems: [System]
  let benchmarks: [Benchmark]
  /// The folder in which scenarios are looked up by name.
  let folder: String
  /// Whether the command line has named that folder.
  var isFolderGiven = false

  /// Where the scenarios of an installed program lie.
  private var installed: String { Program.folder + "/../share/\(Program.name)/\(folder)" }

  /// Where scenarios were looked for, as a hint.
  var whereabouts: String {
    guard allScenarios().isEmpty else {
      return "\(Program.name) list shows the scenarios below \(folder)/"
    }
    let others = isFolderGiven || ScenarioFile.isFolder(folder) ? "" : " or \(installed)/"
    return "there are no scenarios in \(folder)/\(others)\n  --scenarios DIR says where they are"
  }

  /// The same with its scenarios where the options say, or where they are.
  func placed(by options: GlobalOptions) -> Product {
    let isHere = FileManager.default.fileExists(atPath: folder)
    let isInstalled = FileManager.default.fileExists(atPath: installed)
    let place = options.scenarios ?? (!isHere && isInstalled ? installed : folder)
    return Product(
      systems: systems, benchmarks: benchmarks, folder: place,
      isFolderGiven: options.scenarios != nil)
  }

  /// Finds a scenario by its path or by its name, reads it and prepares it.
  func scenario(_ reference: String) throws(CommandFailure) -> ScenarioFile {
    try ScenarioFile(reference, of: self)
  }

  /// The paths of all scenarios below the folder, in alphabetical order.
  func allScenarios() -> [String] {
    let paths = FileManager.default.subpaths(atPath: folder) ?? []
    return paths.filter { $0.hasSuffix(".json5") }.sorted().map { "\(folder)/\($0)" }
  }

  /// The names of all scenarios, which are their paths below the folder.
  var scenarioNames: [String] {
    allScenarios().map { String($0.dropFirst(folder.count + 1).dropLast(".json5".count)) }
  }
}

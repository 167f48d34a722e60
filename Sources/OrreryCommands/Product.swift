import Exploration
import Foundation
import Scenarios
import Simulation
import SystemKit
import Terminal
import Text

/// What a program is made of besides its verbs: its systems, and where its scenarios lie.
struct Product: Sendable {
  let families: [SystemFamily]
  /// The folder in which scenarios are looked up by name.
  let folder: String
  /// Whether the command line has named that folder.
  var isFolderGiven = false
  /// The limits on reading its scenarios, and on all work with them.
  var limits = WorkLimits()

  /// Every system of this build; loads all families.
  var systems: [System] { families.flatMap(\.systems) }
  /// Every benchmark of this build; loads all families that have one.
  var benchmarks: [Benchmark] { families.flatMap(\.benchmarks) }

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
    return Product(families: families, folder: place, isFolderGiven: options.scenarios != nil)
  }

  /// Finds a scenario by its path or by its name, reads it and prepares it to be run.
  func scenario(_ reference: String) throws(CommandFailure) -> ScenarioFile {
    let file = try scenarioToInspect(reference)
    try ProgramPermission.require(for: file)
    return file
  }

  /// The same for a scenario that is not to be run, which needs no permission to start its program.
  func scenarioToInspect(_ reference: String) throws(CommandFailure) -> ScenarioFile {
    try limits.watch("setting up \(reference)") {
      Result { () throws(CommandFailure) in try ScenarioFile(reference, of: self) }
    }
  }

  /// The paths of all scenarios below the folder, in alphabetical order.
  func allScenarios() -> [String] {
    // With the dot, a folder that is a symbolic link is followed.
    let paths = FileManager.default.subpaths(atPath: folder + "/.") ?? []
    return paths.filter { $0.hasSuffix(".json5") }.sorted().map { "\(folder)/\($0)" }
  }

  /// The names of all scenarios, which are their paths below the folder.
  var scenarioNames: [String] { allScenarios().map(name) }

  /// The paths of the scenarios that this build can run; says on stderr how many others it skips.
  func runnableScenarios() -> [String] {
    let all = allScenarios()
    guard families.contains(where: \.isOmitted) else { return all }
    let runnable = all.filter { !isOfOmittedFamily($0) }
    if runnable.count < all.count {
      let skipped = TextLayout.counted(all.count - runnable.count, noun: "scenario")
      StandardError.write(
        "\(Program.name): skipping \(skipped) of families that ORRERY_FAMILIES omitted\n")
    }
    return runnable
  }

  /// The same without those whose programs are not allowed; says on stderr how many these are.
  func allowedScenarios() -> [String] {
    let all = runnableScenarios()
    let allowed = all.filter { !startsForbiddenProgram($0) }
    if allowed.count < all.count {
      let skipped = TextLayout.counted(all.count - allowed.count, noun: "scenario")
      StandardError.write("\(Program.name): skipping \(skipped) whose command no --allow names\n")
    }
    return allowed
  }

  /// The names of the same scenarios.
  func allowedScenarioNames() -> [String] { allowedScenarios().map(name) }

  private func startsForbiddenProgram(_ path: String) -> Bool {
    // Few files have the word, and looking for it is far cheaper than reading a scenario.
    let word = Data(Scenario.maelstromProtocol.utf8)
    guard FileManager.default.contents(atPath: path)?.range(of: word) != nil,
      let programs = try? scenarioToInspect(path).experiment.programs
    else { return false }
    return !ProgramPermission.allows(programs.command)
  }

  /// The protocol of each readable scenario in a subfolder.
  func protocols(inFolder name: String) -> [String] {
    allScenarios().filter { $0.hasPrefix("\(folder)/\(name)/") }.compactMap { path in
      try? Scenario(SourceText(bytes: ScenarioFile.read(path), file: path)).system.protocolValue
        .string()
    }
  }

  private func name(ofScenario path: String) -> String {
    String(path.dropFirst(folder.count + 1).dropLast(".json5".count))
  }

  /// False for a file that cannot be read, so that the command which opens it reports the error.
  private func isOfOmittedFamily(_ path: String) -> Bool {
    let scenario = try? Scenario(SourceText(bytes: ScenarioFile.read(path), file: path))
    return scenario.flatMap(families.family)?.isOmitted ?? false
  }
}

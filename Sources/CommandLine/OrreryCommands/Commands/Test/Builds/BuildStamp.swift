import Determinism
import OrreryLinux
import OrreryPlatform
import Reporting
import Scenarios
import Terminal
import Text

/// The record of the sources from which `orrery test` has built a scenario's tests, by which a stale build is refused.
///
/// Other commands do not rebuild, since a build runs outside the simulation and no file may start one by itself.
struct BuildStamp: Codable {
  private static let folder: String = ".orrery/test/stamps"
  /// The seconds by which the time of a file may lag, since Linux takes it from a coarse clock.
  private static let clockTick: TimeInterval = 0.01

  /// The folder of the project, relative to the workspace.
  private let root: String
  /// The text of each source's `FileVersion`, by its path relative to the workspace.
  private let sources: [String: String]
  /// The results of the build that the scenario names; those of old builds are removed.
  private let products: [String]
  /// The command that has made the build.
  private let latest: TestReplayCommand
  /// The command of each scenario that uses the build, by the scenario's digest.
  private let replays: [String: TestReplayCommand]

  /// Records the sources of the scenario that `orrery test` has just written; `began` is when its build began.
  static func record(
    forScenarioAt path: String, builtSince began: Date, by replay: TestReplayCommand,
    in context: CommandContext
  ) throws(CommandFailure) {
    let file: ScenarioFile = try context.product.scenarioToInspect(path)
    guard let workspace = file.workspace else { preconditionFailure("tests have a workspace") }
    let root: String = BuildSources.root(above: workspace)
    var sources: [String: String] = [:]
    for (path, status) in BuildSources.files(below: root, of: workspace)
    where !BuildSources.isOutput(path, with: status) {
      let version: FileVersion = FileVersion(status)
      // Such a file is being written by a program like `tee`.
      let isLog: Bool =
        version.time > began.timeIntervalSince1970 - clockTick && !BuildSources.isCode(path)
      if !isLog { sources[path] = version.text }
    }
    var replays: [String: TestReplayCommand] = read(for: file, in: workspace)?.replays ?? [:]
    replays[file.digest.description] = replay
    let products: [String] = command(of: file).filter {
      $0.hasPrefix(".orrery/") && ScenarioFile.isFile($0)
    }
    let stamp: BuildStamp = BuildStamp(
      root: root, sources: sources, products: products, latest: replay, replays: replays)
    try OutputFile.write(StableJSON.line(stamp), to: "\(folder)/\(name(for: file))")
  }

  /// Refuses a command that is allowed to run a scenario whose tests were built from other sources than the present.
  static func refuseStaleBuilds(in context: CommandContext) throws(CommandFailure) {
    // The first has just built, and the second serves a command that has been checked.
    guard !["test", "worker"].contains(context.arguments.command.name) else { return }
    for word in context.arguments.positionals {
      let (reference, seed): (String, UInt64?)
      switch word {
      case .runReference(let run): (reference, seed) = (run.scenario, run.seed)
      case .text(let text): (reference, seed) = (text, context.arguments[ifDeclared: .seed])
      default: continue
      }
      guard mentionsWorkspace(reference),
        let file = try? context.product.scenarioToInspect(reference),
        context.options.allowsScenario || ProgramPermission.allows(file),
        let workspace = file.workspace,
        let stamp = read(for: file, in: workspace), let change = stamp.change(in: workspace)
      else { continue }
      let replay: TestReplayCommand = stamp.replays[file.digest.description] ?? stamp.latest
      let line: String = replay.text(seed: seed ?? file.scenario.capsule?.seed ?? 1)
      throw CommandFailure(
        "\(context.verb): the build of these tests is stale, since \(PrintableText(change))\n"
          + "  this command, in the tests' folder, builds them again and replays:\n  \(PrintableText(line))\n",
        code: .inconclusive)
    }
  }

  /// Whether a file may be a scenario with a workspace, which is far cheaper to tell than reading it as one.
  private static func mentionsWorkspace(_ reference: String) -> Bool {
    let path: String = String(reference.prefix { $0 != "?" })
    return [".json5", CapsuleFile.suffix].contains(where: path.hasSuffix)
      && MachinePath.isFile(path)
      && FileManager.default.contents(atPath: path)?.contains(text: "workspace") == true
  }

  private static func command(of file: ScenarioFile) -> [String] {
    file.scenario.clients.values(of: "command").compactMap { try? $0.string() }
  }

  /// The name of a stamp's file, which depends only on the test command, so that a capsule finds it too.
  private static func name(for file: ScenarioFile) -> String {
    "\(Digest(of: Array(command(of: file).joined(separator: "\0").utf8))).json"
  }

  private static func read(for file: ScenarioFile, in workspace: String) -> BuildStamp? {
    FileManager.default.contents(atPath: "\(workspace)/\(folder)/\(name(for: file))").flatMap {
      StableJSON.read(String(decoding: $0, as: UTF8.self), as: BuildStamp.self)
    }
  }

  /// A clause about the first file that makes the build stale; nil if the build is current.
  private func change(in workspace: String) -> String? {
    var unseen: [String: String] = sources
    for (path, status) in BuildSources.files(below: root, of: workspace) {
      guard let old = unseen.removeValue(forKey: path) else {
        if BuildSources.isCode(path) { return "\(path) was created" }
        continue
      }
      if old != FileVersion(status).text, !BuildSources.isOutput(path, with: status) {
        return "\(path) was changed"
      }
    }
    let missing: String? =
      unseen.keys.min() ?? products.first { !ScenarioFile.isFile("\(workspace)/\($0)") }
    return missing.map { "\($0) was removed" }
  }
}

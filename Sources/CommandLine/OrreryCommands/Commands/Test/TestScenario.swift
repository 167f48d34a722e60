import OrreryBase
import Terminal
import Determinism
import OrreryImport
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import Scenarios
import Simulation
import Text

/// The scenario of `orrery test`; it holds no value of the user's environment.
struct TestScenario {
  private typealias Members = [(key: String, value: JSON5Value)]

  /// The preset whose faults are aimed into each test.
  static let aimedPreset: String = "production"
  /// The scenario's name is the same wherever the state folder is, so that shards and replay commands are too.
  private static let folder: String = "\(StateFolder.usualName)/\(StateFolder.tests)"
  /// Where the current folder is, seen from there.
  private static let project: String = "../.."
  private static let options: Members = [("folder", .text(project)), ("preemption", .flag(true))]

  private let name: String
  private var document: JSON5Value

  /// `base` is a scenario with the servers, or any part of one; its `clients` may have `env`.
  init(of command: [String], named program: String, on date: String, around base: JSON5Value) {
    let stem: String = program.fileName
    name = String(stem.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "-" }.prefix(40))
    let empty: JSON5Value = .object(of: [])
    let system: JSON5Value = base[["system"]] ?? .object(of: [("protocol", .text("programs"))])
    let options: JSON5Value = (system[["options"]] ?? empty).setting("date", to: .text(date))
    // Servers from another scenario bring their own folder.
    let isHere: Bool = options[["folder"]] == nil
    let first: String =
      isHere || !command[0].contains("/") ? command[0] : MachinePath.absolute(command[0])
    let clients: JSON5Value = (base[["clients"]] ?? empty)
      .setting("command", to: .list(([first] + command.dropFirst()).map(JSON5Value.text)))
      .setting("workspace", to: .text(isHere ? "." : MachinePath.absolute("")))
      .setting("runner_variables", to: .flag(true))
    let head: JSON5Value = .object(of: [("orrery", .integer(1)), ("name", .text(name))])
    document = head.filled(with: base.children.map { ($0.step, $0.value) })
      .setting("system", to: system.setting("options", to: options.filled(with: Self.options)))
      .setting("clients", to: clients)
  }

  /// Returns the variables that a scenario, or a part of one, gives to the tests.
  static func environment(of base: JSON5Value) -> EnvironmentChange {
    // Those of a service are meant for its tests, and not for their build.
    EnvironmentChange(
      setting: (base[["clients", "service"]] == nil
        ? base[["clients", "env"]]?.children ?? [] : []).map {
          "\($0.step)=\($0.value.scalar ?? "")"
        })
  }

  /// Whether any server may be the project's own, unlike an installed database and the job of `--setup`.
  var hasOwnServices: Bool {
    document[["system", "options", "programs"]]?.children.contains {
      $0.value[["preemption"]]?.scalar != "false"
    } == true
  }

  /// Sets what the seeds vary about the machine.
  mutating func vary(by section: JSON5Value) {
    guard let system = document[["system"]], let options = system[["options"]] else { return }
    document = document.setting(
      "system", to: system.setting("options", to: options.setting("variations", to: section)))
  }

  /// Ends the tests as hung soon after some virtual time.
  mutating func limit(to time: Nanoseconds) {
    let half: JSON5Value = .text(DurationText.format(time / 2))
    document = document.setting("phases", to: .object(of: [("chaos", half), ("quiet", half)]))
  }

  /// Says that the tests assume healthy servers.
  mutating func judgeAsOrdinary(by section: JSON5Value) {
    guard let clients = document[["clients"]] else { return }
    document = document.setting("clients", to: clients.setting("ordinary_tests", to: section))
  }

  /// `production` aims its faults at tests; another preset fits them into a chaos phase of the length of the tests.
  ///
  /// That is rounded up to a power of two, so that a small edit seldom moves the faults.
  mutating func addFaults(of preset: String, lasting length: Nanoseconds) {
    let chaos: Int = sequence(first: 2) { $0 * 2 }.first { $0 > length.count / 1_000_000 } ?? 0
    let isAimed: Bool = preset == Self.aimedPreset
    // A late request could arrive after its test's clean-up, and so fail the next test.
    let faults: Members =
      [("preset", .text(preset)), (FaultKind.lateRequest.rawValue, .flag(false))]
      + (isAimed ? [("mix", .text("all"))] : [])
    let phases: Members = [
      ("chaos", .text(isAimed ? "test" : "\(chaos)ms")),
      ("quiet", .text("\(max(60_000, chaos * 4))ms")),
    ]
    let limits: JSON5Value = document[["limits"]] ?? .object(of: [])
    document = document.setting("faults", to: .object(of: faults))
      .setting("phases", to: .object(of: phases))
      .setting(
        "limits", to: limits.filled(with: [("events", .integer(Limit.events.row.forSuites))]))
  }

  /// Writes it and returns its path.
  ///
  /// Another command gets another file, so that the replay commands of earlier ones stay true.
  func write() throws(CommandFailure) -> String {
    let text: String = JSON5Writer.text(of: CommandSecrets.current.concealing(document))
    let path: String =
      "\(Self.folder)/\(name)-\(Digest(of: Array(text.utf8)).description.prefix(8)).json5"
    try OutputFile.write(text, to: StateFolder.path(seenAs: path))
    try Self.writeListeners(mentionedIn: text, to: ".")
    return path
  }

  /// Writes the listeners that a command needs into the state folder of a workspace.
  ///
  /// An unchanged file stays in place, since a campaign in another terminal would take a new one for an edit.
  static func writeListeners(mentionedIn command: String, to workspace: String)
    throws(CommandFailure)
  {
    for listener in Listener.mentioned(in: command) {
      let path: String = StateFolder.path(seenAs: listener.path, in: workspace)
      guard FileManager.default.contents(atPath: path) != Data(listener.text.utf8) else { continue }
      try OutputFile.write(listener.text, to: path)
    }
  }
}

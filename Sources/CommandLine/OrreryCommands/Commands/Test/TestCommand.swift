import Determinism
import Exploration
import OrreryLinux
import OrreryPlatform
import Scenarios
import Simulation
import Synchronization
import Terminal
import Text

/// `orrery test`: a test command becomes a scenario file, which is then run like any other.
struct TestCommand {
  /// The run that measures a suite; its seed starves no thread.
  private static let calmSeed: UInt64 = 1

  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    try refuseContradictions()
    try ProgramPermission.requireProgram(context.arguments.words[0])
    // The user has typed the command, and so allowed it.
    ProgramPermission.trustsNamedScenarios.store(true, ordering: .relaxed)
    let base: JSON5Value = try servers()
    var scenario: TestScenario = TestScenario(
      of: try TestRunner.prepare(context.arguments.words, in: context),
      named: context.arguments.words[0], around: base)
    if let preset = context.arguments[.faults] {
      scenario.addFaults(of: preset, lasting: try length(of: scenario))
    }
    let path: String = try scenario.write()
    guard let seed = context.arguments[.replay] else { return try campaign(of: path) }
    let arguments: ParsedArguments = ParsedArguments(
      command: .run, positionals: [.text(path)],
      flags: [FlagName.inProcess, .follow].map(\.rawValue), values: ["seed": .unsigned(seed)])
    return try RunCommand(context: delegating(arguments)).run()
  }

  private func refuseContradictions() throws(CommandFailure) {
    let ofCampaigns: [String] = ["runs", "for", "seed", "jobs", "junit"]
    guard context.arguments[.replay] != nil,
      let rival = context.arguments.givenOptions.first(where: ofCampaigns.contains)
    else { return }
    throw CommandFailure(
      "\(Program.name) test: --replay and --\(rival) exclude each other\n", code: .usage)
  }

  private func servers() throws(CommandFailure) -> JSON5Value {
    guard let text = context.arguments[.with] else { return .object(of: []) }
    do throws(CommandFailure) {
      return try TestServices(text, for: context.arguments.words, in: context).scenario
    } catch {
      // The reader of Compose files speaks for `new`.
      let name: String = Program.name
      throw CommandFailure(
        error.text.replacing("\(name) new:", with: "\(name) test:"), code: error.code)
    }
  }

  /// How long the tests take in virtual time, without faults.
  private func length(of scenario: TestScenario) throws(CommandFailure) -> Nanoseconds {
    let file: ScenarioFile = try context.product.scenario(scenario.write())
    guard !file.scenario.cluster.servers.isEmpty else {
      throw CommandFailure(
        "\(Program.name) test: --faults needs servers to hit\n  add some, as in --with redis\n",
        code: .usage)
    }
    Interrupt.install()
    return try ServerRerun(
      of: Self.calmSeed, in: file, for: context, label: "timing the tests without faults"
    ).record.outcome.virtualTime
  }

  private func campaign(of path: String) throws(CommandFailure) -> ExitCode {
    let given: ParsedArguments = context.arguments
    let campaign: TestCampaign = TestCampaign(given)
    var values: [String: ParsedValue] = ["seeds": .seedRange(campaign.seeds)]
    for name in ["for", "jobs", "junit"] { values[name] = given.values[name] }
    let arguments: ParsedArguments = ParsedArguments(
      command: .fuzz, positionals: [.text(path)], flags: [FlagName.noStory.rawValue], values: values
    )
    return try FuzzCommand(context: delegating(arguments), of: campaign).run()
  }

  private func delegating(_ arguments: ParsedArguments) -> CommandContext {
    CommandContext(arguments, options: context.options, product: context.product)
  }
}

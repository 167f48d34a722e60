import Determinism
import Exploration
import OrreryImport
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import OrreryServers
import OrrerySuites
import ProtocolKit
import Scenarios
import Simulation
import Synchronization
import Terminal
import Text

/// `orrery test`: a test command becomes a scenario file, which is then run like any other.
struct TestCommand {
  /// The seed of the run that measures a suite.
  ///
  /// It stalls no thread, which would stretch that time.
  static let calmSeed: UInt64 = 1

  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    try acceptArguments()
    let chosenDate: String? = try TestDate.given(in: context)
    var variations: TestVariations = try TestVariations(context)
    var control: TestControl? = try TestControl(context)
    let changed: ChangedTests? = try ChangedTests(context)
    let services: TestServices? = try servers()
    let base: JSON5Value = try Self.base(of: services)
    let runner: TestRunner = TestRunner(
      of: services?.all.inHost(context.arguments.words) ?? context.arguments.words,
      with: TestScenario.environment(of: base), in: context)
    let began: Date = Date()
    let prepared: TestRunner.Prepared = try runner.prepare()
    control?.building = prepared.building
    // The build has made the newest files.
    let certificates: WorkspaceCertificates = WorkspaceCertificates()
    let date: String =
      chosenDate ?? base[["system", "options", "date"]]?.scalar
      ?? TestDate.afterFiles(within: certificates, in: context)
    let make = { [context] (base: JSON5Value) in
      TestScenario(
        of: prepared.simulated, named: context.arguments.words[0], on: date, around: base)
    }
    let gate: FaultGate? = try gate(among: services, making: make)
    var scenario: TestScenario = gate?.scenario ?? make(base)
    if let changed {
      variations.select(try selection(by: changed, of: scenario, isBuilt: prepared.isBuilt))
    }
    try variations.adoptRunName(for: scenario, in: context)
    var context: CommandContext = context
    if let preset = context.arguments[.faults], let gate {
      Self.add(faults: preset, after: gate, to: &scenario, in: &context)
      control?.note(length: gate.calm.length)
    }
    // The faults are placed before this, so that a replay with fewer variations has the same ones.
    scenario.vary(by: variations.section(from: date, within: certificates))
    let path: String = try scenario.write()
    let campaign: TestCampaign = TestCampaign(
      context, date: date, base: changed?.commit, control: control, gate: gate)
    return try start(
      campaign, ofScenarioAt: path, builtSince: prepared.isBuilt ? began : nil, in: context)
  }

  private func start(
    _ campaign: TestCampaign, ofScenarioAt path: String, builtSince began: Date?,
    in context: CommandContext
  ) throws(CommandFailure) -> ExitCode {
    if let began {
      try BuildStamp.record(
        forScenarioAt: path, builtSince: began, by: campaign.replayCommand, in: context)
    }
    guard let seed = context.arguments[.replay] else { return try campaign.run(scenarioAt: path) }
    return try TestReplay(context).run(seed, ofScenarioAt: path)
  }

  private static func base(of services: TestServices?) throws(CommandFailure) -> JSON5Value {
    try services.map { (services) throws(CommandFailure) in
      try services.all.scenario(of: services.all.lineups[0])
    } ?? .object(of: [])
  }

  private static func add(
    faults preset: String, after gate: FaultGate, to scenario: inout TestScenario,
    in context: inout CommandContext
  ) {
    scenario.addFaults(of: preset, lasting: gate.calm.length)
    scenario.judgeAsOrdinary(by: gate.calm.section)
    context.caveats += gate.caveats
  }

  /// Runs all tests once, and returns the selectors of those that a change affects.
  private func selection(by changed: ChangedTests, of scenario: TestScenario, isBuilt: Bool)
    throws(CommandFailure) -> [String]
  {
    var whole: TestScenario = scenario
    whole.vary(by: .object(of: []))
    return try changed.selection(inScenarioAt: whole.write(), seed: Self.calmSeed, isBuilt: isBuilt)
      .map(\.selector)
  }

  /// Runs the tests without faults first, to fit the faults to them; nil without `--faults`.
  private func gate(
    among services: TestServices?, making make: @escaping (JSON5Value) -> TestScenario
  )
    throws(CommandFailure) -> FaultGate?
  {
    guard context.arguments[.faults] != nil else { return nil }
    guard let services else {
      throw CommandFailure(
        "\(Program.name) test: --faults needs servers to hit\n  add some, as in --with redis\n",
        code: .usage)
    }
    return try FaultGate(of: services, in: context, making: make)
  }

  private func acceptArguments() throws(CommandFailure) {
    CommandSecrets.adopt(command: context.arguments.words)
    try refuseContradictions()
    try TestReplay.requireSeed(in: context)
    try ProgramPermission.requireProgram(context.arguments.words[0])
    CommandSecrets.current.warnOfEncodedSecrets(in: context.arguments.words)
    // The user has typed the command, and so allowed it.
    ProgramPermission.trustsNamedScenarios.store(true, ordering: .relaxed)
  }

  private func refuseContradictions() throws(CommandFailure) {
    if context.arguments[.faults] == nil,
      let option = context.arguments.givenOptions.first(where: ["strict", "faults-in"].contains)
    {
      throw CommandFailure("\(Program.name) test: --\(option) needs --faults\n", code: .usage)
    }
    if context.arguments[.with] == nil,
      let option = context.arguments.givenOptions.first(where: ["in", "setup"].contains)
    {
      throw CommandFailure("\(Program.name) test: --\(option) needs --with\n", code: .usage)
    }
    // `--jobs` is only an upper limit, which a single run meets.
    let ofCampaigns: [String] =
      ["runs", "for", "seed", "seed-from", "control"]
      + CommandSpecification.optionsOfFuzz.map(\.name)
    guard context.arguments[.replay] != nil,
      let rival = context.arguments.givenOptions.first(where: ofCampaigns.contains)
    else { return }
    throw CommandFailure(
      "\(Program.name) test: --replay and --\(rival) exclude each other\n"
        + "  --replay repeats a single run, so omit --\(rival)\n", code: .usage)
  }

  /// Returns the servers of `--with`; nil without that option.
  private func servers() throws(CommandFailure) -> TestServices? {
    guard let text = context.arguments[.with] else { return nil }
    let command: [String] = WrappedCommand(context.arguments.words).inner
    return try TestServices(text, for: command, in: context)
  }
}

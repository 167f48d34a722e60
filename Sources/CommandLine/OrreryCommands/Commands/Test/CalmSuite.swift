import Determinism
import Exploration
import OrreryCapture
import OrreryImport
import OrreryRunners
import OrreryPlatform
import OrrerySuites
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Terminal
import Text

/// What a run without faults shows of a suite that is to run under `--faults`.
///
/// The suite runs twice in it if the project's own services do, since those outlive the tests' process.
struct CalmSuite {
  /// How long one pass takes in virtual time.
  let length: Nanoseconds
  private let outcome: Outcome
  private let log: TestUseLog
  private let repeats: Bool
  private let isStrict: Bool
  /// The real time of the run.
  private let seconds: TimeInterval

  init(of scenario: TestScenario, in context: CommandContext) throws(CommandFailure) {
    var (began, log, repeats): (Date, TestUseLog, Bool) = (
      Date(), TestUseLog(), scenario.hasOwnServices
    )
    var outcome: Outcome = try Self.run(scenario, repeats: repeats, log: log, in: context)
    // A failure that names no test may be that of the second pass, as of a migration that can be made only once.
    if repeats, !log.activities.isEmpty,
      outcome.verdict == .unknown || outcome.findings.contains(where: { $0.subject?.test == nil })
    {
      (began, log, repeats) = (Date(), TestUseLog(), false)
      outcome = try Self.run(scenario, repeats: false, log: log, in: context)
    }
    (self.outcome, self.log, self.repeats) = (outcome, log, repeats)
    (length, seconds) = (outcome.virtualTime / (repeats ? 2 : 1), Date().timeIntervalSince(began))
    isStrict = context.arguments.isGiven(.strict)
  }

  private static func run(
    _ scenario: TestScenario, repeats: Bool, log: TestUseLog, in context: CommandContext
  )
    throws(CommandFailure) -> Outcome
  {
    var calm: TestScenario = scenario
    calm.vary(by: TestVariations.steadySection)
    calm.judgeAsOrdinary(by: .object(of: [("repeat", .flag(repeats))]))
    let file: ScenarioFile = try context.product.scenario(calm.write())
    Interrupt.install()
    return try ServerRerun(
      of: TestCommand.calmSeed, in: file.running { $0.testUses = log }, for: context,
      label: "running the tests without faults"
    ).record.outcome
  }

  private var failedTests: [FailedTest] { outcome.findings.compactMap { $0.subject?.test } }

  /// The tests that fail in the first pass, by their names in the log.
  var failing: [String] { failedTests.filter { $0.verdict == nil }.map(\.logName.name) }
  var calledRoles: [String] { log.calledRoles }
  var commitsNothing: Bool { log.commitsNothing }
  var hasStarted: Bool { !log.activities.isEmpty }
  var hasEnded: Bool {
    outcome.verdict != .unknown && !outcome.findings.contains { $0.subject?.isHang == true }
  }
  /// Whether the tests that use the servers all fail, which leaves nothing for a fault to hit.
  var lacksPassingUse: Bool { !log.survey.courses.isEmpty && survey.courses.isEmpty }
  var hasTraffic: Bool { !log.calledRoles.isEmpty }
  var rounds: FaultRounds { FaultRounds(for: survey) }

  /// How many tests pass, of which a command that names none is one; zero if the run fails apart from its tests.
  var passes: Int {
    guard outcome.verdict != .unknown, failedTests.count == outcome.findings.count,
      !failedTests.contains(where: { $0.status == .unfinished })
    else { return 0 }
    let repeated: Int = failedTests.count { $0.verdict != nil }
    return outcome.testResults.isEmpty && failedTests.isEmpty
      ? 1 : outcome.testResults.total { $0 == .passed } + repeated
  }

  /// Whether every test passes, and none skips itself.
  var isWhole: Bool {
    passes > 0 && failing.isEmpty && !outcome.testResults.contains { $0.status == .skipped }
  }

  var firstError: String? {
    let other: Finding? = outcome.findings.first { $0.subject?.test == nil }
    let test: FailedTest? = failedTests.first { $0.verdict == nil }
    return other?.detail ?? test.map { "\($0.message ?? $0.course), in \($0.fullName)" }
      ?? outcome.properties.first { $0.status == .unknown }?.detail
  }

  /// Says how many requests there are, and how long their faults will take; nil if none can be enumerated.
  func plan(forJobs jobs: Int) -> String? {
    let rounds: FaultRounds = rounds
    guard
      let all = RequestTrial.coverage(
        by: rounds.trials.map { Outcome.NamedCount(name: $0.name, count: 0) })
    else { return nil }
    let time: String = TestForecast.words(
      for: seconds * (Double(rounds.count) / Double(jobs)).rounded(.up))
    return
      "plan: \(TextLayout.counted(all.writes, noun: "write")) and "
      + "\(TextLayout.counted(all.reads, noun: "read")) get their faults in "
      + "\(TextLayout.counted(rounds.count, noun: "run")), which may take \(time); random faults follow"
  }

  /// The key `clients.ordinary_tests` for the runs with faults.
  var section: JSON5Value {
    let lists: [(String, [String])] = [
      ("failing", failing),
      ("unrepeatable", failedTests.filter { $0.verdict != nil }.map(\.logName.name)),
    ]
    var members: [(key: String, value: JSON5Value)] = aiming + [("repeat", .flag(repeats))]
    members += lists.filter { !$1.isEmpty }.map { ($0, .list($1.map(JSON5Value.text))) }
    if let skipped = log.skipped { members.append(("skipped", .integer(skipped))) }
    if isStrict { members.append(("strict", .flag(true))) }
    return .object(of: members + survey.members)
  }

  /// The tests that fail get no faults, and a request that only they send is not owed any.
  private var survey: RequestSurvey {
    var survey: RequestSurvey = log.survey
    let leftOut: Set<String> = Set(failing.map { TestName($0).selectable.name })
    survey.courses.removeAll { leftOut.contains($0.test) }
    let sent: Set<Int> = Set(survey.courses.flatMap(\.requests))
    for place in survey.requests.indices where !sent.contains(place) {
      survey.requests[place].faults = []
    }
    return survey
  }

  /// The activity is rounded up to a power of two, so that a small edit seldom moves the random faults.
  private var aiming: [(key: String, value: JSON5Value)] {
    let ofTests: [UInt64] =
      log.activities.count > 1 ? Array(log.activities.dropFirst()) : log.activities
    let busy: [UInt64] = ofTests.filter { $0 > 0 }
    let mean: UInt64 = busy.reduce(0, +) / UInt64(max(1, busy.count))
    let rounded: UInt64 = sequence(first: 1) { $0 * 2 }.first { $0 >= mean } ?? mean
    return [
      ("count", .integer(log.activities.count > 1 ? max(1, busy.count) : 0)),
      ("activity", .integer(Int(rounded))),
    ]
  }
}

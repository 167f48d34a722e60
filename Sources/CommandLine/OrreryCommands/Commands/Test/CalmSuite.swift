import Determinism
import Exploration
import OrreryPlatform
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Terminal
import Text

/// What a run without faults shows of a suite that is to run under `--faults`; the suite runs twice in it.
struct CalmSuite {
  /// How long one pass takes in virtual time.
  let length: Nanoseconds
  /// The key `clients.ordinary_tests` for the runs with faults.
  let section: JSON5Value

  /// Makes the run of a scenario without faults; its seed should stall no thread.
  init(of scenario: TestScenario, seed: UInt64, in context: CommandContext) throws(CommandFailure) {
    var twice: TestScenario = scenario
    twice.judgeAsOrdinary(by: .object(of: []))
    let (file, log): (ScenarioFile, TestUseLog) = (
      try context.product.scenario(twice.write()), TestUseLog()
    )
    guard !file.scenario.cluster.servers.isEmpty else {
      throw CommandFailure(
        "\(Program.name) test: --faults needs servers to hit\n  add some, as in --with redis\n",
        code: .usage)
    }
    Interrupt.install()
    let outcome: Outcome = try ServerRerun(
      of: seed, in: file.running { $0.testUses = log }, for: context,
      label: "running the tests without faults"
    ).record.outcome
    length = outcome.virtualTime / 2
    let isStrict: Bool = context.arguments.isGiven(.strict)
    section = .object(
      of: Self.aiming(by: log.activities) + Self.repetition(after: outcome)
        + (isStrict ? [("strict", .flag(true))] : []))
  }

  /// The activity is rounded up to a power of two, so that a small edit seldom moves the faults.
  private static func aiming(by activities: [UInt64]) -> [(key: String, value: JSON5Value)] {
    let ofTests: [UInt64] = activities.count > 1 ? Array(activities.dropFirst()) : activities
    let busy: [UInt64] = ofTests.filter { $0 > 0 }
    let mean: UInt64 = busy.reduce(0, +) / UInt64(max(1, busy.count))
    let rounded: UInt64 = sequence(first: 1) { $0 * 2 }.first { $0 >= mean } ?? mean
    return [
      ("count", .integer(activities.count > 1 ? max(1, busy.count) : 0)),
      ("activity", .integer(Int(rounded))),
    ]
  }

  /// Excludes from the pass after the heal what fails in a second pass without any fault.
  private static func repetition(after outcome: Outcome)
    -> [(key: String, value: JSON5Value)]
  {
    let subjects: [FindingSubject] = outcome.findings.compactMap(\.subject)
    let names: [String] = subjects.compactMap(\.test).filter { $0.verdict == .afterHeal }.map(
      \.logName.name)
    let areAllNamed: Bool = subjects.allSatisfy { $0.test != nil && $0.test?.furtherTests == nil }
    guard areAllNamed, outcome.verdict != .unknown else { return [("repeat", .flag(false))] }
    return names.isEmpty ? [] : [("unrepeatable", .list(names.map(JSON5Value.text)))]
  }
}

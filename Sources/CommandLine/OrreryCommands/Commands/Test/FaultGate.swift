import Determinism
import Exploration
import OrreryImport
import OrreryPlatform
import ProtocolKit
import Reporting
import Terminal
import Text

/// The runs without faults that precede those of `--faults`: they choose the services, and must show passing tests.
///
/// So a finding of the campaign always needs a fault.
struct FaultGate {
  private typealias Trial = (scenario: TestScenario, calm: CalmSuite, lineup: Lineup)

  /// Tests may wait long for a service that is left out, so after this much virtual time its lineup is tried last.
  private static let timeWithoutServices: Nanoseconds = .seconds(10)
  /// The most tests that a note names.
  private static let mostNames: Int = 4

  /// The scenario with the services that the tests need, and its run.
  private(set) var scenario: TestScenario
  private(set) var calm: CalmSuite
  private var lineup: Lineup
  private let services: TestServices
  private let context: CommandContext

  /// Tries one lineup after the other until all tests pass, and keeps the one with the most passes.
  init(
    of services: TestServices, in context: CommandContext,
    making make: @escaping (JSON5Value) -> TestScenario
  ) throws(CommandFailure) {
    let run = { (lineup: Lineup, time: Nanoseconds?) throws(CommandFailure) -> Trial in
      let scenario: TestScenario = make(try services.all.scenario(of: lineup))
      var limited: TestScenario = scenario
      if let time { limited.limit(to: time) }
      return (scenario, try CalmSuite(of: limited, in: context), lineup)
    }
    var queue: [(lineup: Lineup, time: Nanoseconds?)] = services.all.lineups.map {
      ($0, $0.leftOut.isEmpty ? nil : Self.timeWithoutServices)
    }
    var best: Trial?
    while !queue.isEmpty, best?.calm.isWhole != true {
      let (next, time): (Lineup, Nanoseconds?) = queue.removeFirst()
      // Tests may skip themselves without a service, but hardly without the variables that were only guessed at.
      if let best, best.calm.firstError == nil, next.isInHost != best.lineup.isInHost { continue }
      let tried: Trial = try run(next, time)
      guard time == nil || tried.calm.hasEnded else {
        let alike: [Lineup] = [next] + queue.map(\.lineup).filter { $0.leftOut == next.leftOut }
        queue = queue.filter { !alike.contains($0.lineup) } + alike.map { ($0, nil) }
        continue
      }
      let known: CalmSuite? = best?.calm
      if tried.calm.passes > known?.passes ?? -1
        || known?.passes == 0 && tried.calm.hasStarted && known?.hasTraffic == false
      {
        best = tried
      }
    }
    guard let best else { preconditionFailure("every lineup is tried without a limit in the end") }
    (self.services, self.context) = (services, context)
    (scenario, calm, lineup) = best
    guard calm.passes > 0, !calm.lacksPassingUse else { throw failure }
    if case let smaller = services.all.trimming(lineup, to: calm.calledRoles), smaller != lineup {
      let tried: Trial = try run(smaller, nil)
      if tried.calm.passes == calm.passes { (scenario, calm, lineup) = tried }
    }
  }

  private var failure: CommandFailure {
    let text: String = ImportCaller(verb: "test", in: context).message(
      "inconclusive, since no test \(calm.passes > 0 ? "that uses a server " : "")passes without faults",
      [calm.firstError ?? "no test has run"] + services.all.reasonsOfUnstarted
        + [
          "to see the output, put --replay \(TestCommand.calmSeed) in place of --faults and the campaign's options"
        ])
    return CommandFailure(text, verdict: CommandVerdict(lacking: .undecided, text))
  }

  /// What each verdict has to say about what was left out.
  var caveats: [Caveat] {
    let names: String = TextLayout.first(Self.mostNames, of: calm.failing).joined(separator: ", ")
    let all: [String?] = [
      calm.failing.isEmpty
        ? nil
        : "left out, since they fail without faults: \(names); the first error is \(calm.firstError ?? "unknown")",
      calm.commitsNothing
        ? "no test commits a write, so no fault can show one that is lost or applied twice" : nil,
    ]
    return (all.compactMap(\.self) + services.all.reasonsOfUnstarted.map { "not started: \($0)" })
      .map {
        Caveat(.unexplored, about: String($0.prefix(Self.mostNames * 4)), $0)
      }
  }

  /// Says what will run, and what that costs.
  func announce(jobs: Int) {
    guard !context.options.isQuiet, context.arguments[.replay] == nil else { return }
    let reason: String =
      calm.failing.isEmpty ? "the tests do not need them" : "no more tests pass with them"
    let lines: [String?] = [
      lineup.isInHost
        ? services.all.hostName.map {
          "note: the tests get the variables and host names of the service \($0)"
        } : nil,
      lineup.leftOut.isEmpty
        ? nil
        : "note: not started, since \(reason): \(lineup.leftOut.joined(separator: ", "))",
      context.arguments[.faults] == TestScenario.aimedPreset ? calm.plan(forJobs: jobs) : nil,
    ]
    for case let line? in lines {
      StandardError.write(
        TextLayout.wrap("\(PrintableText(line))", width: 78).joined(separator: "\n  ") + "\n")
    }
  }
}

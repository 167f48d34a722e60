import Simulation
import Determinism
package import Exploration
import Histories
package import OrreryCapture
import ProtocolKit
package import Reporting

extension Story {
  /// Builds the report on a failing run of real servers, from its events and what its programs sent, wrote and logged.
  ///
  /// This is the module's entry point. It tests the cause by `reruns` as far as `budget` allows, and a run with many
  /// system calls gets fewer of them. Returns nil if nothing is violated.
  package init?(
    ofServers record: RunRecord, capture: RunCapture, budget: RerunBudget, reruns: StoryReruns
  ) {
    guard let finding = record.outcome.finding, record.evidence != nil else { return nil }
    var servers: ServerStory = ServerStory(of: CapturedRun(record, capture: capture))
    guard var scope = StoryScope(of: record, along: servers.drawnEvents) else { return nil }
    let budget: RerunBudget = budget.limited(forCallsPerRun: capture.timedCalls)
    let reruns: StoryReruns = reruns.limited(to: budget)
    let ablation: Ablation? = reruns.ablation(scope.ablationStart)
    servers.nameFaults(
      given: ablation, checkingBy: budget.faultReruns > 0 ? reruns.omittingFaults : nil)
    if let alone = servers.withOnlyDecidingFault(by: reruns),
      let own = StoryScope(of: alone.run.record, along: alone.drawnEvents)
    {
      (servers, scope) = (alone, own)
    }
    // Any stall shifts where the faults strike, so beside a fault it would often seem to be needed.
    let stalls: StallVerdict? =
      budget.isThorough || servers.named.isEmpty
      ? StallVerdict(of: capture.stalls, by: reruns.allowingStalls) : nil

    let teller: StoryTeller = StoryTeller(scope, ablation: ablation, traced: servers.tracedFaults)
    let diagram: Diagram = servers.labelling(teller.diagram)
    servers.scale = diagram.scale
    let captured: [Step] = servers.steps
    let steps: [Step] = captured.isEmpty ? teller.eventSteps : captured
    let cause: Cause? = servers.cause(isAblated: ablation != nil)
    let test: (headline: String, reasons: [String])? =
      servers.testVerdict ?? servers.invariantVerdict
    self.init(
      headline: test?.headline ?? servers.interruption + teller.headline,
      property: finding.property, key: teller.key,
      clients: teller.clients.map { servers.labelling($0.seen, of: $0.operation) },
      happened: stalls?.adding(to: steps) ?? steps,
      why: (test?.reasons ?? teller.reasons) + servers.remarks, needed: teller.needed,
      faults: teller.faultLines, diagram: diagram, is_cut: teller.isCut, roles: teller.roles,
      cycle: teller.cycle, cause: stalls?.adding(to: cause) ?? cause,
      mechanism: teller.outageCycle.map { servers.mechanism + $0 } ?? servers.mechanism)
  }
}

extension ServerStory {
  /// The story of the rerun that has only the deciding fault; nil unless that is enough, and other faults have struck.
  fileprivate func withOnlyDecidingFault(by reruns: StoryReruns) -> ServerStory? {
    guard let check, check.isEnoughAlone == true, let deciding = check.deciding,
      impacts.contains(where: { $0.hasStruck && $0.entry != deciding }),
      let (record, capture) = reruns.recording(
        run.record.plan.entries.indices.filter { $0 != deciding })
    else { return nil }
    var alone: ServerStory = ServerStory(of: CapturedRun(record, capture: capture))
    guard let impact = alone.impacts.first(where: { $0.entry == deciding }) else { return nil }
    (alone.check, alone.isOfRerun) = (check, true)
    alone.named = [Suspect(impact: impact, reason: "reruns blame it", isNeeded: check.isNeeded)]
    alone.faults.name([deciding])
    return alone
  }

  /// The headline and the reasons of the failure report for a failed test; nil if no failed assertion is known.
  fileprivate var testVerdict: (headline: String, reasons: [String])? {
    guard let test = failure.test, let assertion = test.assertion else { return nil }
    let failed: FailedTest? = run.record.outcome.finding?.subject?.test
    let course: String = failed?.course ?? "failed"
    let reason: String =
      switch failed?.verdict {
      case .wrongAnswer: "A fault may give a test an error, but must not give it a wrong answer."
      case .wrongWrite: "A retry must not apply a write twice."
      case .afterHeal:
        "Once the faults have healed and the servers are ready, every test must pass again."
      case nil: "A test must pass under every fault of its scenario."
      }
    return (
      "\(test.name) \(course): \(assertion)" + (test.place.map { " (\($0))" } ?? ""),
      [reason]
    )
  }

  /// The sentence that names the tests which a hang has interrupted, with a space after it; empty if there are none.
  fileprivate var interruption: String {
    run.record.outcome.finding?.subject?.interruption.map { "\($0). " } ?? ""
  }

  /// Returns a row of the report's table of operations, reworded in the workload's terms if it is about locks, jobs or
  /// leaders.
  fileprivate func labelling(_ seen: Story.Observation, of operation: OperationID)
    -> Story.Observation
  {
    guard let call = calls.first(where: { $0.id == operation }),
      ["inc", "submit", "start", "done"].contains(call.function) || run.isServer(call.node)
    else { return seen }
    var labelled: Story.Observation = seen
    labelled.readable_text = call.request
    return labelled
  }
}

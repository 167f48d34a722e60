import Checking
import Determinism
import Histories
import ProtocolKit
import Supervisor

/// Decides what the end of a program means: a violation, a restart, or the result of a test.
struct ExitJudge {
  /// How long after its exit a program starts again, where it may.
  private static let restartDelay: Int64 = 1_000_000_000

  let options: ServerOptions
  let verdicts: Verdicts
  /// Whether the world has yet to begin, so that no fault can be the cause.
  let isBooting: Bool

  func judge(_ end: ProgramFailure, of node: HostedNode, at now: Int64, place: String?) {
    let (kind, detail): (String, String) = end.words(under: options.plan.limits, place: place)
    switch end {
    case .exited, .killed: break
    default: return verdicts.fail(.withinLimits, kind, at: node, detail: detail, cause: end)
    }
    let wasReady: Bool = node.state == .ready
    let again: HostedNode.State = .due(at: now + Self.restartDelay)
    if node.isClient, options.workload == nil { return judge(endOfTest: end, of: node) }
    if isBooting, !node.program.restarts {
      let hint: String = end == .exited(code: 0) ? " (a program must stay in the foreground)" : ""
      verdicts.fail(.starts, "\(kind) before any fault", at: node, detail: detail + hint)
    } else if node.isClient {
      // One that cannot connect may give up before it answers init.
      if wasReady { verdicts.fail(.driverWorks, kind, at: node, detail: detail) }
      node.state = again
    } else if let damage = node.damage {
      node.state = .finished
      verdicts.waiveRecovery(by: damage)
    } else if node.program.restarts || node.diskErrorCount > node.errorsAtStart {
      node.state = again
    } else {
      let quota: String =
        node.host.hasExceededCapacity ? ", after its files had reached disk_mib" : ""
      let isRecovery: Bool = node.lives > 1 && !wasReady
      verdicts.fail(
        isRecovery ? .recovers : .keepsRunning, isRecovery ? "\(kind) at its restart" : kind,
        at: node, detail: detail + quota)
    }
  }

  private func judge(endOfTest end: ProgramFailure, of node: HostedNode) {
    (node.state, node.client.isDone) = (.finished, true)
    verdicts.count(.testPasses)
    guard verdicts.historyWaiver == nil else { return }
    guard end == .exited(code: 0) else {
      return verdicts.fail(.testPasses, "failed its test", at: node, detail: end.description)
    }
    guard let checker = options.checker else { return }
    do {
      guard let bytes = node.host.history else { throw MissingHistory() }
      accept(try checker(HistoryReader.read(bytes)), ofHistoryOf: node.id)
    } catch {
      verdicts.leaveUndecided(
        .history, because: "the history of \(node.id) cannot be judged: \(error)")
    }
  }

  private func accept(_ assessment: Assessment, ofHistoryOf node: NodeID) {
    verdicts.count(.history)
    if case .unknown(let advice) = assessment.outcome {
      verdicts.leaveUndecided(.history, because: advice)
    }
    guard assessment.outcome == .invalid else { return }
    let anomaly: Anomaly? = assessment.anomalies.first
    let text: String = anomaly?.text ?? "no order of its operations is valid"
    verdicts.record(
      ServerRule.history.broken(
        anomaly?.name ?? "the history is invalid", detail: "in the history of \(node), \(text)"))
  }
}

private struct MissingHistory: Error, CustomStringConvertible {
  var description: String { "nothing was written to $ORRERY_HISTORY" }
}

import Determinism
import OrreryDrivers
import ProtocolKit
import Simulation
import Text

/// How the clients end a run.
///
/// Without a final phase they work on after the faults have healed, which shows what those have lost. With
/// one they rest during the quiet phase, and then repeat their final reads until they succeed. Faults can keep
/// a kind of operation from ever succeeding, so in both cases the end waits until each kind has.
extension ServerMachine {
  /// Called from the end of the quiet phase on, until all clients are done and all servers ready.
  func approachEnd(with effects: inout Effects<Frame>) {
    effects.setTimer(Timer.end, after: Self.pollInterval)
    guard progress.hasHealed, let workload = options.workload else { return }
    let sinceEnd: Nanoseconds = effects.now - options.end - progress.postponement
    if workload.workload.hasFinalPhase, node.client.finalStart == nil,
      worksOn(at: effects.now) || sinceEnd < .zero
    {
      return
    }
    if node.client.open == nil, node.client.finalStart == nil, workload.workload.hasFinalPhase {
      node.client.finalStart = effects.now
      planFinal(with: &effects)
    } else if !workload.workload.hasFinalPhase, hasEvidence || workload.interval == nil {
      node.client.isDone = node.client.open == nil
    }
    guard sinceEnd >= options.patience else {
      return endIfFinished(with: &effects)
    }
    let limit: String =
      "\(DurationText.format(options.patience)) after the quiet phase (ready_within)"
    if let late = lateServer {
      verdicts.fail(
        .recovers, "was not ready again", at: late, detail: "\(late.lack) until \(limit)")
    } else if !progress.hasServed, verdicts.waiver == nil, workload.interval != nil {
      let last: String = node.client.lastError.map { ", and last saw \($0)" } ?? ""
      let detail: String = "had no operation succeed from the heal until \(limit)\(last)"
      verdicts.fail(.servesAgain, "was never served again", at: node, detail: detail)
    } else {
      if workload.workload.hasFinalPhase, let other = unfinishedClient {
        verdicts.leaveUndecided(
          .servesAgain, because: "the final read of \(other.id) never succeeded")
      }
      end(with: &effects)
    }
  }

  /// Whether `serves-again` and the checkers can pass; until then a run that ended would be undecided.
  private var hasEvidence: Bool { progress.hasServed && progress.hasEnoughSuccesses }

  /// Whether the rest before the final reads must wait for a kind of operation that has never succeeded.
  func worksOn(at now: LocalTime) -> Bool {
    !progress.hasEnoughSuccesses && sinceHeal(now) < options.patience
  }

  func sinceHeal(_ now: LocalTime) -> Nanoseconds {
    now - LocalTime(nanoseconds: options.chaos.count)
  }

  private var unfinishedClient: HostedNode? {
    cluster.nodes.first { $0.isClient && !$0.isGone && !$0.client.isDone }
  }

  private var lateServer: HostedNode? {
    cluster.nodes.first {
      !$0.isClient && !$0.isGone && $0.state != .ready && $0.damage == nil && verdicts.waiver == nil
    }
  }

  private func endIfFinished(with effects: inout Effects<Frame>) {
    if unfinishedClient == nil, lateServer == nil { end(with: &effects) }
  }

  /// The run ends with its last test program, whether or not the servers have had time to recover.
  func endTests(with effects: inout Effects<Frame>) {
    guard unfinishedClient == nil else { return }
    if let late = lateServer, sinceHeal(effects.now) >= options.patience {
      let limit: String = DurationText.format(options.patience)
      let detail: String = "\(late.lack) until \(limit) after the heal (ready_within)"
      verdicts.fail(.recovers, "was not ready again", at: late, detail: detail)
    }
    // The recovery of others says nothing about one that has not had its time.
    if lateServer != nil { verdicts.withdrawEvidence(of: .recovers) }
    end(with: &effects)
  }

  private func end(with effects: inout Effects<Frame>) {
    guard verdicts.failure == nil else { return }
    if progress.hasServed { verdicts.count(.servesAgain) }
    // Without a drain, what is still in the queue would count as lost.
    if options.workload?.workload == .queue, progress.workload?.finalRequest(of: 0, after: 1) != nil
    {
      verdicts.waiveHistory(by: "a queue that was never drained")
      verdicts.leaveUndecided(.servesAgain, because: "no drain succeeded")
    }
    progress.end()
    effects.endRun()
  }
}

import Determinism
import OrreryRunners
import ProtocolKit
import Supervisor
import Text

/// Leads a test program of ordinary tests through its passes: one under faults, and perhaps one after the heal.
final class OrdinarySuite {
  let episodes: TestEpisodes
  var judge: OrdinaryJudge
  private let node: HostedNode
  private unowned let cluster: Cluster
  /// When the first pass ended; nil before that, and once the second pass is due.
  private var waitingSince: LocalTime?
  /// How many episodes had begun when the limit on one test was last set.
  private var timedEpisodes: Int = 0

  init(following episodes: TestEpisodes, on node: HostedNode, in cluster: Cluster) {
    (self.episodes, self.node, self.cluster) = (episodes, node, cluster)
    judge = OrdinaryJudge(of: episodes)
  }

  var isBetweenPasses: Bool { waitingSince != nil }

  /// Ends the present pass; returns whether another follows.
  func endPass(at time: LocalTime) -> Bool {
    if let doubt = judge.doubt { cluster.verdicts.leaveUndecided(.testPasses, because: doubt) }
    guard !episodes.isOver else {
      cluster.context.testUses?.skipped = judge.skipped
      return false
    }
    if episodes.options.count == 0, let words = TestTraffic(of: nil, in: episodes).repeatedWrite {
      cluster.verdicts.fail(
        .testPasses, "had a write applied twice", at: node, detail: "ended, and \(words)")
    }
    cluster.context.testUses.map(episodes.report)
    episodes.beginSecondPass()
    guard episodes.options.repeats, isWorthRepeating, cluster.verdicts.failure == nil else {
      return false
    }
    (waitingSince, cluster.heal.isRequested) = (time, true)
    return true
  }

  /// Without a fault a second pass shows only whether the suite can run twice, which the run that measures it asks.
  private var isWorthRepeating: Bool {
    episodes.options.activity == nil || episodes.episodes.last?.followsFault == true
  }

  /// A test has no deadline before the heal, so the faults end if one takes as long as the quiet phase.
  func timerFired(_ timer: NodeTimer) { if timer == .timeout { cluster.heal.isRequested = true } }

  /// Acts after each step; returns true if the program goes on, or is due again.
  func act(with effects: inout Effects<Frame>) -> Bool {
    if !episodes.isOver,
      exchange(&timedEpisodes, with: episodes.episodes.count) != episodes.episodes.count
    {
      effects.setTimer(NodeTimer.timeout, after: cluster.options.end - cluster.options.heal)
    }
    let wasHeld: Bool = node.pause.isHeld
    if episodes.keepsHolding(node) || isBetweenPasses && !beginSecondPass(at: effects.now) {
      effects.setTimer(NodeTimer.operation, after: TestEpisodes.pollInterval)
      return false
    }
    return wasHeld || node.state == .due(at: 0)
  }

  /// Makes the program due if the servers are ready; a server that has had its time and is not ready is a finding.
  private func beginSecondPass(at now: LocalTime) -> Bool {
    guard let since = waitingSince, cluster.heal.isInEffect else { return false }
    if !cluster.areServersReady || now < cluster.aftermath.end {
      guard now - max(since, cluster.endOfStops, cluster.aftermath.end) >= cluster.options.patience
      else {
        return false
      }
      cluster.judgeLateServer(
        until: "\(DurationText.format(cluster.options.patience)) after the heal (ready_within)")
    }
    (waitingSince, node.state) = (nil, .due(at: 0))
    return true
  }
}

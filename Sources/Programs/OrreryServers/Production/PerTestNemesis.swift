import Determinism
import OrreryCapture
import OrrerySuites
import OrreryTCP
import ProtocolKit
import Simulation

/// The nemesis of the preset `production` for ordinary tests after their `FaultRounds`: it draws one fault for a test.
///
/// Its choices depend on the seed and the test's name, and not on the tests before it. So the hundredth test meets as
/// many faults as the first, and a rerun can leave out the faults of other tests. Only the thread of its run calls it.
final class PerTestNemesis: FaultPlacer, @unchecked Sendable {
  /// The kinds whose effect fits into one test; those of clocks and disks would reach far beyond it.
  private static let kinds: [FaultKind] = [
    .httpError, .httpDelay, .httpTruncation, .lostReply, .connectionReset, .connectionDrop,
    .crash, .powerLoss, .gracefulStop, .processKill, .processPause, .cut,
  ]
  /// One run in so many has the silent kinds, and one in so many has restarts; the latter cure what is stuck.
  private static let (silenceOdds, restartOdds): (UInt64, UInt64) = (4, 2)
  /// The position of a fault is drawn from a multiple of the mean activity, so that long tests are hit near their ends.
  private static let horizons: [UInt64] = [1, 1, 1, 1, 2, 2, 4, 16]
  /// About so many tests of a run get a fault, since a run tells only a hundred failures apart.
  private static let mostFaults: UInt64 = 96
  /// Restarts are costly, so they have their usual share only in so many tests of a run.
  private static let mostRestartingTests: UInt64 = 16
  /// The tests are held for as long as a fault lasts; an outage must still outlast a few retries.
  static let longest: (waiting: Nanoseconds, outage: Nanoseconds) = (
    .milliseconds(250), .seconds(8)
  )
  /// The length of a pause after which a worker is a zombie: another has taken over its work, and it does not know.
  ///
  /// It outlasts Kafka's session of 45 s with the rebalance that follows, and the leases of 30 s that are usual
  /// elsewhere.
  static let takeover: Nanoseconds = .seconds(60)
  /// A replicated worker is paused so many times more often than the preset's rates say, since no other fault that fits
  /// into a test makes a zombie.
  private static let takeoverFactor: UInt64 = 4
  /// A fault of the test's own HTTP request is so many times rarer, since it mostly shows only that tests do not retry.
  private static let ownRequestOdds: UInt64 = 4

  /// A request that changes data loses its reply so many times more often than the preset's rates say, since that is
  /// what makes a retry unsafe.
  private static let lostChangeFactor: UInt64 = 3

  private let suite: TestEpisodes
  private let targets: Targets
  private let activity: UInt64
  private let draw: Draw
  /// The number of the episode for which the last choice was made.
  private var episode: Int?
  /// The activity at which its fault is due, and the dice for that fault; nil if it gets none, or has had it.
  private var aim: (activity: UInt64, dice: Dice)?

  /// Returns nil unless the tests are ordinary ones whose activity is known.
  init?(in cluster: Cluster, within scope: PlacerScope) {
    guard let suite = cluster.episodes, let activity = suite.options.activity else { return nil }
    (self.suite, self.activity, draw) = (suite, activity, scope.draw)
    suite.isWatched = true
    targets = Targets(cluster: cluster, activity: suite.monitor, scope: scope)
  }

  private var cluster: Cluster { targets.cluster }
  private var testCount: UInt64 { UInt64(max(1, suite.options.count)) }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let occasions: [TestEpisodes.Occasion] = suite.takeOccasions()
    let begins: Instant = now + Placement.delay
    guard !occasions.isEmpty, !cluster.isOver, begins < targets.scope.healsAt else { return nil }
    if episode != suite.episodes.count { aimAtPresentTest() }
    guard let (due, dice) = aim else { return nil }
    for (point, reached) in occasions where reached > due {
      guard let entry = fault(at: point, from: begins, by: dice),
        targets.scope.admits(entry, beside: plan.happening.map(\.entry), isExempt: false)
      else { continue }
      var placement: Placement = Placement()
      (placement.entries, aim) = ([entry], nil)
      return placement
    }
    return nil
  }

  private func aimAtPresentTest() {
    let name: String = suite.episodes[suite.episodes.count - 1].name
    let dice: Dice = Dice(draw.purpose(Digest(of: Array(name.utf8)).value))
    let isUnannounced: Bool = suite.options.count == 0
    // What precedes the first test, such as a migration, gets no fault.
    let isAllowed: Bool =
      name.isEmpty == isUnannounced && !suite.options.failing.contains(name)
      && cluster.options.machine?.faultedTests?.contains(name) != false
    let horizon: UInt64 = activity * (testCount == 1 ? 1 : dice.pick(from: Self.horizons))
    episode = suite.episodes.count
    aim =
      isAllowed && dice.next().below(testCount) < Self.mostFaults
      ? (dice.next().below(horizon), dice) : nil
  }

  /// Draws a fault for a point, with the chances that the preset's rates give the kinds; nil if none suits the point.
  private func fault(at point: InjectionPoint, from begins: Instant, by dice: Dice) -> FaultPlan
    .Entry?
  {
    let nodes: [HostedNode] = (point.link.map { [$0.caller, $0.server] } ?? [point.node]).map {
      cluster[$0]
    }
    let mayRestart: Bool =
      draw.purpose(1).below(Self.restartOdds) == 0
      && dice.next().below(testCount) < Self.mostRestartingTests
    let choices: [(kind: FaultKind, node: HostedNode)] = Self.kinds
      .filter { mayRestart || !$0.has(.endsProcesses) }
      .flatMap { kind in nodes.filter { !$0.isClient }.map { (kind, $0) } }
    guard
      let index = dice.next().weighted(choices.map { weight(of: $0.kind, at: $0.node, for: point) })
    else {
      return nil
    }
    let (kind, node): (FaultKind, HostedNode) = choices[index]
    var builder: ProductionFaultBuilder = ProductionFaultBuilder(targets: targets, dice: dice)
    builder.request = point.request?.verb
    let longest: Nanoseconds =
      kind.layer.picksConnections ? Self.longest.waiting : Self.longest.outage
    return builder.entries(of: kind, at: node, on: point.link, from: begins).first.map {
      let lasts: Nanoseconds =
        causesTakeover(kind, at: node)
        ? min(Self.takeover, targets.scope.healsAt - begins) : min($0.lasts, longest)
      return FaultPlan.Entry(begins: $0.begins, lasts: lasts, fault: $0.fault)
    }
  }

  private func causesTakeover(_ kind: FaultKind, at node: HostedNode) -> Bool {
    kind == .processPause && targets.isReplicatedWorker(node)
  }

  private func weight(of kind: FaultKind, at node: HostedNode, for point: InjectionPoint) -> UInt64
  {
    guard let every = targets.scope.entry(of: kind)?.rhythm.every, suits(kind, at: node, for: point)
    else {
      return 0
    }
    let isOwnRequest: Bool =
      point.link.map { cluster[$0.caller].isClient && suite.monitor.graph.httpLinks.contains($0) }
      == true
    let perHour: UInt64 = UInt64(Nanoseconds.seconds(3_600).count / max(1, every.count))
    return perHour * (kind == .lostReply && point.isChange ? Self.lostChangeFactor : 1)
      * (causesTakeover(kind, at: node) ? Self.takeoverFactor : 1)
      * targets.weight(of: kind, at: node)
      / (isOwnRequest && kind.layer.picksConnections ? Self.ownRequestOdds : 1)
  }

  private func suits(_ kind: FaultKind, at node: HostedNode, for point: InjectionPoint) -> Bool {
    // After these silent kinds a peer without a timeout waits for ever, which ends the run.
    if kind.has(.losesPower) || kind == .connectionDrop {
      // Ordinary tests have no timeouts of their own.
      let isCalledByTests: Bool = suite.monitor.graph.links.contains {
        $0.server == node.id && cluster[$0.caller].isClient
          && (kind.has(.losesPower) || $0 == point.link)
      }
      guard draw.purpose(2).below(Self.silenceOdds) == 0, !isCalledByTests else { return false }
    }
    guard kind.layer.picksConnections else { return true }
    guard let link = point.link, link.server == node.id else { return false }
    if kind.layer == .http {
      return point.request != nil && targets.httpCallers(of: node).contains(link.caller)
    }
    return point.request != nil || kind != .lostReply
  }
}

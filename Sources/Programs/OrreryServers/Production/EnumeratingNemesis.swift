import Determinism
import OrreryCapture
import OrrerySuites
import ProtocolKit
import Simulation

/// The nemesis of one of the `FaultRounds`: it hits one known request of each test, just as that is sent.
///
/// Only the thread of its run calls it.
final class EnumeratingNemesis: FaultPlacer, @unchecked Sendable {
  /// How long a crashed service stays down.
  private static let downtime: Nanoseconds = .seconds(1)

  /// How long a paused server is silent; that outlasts a timeout of 30 s, and shorter ones with their retries.
  private static let silence: Nanoseconds = .seconds(35)
  /// The most retries of a request that are reset too; a client that never gives up gets through after those.
  private static let mostRetries: Int = 12

  private let suite: TestEpisodes
  private let rounds: FaultRounds
  private let targets: Targets
  /// Those that have not been placed, by the names of their tests.
  private var aims: SortedMap<String, FaultRounds.Aim>
  /// The request that was last reset; its retries fail too, or a client library would hide the error from its caller.
  private var refused: (exchange: Exchange, retries: Int)?
  /// How many exchanges it has looked at.
  private var seen: Int = 0

  /// Returns nil unless the tests are ordinary ones, and the run's seed makes a round.
  init?(in cluster: Cluster, within scope: PlacerScope) {
    guard let suite = cluster.episodes, let aims = suite.options.rounds.aims(of: cluster.seed)
    else { return nil }
    (self.suite, rounds, self.aims) = (suite, suite.options.rounds, aims)
    targets = Targets(cluster: cluster, activity: suite.monitor, scope: scope)
  }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let (exchanges, cluster): ([Exchange], Cluster) = (suite.traffic.exchanges, targets.cluster)
    let new: Range<Int> = exchange(&seen, with: exchanges.count)..<exchanges.count
    guard !new.isEmpty, !cluster.isOver, suite.acceptsFault, let name = suite.episodes.last?.name
    else { return nil }
    if let retry = retry(among: exchanges[new], in: name) {
      return entry(of: .reset, for: retry, from: now + Placement.delay).flatMap {
        placement(of: $0, in: plan)
      }
    }
    guard let aim = aims[name],
      cluster.options.machine?.faultedTests?.contains(name) != false,
      let index = new.first(where: { exchanges[$0].end == nil && isCue(exchanges[$0], of: aim) }),
      let entry = entry(of: aim.fault, for: exchanges[index], from: now + Placement.delay),
      let placement = placement(of: entry, in: plan)
    else { return nil }
    aims[name] = nil
    if let trial = rounds.trial(of: aim) {
      suite.trials.append((trial, aim.fault == .crash ? nil : index))
    }
    refused = aim.fault == .reset ? (exchanges[index], 0) : nil
    return placement
  }

  /// A worker is paused as its transaction begins, since the locks of a later write would hold its successor up.
  private func isCue(_ exchange: Exchange, of aim: FaultRounds.Aim) -> Bool {
    let request: RequestSurvey.Request = rounds.survey.requests[aim.request]
    let isInTransaction: Bool = !request.faults.contains(.lostReply)
    return exchange.site == request.site
      || aim.fault == .takeover && isInTransaction && exchange.request?.meaning.bound == .begins
        && suite.isOfReplicatedWorker(exchange.link)
  }

  private func placement(of entry: FaultPlan.Entry, in plan: FaultPlan) -> Placement? {
    var placement: Placement = Placement()
    placement.entries = [entry]
    return targets.scope.admits(entry, beside: plan.happening.map(\.entry), isExempt: false)
      ? placement : nil
  }

  /// Finds a repetition of the refused request, until its caller goes on with the test's other work.
  private func retry(among new: ArraySlice<Exchange>, in test: String) -> Exchange? {
    guard let (first, retries) = refused, let usual = suite.course(of: test).map(suite.shapes),
      let next = new.first(where: { $0.link == first.link && $0.isWork && usual.contains($0.shape) }
      )
    else { return nil }
    let isRetry: Bool =
      next.sent.place == first.sent.place && next.request?.text == first.request?.text
    refused = isRetry && retries + 1 < Self.mostRetries ? (first, retries + 1) : nil
    return isRetry && next.end == nil ? next : nil
  }

  private func entry(of fault: RequestSurvey.Fault, for exchange: Exchange, from begins: Instant)
    -> FaultPlan.Entry?
  {
    let link: CallGraph.Link = exchange.link
    let (kind, victim, length): (FaultKind, NodeID, Nanoseconds) =
      switch fault {
      case .lostReply: (.lostReply, link.server, PerTestNemesis.longest.waiting)
      case .reset: (.connectionReset, link.server, PerTestNemesis.longest.waiting)
      case .crash: (.crash, link.caller, Self.downtime)
      case .takeover: (.processPause, link.caller, PerTestNemesis.takeover)
      case .timeout: (.processPause, link.server, Self.silence)
      }
    let builder: ProductionFaultBuilder = ProductionFaultBuilder(
      targets: targets, dice: Dice(targets.scope.draw.purpose(UInt64(exchange.site))))
    guard targets.allows(kind, at: targets.cluster[victim]),
      let drawn = builder.entries(of: kind, at: targets.cluster[victim], on: link, from: begins)
        .first
    else { return nil }
    let lasts: Nanoseconds = min(length, targets.scope.healsAt - begins)
    guard kind.layer.picksConnections else {
      return FaultPlan.Entry(begins: begins, lasts: lasts, fault: drawn.fault)
    }
    // The caller's port singles out the connection.
    let keys: [(name: String, value: ParameterValue)] =
      drawn.scripted.filter { $0.name != "port" } + [("port", .integer(Int64(exchange.port)))]
    return FaultPlan.Entry(
      begins: begins, lasts: lasts, fault: targets.scope.fault(kind, with: keys))
  }
}

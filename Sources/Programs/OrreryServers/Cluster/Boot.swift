import Determinism
import OrreryCapture
import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor
import Text

/// The start of the cluster, which happens before the world's time zero, in an event loop without faults.
///
/// So faults and clients begin when all nodes are ready, and the times in a script, a story or a capsule do
/// not depend on how long that takes.
struct Boot {
  private enum Occurrence {
    case wake
    case arrival(Segment)
    case synced(Int)
  }

  private static let latency: Int64 = 200_000
  private static let syncLatency: Int64 = 500_000
  /// The least time between the launches of two containers.
  private static let launchTime: UInt64 = 250_000_000

  private let runner: NodeRunner
  private var agenda: [(time: Int64, node: HostedNode, what: Occurrence)] = []
  private var now: Int64 = 0

  init(by runner: NodeRunner) {
    self.runner = runner
  }

  private var cluster: Cluster { runner.cluster }
  private var verdicts: Verdicts { cluster.verdicts }
  private var options: ServerOptions { cluster.options }

  /// Installs the nodes, and runs until all servers and clients are ready or one has failed.
  ///
  /// Drivers start once the servers have settled, so that their connections do not idle meanwhile.
  mutating func run() {
    for node in cluster.nodes where verdicts.failure == nil {
      Installer(cluster: cluster).installFiles(of: node)
    }
    if options.settling > .zero {
      start(Array(cluster.servers), by: options.patience.count)
      let end: Int64 = now + options.settling.count
      while verdicts.failure == nil {
        guard advance(until: end) else {
          now = end
          break
        }
      }
    }
    start(cluster.nodes, by: (options.patience + options.settling).count)
    for (_, node, what) in agenda { happen(what, to: node) }
    for node in cluster.nodes where node.state == .stopped { node.state = .due(at: 0) }
    cluster.endBoot(after: now)
  }

  /// Starts only the servers; returns how long they take, unless one fails.
  mutating func runServers() -> Int64? {
    for node in cluster.servers where verdicts.failure == nil {
      Installer(cluster: cluster).installFiles(of: node)
    }
    start(Array(cluster.servers), by: options.patience.count)
    return verdicts.failure == nil ? now : nil
  }

  private mutating func start(_ nodes: [HostedNode], by deadline: Int64) {
    while verdicts.failure == nil, let late = nodes.first(where: isAwaited) {
      planStarts(of: nodes)
      if advance(until: deadline) { continue }
      let limit: String = DurationText.format(options.patience)
      verdicts.fail(
        .starts, "was not ready", at: late, detail: "\(late.lack) within \(limit) (ready_within)",
        hints: StartDiagnosis(node: late, cluster: cluster).obstacles(at: deadline))
    }
  }

  /// Runs the next event; false if there is none up to that time.
  private mutating func advance(until end: Int64) -> Bool {
    let next: Int? = agenda.indices.min { agenda[$0].time < agenda[$1].time }
    guard let next, agenda[next].time <= end else { return false }
    let (time, node, what) = agenda.remove(at: next)
    now = time
    cluster.log.recording?.details?.timeOfBoot = now
    happen(what, to: node)
    agenda.removeAll { if case .wake = $0.what { $0.node === node } else { false } }
    run(node)
    return true
  }

  private mutating func planStarts(of nodes: [HostedNode]) {
    for node in nodes where node.state == .stopped && isAwaited(node) && mayStart(node) {
      node.earlyStart = earlyStart(of: node)
      node.state = .due(at: 0)
      agenda.append((now, node, .wake))
    }
  }

  private func isAwaited(_ node: HostedNode) -> Bool {
    node.isClient ? node.client?.lack != nil : !node.isUp && !node.isSpare
  }

  private func mayStart(_ node: HostedNode) -> Bool {
    let earlier: [NodeID] =
      node.isClient
      ? options.cluster.servers : node.program.after.flatMap(options.cluster.nodes(of:))
    return earlier.allSatisfy { !isAwaited(cluster[$0]) }
      && node.program.afterStart.flatMap(options.cluster.nodes(of:)).allSatisfy { id in
        !isAwaited(cluster[id]) || endOfHeadStart(of: cluster[id]).map { now >= $0 } == true
      }
  }

  /// When the roles that have a node in their `after_start` start, even if it is not ready.
  ///
  /// Compose waits only for the launch of its container. Computing takes almost no virtual time, so some boots
  /// wait much longer, as for a dependent that is slow to load.
  private func endOfHeadStart(of node: HostedNode) -> Int64? {
    guard let start = node.firstStart else { return nil }
    guard cluster.randomness.draw(.nodeChoice, 3 << 32).below(4) < 3 else {
      return start + Readiness.settling
    }
    let draw: Draw = cluster.randomness.draw(.nodeChoice, 3 << 32 | UInt64(node.id.index), 1)
    let least: UInt64 = Self.launchTime << draw.below(3)
    return start + Int64(least + draw.purpose(1).below(least))
  }

  private func earlyStart(of node: HostedNode) -> String? {
    let late: String? = node.program.afterStart.first { role in
      options.cluster.nodes(of: role).contains { isAwaited(cluster[$0]) }
    }
    return late.map {
      "in this seed it started before \($0) was ready, which after_start and a plain depends_on allow; "
        + "if it needs \($0), let it retry, or use after (in Compose, condition: service_healthy)"
    }
  }

  private func happen(_ what: Occurrence, to node: HostedNode) {
    switch what {
    case .wake: break
    case .arrival(let segment): node.host.receive(segment, at: now)
    case .synced(let number): node.host.finishSyncs(through: number)
    }
  }

  private mutating func run(_ node: HostedNode) {
    let activity: NodeRunner.Activity = runner.run(node, at: now, wallClock: now + node.wallOffset)
    cluster.episodes?.see(ofBoot: activity.step.segments, of: node)
    for segment in activity.step.segments {
      cluster.log.add(segmentOfBoot: segment, at: now)
      agenda.append((now + Self.latency, cluster[segment.recipient], .arrival(segment)))
    }
    for id in cluster.takeAlerts() { agenda.append((now, cluster[id], .wake)) }
    if let number = activity.step.sync {
      agenda.append((now + Self.syncLatency, node, .synced(number)))
    }
    let isWatched: Bool = !node.isUp && options.programs.contains { !$0.afterStart.isEmpty }
    if isWatched, let end = endOfHeadStart(of: node), end > now {
      agenda.append((end, node, .wake))
    }
    if let wake = activity.wake { agenda.append((wake, node, .wake)) }
  }
}

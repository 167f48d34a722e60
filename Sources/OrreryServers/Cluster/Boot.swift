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
  mutating func run() {
    for node in cluster.nodes where verdicts.failure == nil {
      Installer(cluster: cluster).installFiles(of: node)
    }
    while verdicts.failure == nil, let late = cluster.nodes.first(where: isAwaited) {
      planStarts()
      let next: Int? = agenda.indices.min { agenda[$0].time < agenda[$1].time }
      guard let next, agenda[next].time <= options.patience.count else {
        let limit: String = DurationText.format(options.patience)
        verdicts.fail(
          .starts, "was not ready", at: late, detail: "\(late.lack) within \(limit) (ready_within)",
          hints: StartDiagnosis(node: late, cluster: cluster).obstacles(at: options.patience.count))
        break
      }
      let (time, node, what) = agenda.remove(at: next)
      now = time
      cluster.log.recording?.details?.timeOfBoot = now
      happen(what, to: node)
      agenda.removeAll { if case .wake = $0.what { $0.node === node } else { false } }
      run(node)
    }
    for (_, node, what) in agenda { happen(what, to: node) }
    for node in cluster.nodes where node.state == .stopped { node.state = .due(at: 0) }
    cluster.endBoot(after: now)
  }

  private mutating func planStarts() {
    for node in cluster.nodes where node.state == .stopped && isAwaited(node) && mayStart(node) {
      node.state = .due(at: 0)
      agenda.append((now, node, .wake))
    }
  }

  private func isAwaited(_ node: HostedNode) -> Bool {
    node.isClient ? node.client?.lack != nil : !node.isUp
  }

  private func mayStart(_ node: HostedNode) -> Bool {
    let earlier: [NodeID] =
      node.isClient
      ? options.cluster.servers : node.program.after.flatMap(options.cluster.nodes(of:))
    return earlier.allSatisfy { cluster[$0].isUp }
      && node.program.afterStart.flatMap(options.cluster.nodes(of:)).allSatisfy { id in
        // Starts take no virtual time, so without a head start a dependent would lose races that it wins in Docker.
        cluster[id].isUp || cluster[id].firstStart.map { now >= $0 + Readiness.settling } == true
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
    for segment in activity.step.segments {
      cluster.log.add(segmentOfBoot: segment, at: now)
      agenda.append((now + Self.latency, cluster[segment.recipient], .arrival(segment)))
    }
    if let number = activity.step.sync {
      agenda.append((now + Self.syncLatency, node, .synced(number)))
    }
    let isWatched: Bool = !node.isUp && options.programs.contains { !$0.afterStart.isEmpty }
    if isWatched, let end = node.firstStart.map({ $0 + Readiness.settling }), end > now {
      agenda.append((end, node, .wake))
    }
    if let wake = activity.wake { agenda.append((wake, node, .wake)) }
  }
}

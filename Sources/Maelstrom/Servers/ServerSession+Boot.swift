import Determinism
import ProtocolKit
import Simulation
import Supervisor
import Text

/// The start of the cluster, which happens before the world's time zero.
///
/// So faults and clients begin when all nodes are ready, and the times in a script, a story or a capsule do
/// not depend on how long that takes.
extension ServerSession {
  private enum Occurrence {
    case wake
    case arrival(Segment)
    case synced(Int)
  }

  private static let latency: Int64 = 200_000
  private static let syncLatency: Int64 = 500_000
  private static let startSpread: UInt64 = 50_000_000

  /// Starts the cluster, unless that has happened.
  func boot() {
    guard lead == nil else { return }
    pin = ProcessorPin()
    for node in nodes where failure == nil { installFiles(of: node) }
    var agenda: [(time: Int64, node: HostedNode, what: Occurrence)] = []
    var now: Int64 = 0
    while failure == nil, let late = nodes.first(where: isAwaited) {
      for node in nodes where node.state == .stopped && isAwaited(node) && mayBoot(node) {
        let draw: Draw = randomness.draw(.nodeChoice, 1 << 32 | UInt64(node.id.index))
        node.state = .due(at: 0)
        agenda.append((now + Int64(draw.below(Self.startSpread)), node, .wake))
      }
      let next: Int? = agenda.indices.min { agenda[$0].time < agenda[$1].time }
      guard let next, agenda[next].time <= options.patience.count else {
        let limit: String = DurationText.format(options.patience)
        fail(
          .starts, "was not ready", at: late, detail: "\(late.lack) within \(limit) (ready_within)")
        break
      }
      let (time, node, what) = agenda.remove(at: next)
      now = time
      happen(what, to: node, at: now)
      agenda.removeAll { if case .wake = $0.what { $0.node === node } else { false } }
      agenda += sequels(of: node, at: now)
    }
    for (_, node, what) in agenda { happen(what, to: node, at: now) }
    for node in nodes where node.state == .stopped { node.state = .due(at: 0) }
    lead = now
    recording?.lead = now
  }

  /// A test program starts with the world.
  private func isAwaited(_ node: HostedNode) -> Bool {
    node.state != .ready && (!node.isClient || workload != nil)
  }

  private func mayBoot(_ node: HostedNode) -> Bool {
    let earlier: [NodeID] =
      node.isClient
      ? options.cluster.servers : node.program.after.map(options.cluster.nodes(of:)) ?? []
    return earlier.allSatisfy { nodes[$0.denseIndex].state == .ready }
  }

  private func happen(_ what: Occurrence, to node: HostedNode, at now: Int64) {
    switch what {
    case .wake: break
    case .arrival(let segment): node.host.receive(segment, at: now)
    case .synced(let number): node.host.finishSyncs(through: number)
    }
  }

  private func sequels(of node: HostedNode, at now: Int64) -> [(Int64, HostedNode, Occurrence)] {
    let activity: Activity = run(node, at: now, wallClock: now + node.wallOffset)
    let step: HostStep = activity.step
    var sequels: [(Int64, HostedNode, Occurrence)] = step.segments.map { segment in
      digest.absorb(UInt64(now), Digest(of: segment.payload).value)
      return (now + Self.latency, nodes[segment.recipient.denseIndex], .arrival(segment))
    }
    if let number = step.sync { sequels.append((now + Self.syncLatency, node, .synced(number))) }
    if let wake = activity.wake { sequels.append((wake, node, .wake)) }
    return sequels
  }

  /// Gives a node the files of its role, and what its setup command makes of them.
  func installFiles(of node: HostedNode) {
    let plan: HostPlan = options.plan
    guard node.host.install(plan.copies(of: node.program.files)) else {
      let missing: String = Sentence.list(node.program.files.filter { !plan.hasFile("./" + $0) })
      let what: String = missing.isEmpty ? "its files" : missing
      return fail(
        .starts, "lacks a file", at: node, detail: "cannot read \(what) in \(plan.folder)")
    }
    guard let setup = node.program.setup else { return }
    let command: ServerCommand = node.program.expand(setup, with: options.variables(of: node.id))
    let prepared: SetupResult = SetupResult.cached(
      SetupResult.Recipe(
        plan: plan, node: node.id.denseIndex, user: node.program.user, files: node.program.files,
        command: command))
    for call in prepared.refusedCalls { remarks.noteRefusal(of: call, to: node.id) }
    if let complaint = prepared.complaint {
      for line in prepared.lastLines { node.log.add(line) }
      fail(
        .starts, "failed its setup", at: node, detail: "ran its setup, which \(complaint)",
        cause: prepared.end)
    } else if prepared.host.map({ node.host.install([($0.directory, "")]) }) != true {
      fail(.starts, "lacks a file", at: node, detail: "cannot copy the result of its setup")
    }
  }
}

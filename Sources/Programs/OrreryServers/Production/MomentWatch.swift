import Determinism
import OrreryTCP
import ProtocolKit
import Supervisor

/// An instant at which a program is in the middle of something: it has sent a request or a reply, logged, or written.
struct Moment {
  let node: NodeID
  /// Nil unless it has sent something.
  let link: CallGraph.Link?
  /// The same whenever a role does the same thing in the same circumstances.
  let kind: UInt64
  let weight: UInt64
}

/// Watches the programs of a run for the preset `production`, and changes nothing.
final class MomentWatch {
  private static let mostFlows: Int = 4_096
  private static let linesPerStep: Int = 2

  private(set) var graph: CallGraph = CallGraph()
  /// The nodes that have written to their disks, and those that have synced.
  private(set) var writers: [NodeID] = []
  private(set) var syncers: [NodeID] = []
  private let nodeCount: Int
  private var moments: [Moment] = []
  /// The last request of each connection, by the caller's node and port.
  private var flows: SortedMap<Int, (request: RequestOutline, isAnswered: Bool)> = SortedMap()

  init(nodeCount: Int) {
    self.nodeCount = nodeCount
  }

  func takeMoments() -> [Moment] {
    defer { moments = [] }
    return moments
  }

  func see(_ activity: NodeRunner.Activity, of node: HostedNode) {
    for segment in activity.step.segments where segment.kind == .syn || !segment.payload.isEmpty {
      guard segment.recipient.denseIndex < nodeCount,
        let link = graph.link(of: segment, from: node.id)
      else { continue }
      see(segment, on: link, from: node)
    }
    for line in activity.lines.suffix(Self.linesPerStep) {
      add([LogShape.of(line)], weighing: 2, at: node, on: nil)
    }
    if activity.step.sync != nil, !syncers.contains(node.id) { syncers.append(node.id) }
    guard let change = activity.step.disk.signature else { return }
    if !writers.contains(node.id) { writers.append(node.id) }
    add([change], weighing: 2, at: node, on: nil)
  }

  /// The request before tells a `COMMIT` from another, and the size of a reply an empty poll from a job.
  private func see(_ segment: Segment, on link: CallGraph.Link, from node: HostedNode) {
    let isRequest: Bool = link.caller == node.id
    let flow: Int =
      link.caller.denseIndex << 16 | Int(isRequest ? segment.source.port : segment.destination.port)
    guard segment.kind != .syn else { return add([], weighing: 2, at: node, on: link) }
    guard isRequest else {
      let request: RequestOutline? = flows[flow]?.request
      flows[flow]?.isAnswered = true
      let size: UInt64 = UInt64(segment.payload.count.leadingZeroBitCount / 3)
      return add([request?.kind ?? 0, size], weighing: request?.weight ?? 4, at: node, on: link)
    }
    let request: RequestOutline = RequestOutline(segment.payload)
    if request.isHTTP { graph.noteHTTP(on: link) }
    // A further segment of a long request has no verb.
    guard flows[flow]?.isAnswered != false || segment.payload.count < 1_024 else { return }
    let before: UInt64 = flows[flow]?.request.kind ?? 0
    if flows.count >= Self.mostFlows { flows = SortedMap() }
    flows[flow] = (request, false)
    add([before, request.kind], weighing: request.weight, at: node, on: link)
  }

  /// A start has many kinds of moment, and a shutdown few.
  private func add(
    _ traits: [UInt64], weighing weight: UInt64, at node: HostedNode, on link: CallGraph.Link?
  ) {
    let phase: UInt64 = node.faults.isStopping ? 8 : node.state.isStarting ? 1 : 4
    var digest: Digest = Digest(resuming: UInt64(link?.port ?? 0))
    for trait in [UInt64(node.role), phase] + traits { digest.absorb(trait) }
    moments.append(Moment(node: node.id, link: link, kind: digest.value, weight: weight * phase))
  }
}

import Determinism
import OrreryCapture
import OrreryTCP
import ProtocolKit
import Supervisor

/// An instant at which a fault can interrupt a program's work: it has just sent a request or a reply, logged a line, or
/// changed a file.
struct InjectionPoint {
  let node: NodeID
  /// The link on which the program has sent something; nil for a log line or a change of a file.
  let link: CallGraph.Link?
  /// A hash that is equal whenever a role does the same thing in the same circumstances.
  let kind: UInt64
  /// How much is at stake at this point, relative to others.
  let weight: UInt64
  /// The request that the program has just sent; nil if it has done something else.
  var request: RequestSummary?

  var isChange: Bool { request?.meaning.effect.isUnsafeToRepeat == true }
}

/// Collects the injection points and the call graph of a run for the preset `production`.
///
/// It changes nothing in the run.
final class ActivityMonitor {
  /// How many connections are remembered before all are forgotten, which bounds memory.
  private static let mostFlows: Int = 4_096
  /// How many of the last log lines of a step become injection points.
  ///
  /// A fault begins only after the step, so earlier lines say little about what it hits.
  private static let linesPerStep: Int = 2
  /// The weight of a log line, a change of a file or a new connection: above a heartbeat's 1, and well below the 8 of a
  /// request that changes data.
  private static let minorWeight: UInt64 = 2
  /// The weight of a reply whose request was not seen, which lies between those of a heartbeat and a change.
  private static let unknownRequestWeight: UInt64 = 4
  /// Replies are of one kind if their sizes are within a factor of about eight.
  ///
  /// Finer classes would make a new kind of each result.
  private static let bitsPerSizeClass: Int = 3
  /// A segment of at least this size that follows an unanswered request is taken to continue that request.
  private static let continuationSize: Int = 1_024
  /// The factor on a point's weight in each phase of its program.
  ///
  /// A start has many kinds of point and would absorb the faults, while a shutdown has few.
  private static let phaseFactors: (starting: UInt64, running: UInt64, stopping: UInt64) = (1, 4, 8)

  private(set) var graph: CallGraph = CallGraph()
  /// The nodes that have written to their disks.
  private(set) var writers: [NodeID] = []
  /// The nodes that have synced a file.
  private(set) var syncers: [NodeID] = []
  private let nodeCount: Int
  private var points: [InjectionPoint] = []
  /// The last request of each connection, keyed by the caller's node and port.
  private var flows: SortedMap<Int, (request: RequestSummary, isAnswered: Bool)> = SortedMap()

  init(nodeCount: Int) {
    self.nodeCount = nodeCount
  }

  /// Returns the injection points since the last call, and forgets them.
  func takePoints() -> [InjectionPoint] {
    defer { points = [] }
    return points
  }

  /// Takes in what a node has done in one step.
  func see(_ activity: NodeRunner.Activity, of node: HostedNode) {
    for segment in activity.step.segments where segment.kind == .syn || !segment.payload.isEmpty {
      guard segment.recipient.denseIndex < nodeCount,
        let link = graph.link(of: segment, from: node.id)
      else { continue }
      see(segment, on: link, from: node)
    }
    for line in activity.lines.suffix(Self.linesPerStep) {
      add([LogShape.of(line)], weighing: Self.minorWeight, at: node, on: nil)
    }
    if activity.step.sync != nil, !syncers.contains(node.id) { syncers.append(node.id) }
    guard let change = activity.step.disk.signature else { return }
    if !writers.contains(node.id) { writers.append(node.id) }
    add([change], weighing: Self.minorWeight, at: node, on: nil)
  }

  /// Adds the injection point for a segment that a node has sent.
  ///
  /// A request's kind includes the previous request, which tells one `COMMIT` from another. A reply's kind includes its
  /// size, which tells an empty poll from a job.
  private func see(_ segment: Segment, on link: CallGraph.Link, from node: HostedNode) {
    let isRequest: Bool = link.caller == node.id
    let flow: Int =
      link.caller.denseIndex << 16 | Int(isRequest ? segment.source.port : segment.destination.port)
    guard segment.kind != .syn else {
      return add([], weighing: Self.minorWeight, at: node, on: link)
    }
    guard isRequest else {
      let request: RequestSummary? = flows[flow]?.request
      flows[flow]?.isAnswered = true
      let size: UInt64 = UInt64(segment.payload.count.leadingZeroBitCount / Self.bitsPerSizeClass)
      return add(
        [request?.kind ?? 0, size], weighing: request?.weight ?? Self.unknownRequestWeight,
        at: node, on: link)
    }
    let request: RequestSummary = LiveRequest(segment.payload).summary
    if request.isHTTP { graph.noteHTTP(on: link) }
    // A further segment of a long request has no verb.
    guard flows[flow]?.isAnswered != false || segment.payload.count < Self.continuationSize else {
      return
    }
    let before: UInt64 = flows[flow]?.request.kind ?? 0
    if flows.count >= Self.mostFlows { flows = SortedMap() }
    flows[flow] = (request, false)
    add([before, request.kind], weighing: request.weight, at: node, on: link)
    points[points.count - 1].request = request
  }

  /// Adds an injection point, whose kind is a hash of the traits, the port, and the node's role and phase.
  private func add(
    _ traits: [UInt64], weighing weight: UInt64, at node: HostedNode, on link: CallGraph.Link?
  ) {
    let (starting, running, stopping): (UInt64, UInt64, UInt64) = Self.phaseFactors
    let phase: UInt64 =
      node.faults.isStopping ? stopping : node.state.isStarting ? starting : running
    var digest: Digest = Digest(resuming: UInt64(link?.port ?? 0))
    for trait in [UInt64(node.role), phase] + traits { digest.absorb(trait) }
    points.append(
      InjectionPoint(node: node.id, link: link, kind: digest.value, weight: weight * phase))
  }
}

extension RequestSummary {
  /// A hash that is the same for requests that differ only in their values.
  fileprivate var kind: UInt64 { Digest(of: Array((family + detail).utf8)).value }

  /// How much is at stake if the request goes wrong: from 1 for a heartbeat to 8 for a change.
  fileprivate var weight: UInt64 {
    switch meaning.effect {
    case .upkeep: 1
    case .reads: 2
    case .subscribes, .unknown, .overwrites: 4
    case .commits, .writesOnce, .mayAccumulate, .takes, .accumulates: 8
    }
  }
}

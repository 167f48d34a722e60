import Determinism
import OrreryCapture
import OrreryTCP
import ProtocolKit
import Simulation

/// Records every exchange between two roles of a run of ordinary tests, from the segments that their nodes send.
///
/// It changes nothing in the run, and needs no capture, so a verdict can rest on it in every run.
final class Traffic {
  /// A connection that a server's side has ended, or on which its client has given up.
  struct Loss {
    let link: CallGraph.Link
    /// The shapes of the work that it has carried.
    let shapes: [UInt32]
    let opened: (time: Instant, place: Exchange.Place)
    let time: Instant
    /// Where its open transaction began, if it had one.
    let transaction: Exchange.Place?
  }

  /// Only the thread of its run uses it.
  private final class Flow: @unchecked Sendable {
    let link: CallGraph.Link
    var reader: ExchangeReader = ExchangeReader()
    /// How far the streams have been read, and what the present step adds to that of the client.
    var (sent, received, unread): (Int, Int, [UInt8]) = (0, 0, [])
    /// The places in `exchanges` of the attempt to connect, and of the requests.
    let attempt: Int
    var requests: [Int] = []
    /// The requests before this one are over.
    var firstOpen: Int = 0
    var shapes: [UInt32] = []
    var previous: (shape: UInt32, place: Exchange.Place)?
    var transaction: (place: Exchange.Place, writes: [Int])?
    var isOver: Bool = false

    init(on link: CallGraph.Link, attempt: Int) {
      (self.link, self.attempt) = (link, attempt)
    }
  }

  /// A client that closes a connection sooner after its request has not waited for a reply.
  private static let shortestTimeout: Nanoseconds = .milliseconds(10)

  private(set) var exchanges: [Exchange] = []
  /// The places of those that have gone wrong, in the order of their ends.
  private(set) var troubles: [Int] = []
  var place: Exchange.Place = Exchange.Place(episode: 0, phase: .body)
  /// Whether a fault keeps a server from working, so that a connection which it closes in good order is lost too.
  var isInOutage: Bool = false
  /// The server that has just answered a request, and whose reply is lost.
  var loserOfReply: NodeID?
  private unowned let cluster: Cluster
  /// By the caller's node and port, and the server's.
  private var flows: SortedMap<UInt64, Flow> = SortedMap()
  private var losses: [Loss] = []
  private var replied: [Int] = []

  init(in cluster: Cluster) { self.cluster = cluster }

  private var now: Instant { cluster.verdicts.now }

  /// Returns the connections that were lost since the last call, and the exchanges that have got a reply.
  func takeNews() -> (losses: [Loss], replied: [Int]) {
    (exchange(&losses, with: []), exchange(&replied, with: []))
  }

  /// Takes in the segments of one step of a node.
  func see(_ segments: [Segment], of node: HostedNode) {
    var writers: [(flow: Flow, port: UInt16)] = []
    for segment in segments
    where segment.kind.hasPorts && segment.recipient.denseIndex < cluster.nodes.count {
      let (own, peer): (UInt64, UInt64) = (
        UInt64(node.id.denseIndex) << 16 | UInt64(segment.source.port),
        UInt64(segment.recipient.denseIndex) << 16 | UInt64(segment.destination.port)
      )
      if segment.kind == .syn { connect(by: segment, from: node, as: own << 32 | peer) }
      if let flow = flows[peer << 32 | own] { receive(segment, on: flow) }
      guard let flow = flows[own << 32 | peer], !flow.isOver else { continue }
      if flow.unread.isEmpty { writers.append((flow, segment.source.port)) }
      flow.unread += Self.news(in: segment, after: &flow.sent)
      guard segment.kind == .fin || segment.kind == .reset else { continue }
      send(on: flow, from: segment.source.port)
      close(flow, isReset: segment.kind == .reset)
    }
    for (flow, port) in writers { send(on: flow, from: port) }
    loserOfReply = nil
  }

  /// Ends those exchanges from some place on for which a test program has waited in vain.
  func giveUp(from first: Int) {
    for index in exchanges.indices.dropFirst(first)
    where cluster[exchanges[index].link.caller].isClient
      && now - exchanges[index].sent.time >= Self.shortestTimeout
    {
      end(index, as: .unanswered)
    }
  }

  /// The bytes of a segment that no earlier one has had.
  private static func news(in segment: Segment, after count: inout Int) -> [UInt8] {
    guard segment.kind == .data || segment.kind == .fin, segment.sequence <= count else {
      return []
    }
    let bytes: [UInt8] = Array(segment.payload.dropFirst(count - segment.sequence))
    count += bytes.count
    return bytes
  }

  private func connect(by segment: Segment, from node: HostedNode, as key: UInt64) {
    let isRepeated: Bool = flows[key].map { exchanges[$0.attempt].end == nil } == true
    guard !isRepeated, cluster[segment.recipient].role != node.role else { return }
    let link: CallGraph.Link = CallGraph.Link(
      caller: node.id, server: segment.recipient, port: segment.destination.port)
    flows[key] = Flow(on: link, attempt: exchanges.count)
    exchanges.append(
      Exchange(link: link, port: segment.source.port, request: nil, sent: (now, place)))
  }

  private func send(on flow: Flow, from port: UInt16) {
    guard case let bytes = exchange(&flow.unread, with: []), !bytes.isEmpty,
      let request = flow.reader.read(requests: bytes, masking: cluster.verdicts.secrets)
    else { return }
    var new: Exchange = Exchange(link: flow.link, port: port, request: request, sent: (now, place))
    let bound: RequestMeaning.Bound? = request.meaning.bound
    if flow.transaction == nil, bound == .begins || flow.reader.beginsImplicitly && new.isWork {
      flow.transaction = (place, [])
    }
    if bound == .commits { new.committed = flow.transaction?.writes ?? [] }
    if bound == .commits || bound == .rollsBack { flow.transaction = nil }
    new.isInTransaction = flow.transaction != nil
    if new.isWrite { flow.transaction?.writes.append(exchanges.count) }
    var digest: Digest = Digest()
    for node in [flow.link.caller, flow.link.server] {
      digest.absorb(cluster.options.cluster.roles[cluster[node].role].name)
    }
    digest.absorb(request.shape)
    new.shape = UInt32(truncatingIfNeeded: digest.value)
    let before: UInt32 = flow.previous.flatMap { $0.place == place ? $0.shape : nil } ?? 0
    digest.absorb(
      UInt64(before) << 2 | (new.isInTransaction ? 2 : 0) | (place.phase == .body ? 1 : 0))
    new.site = UInt32(truncatingIfNeeded: digest.value)
    if new.isWork { flow.previous = (new.shape, place) }
    if new.isWork, !flow.shapes.contains(new.shape) { flow.shapes.append(new.shape) }
    flow.requests.append(exchanges.count)
    exchanges.append(new)
  }

  private func receive(_ segment: Segment, on flow: Flow) {
    if segment.kind == .synAck { end(flow.attempt, as: .answered) }
    if case let bytes = Self.news(in: segment, after: &flow.received), !bytes.isEmpty {
      for (number, error) in flow.reader.read(replies: bytes) {
        // A server may do the work after its client has given up.
        if error == nil { apply(flow.requests[number]) }
        if exchanges[flow.requests[number]].end == nil { replied.append(flow.requests[number]) }
        end(
          flow.requests[number],
          as: error == nil ? .answered : error?.kind == .failure ? .failed : .refused)
      }
    }
    guard segment.kind == .fin || segment.kind == .reset, !flow.isOver else { return }
    let open: [Int] = openExchanges(of: flow)
    // What the client sends after an orderly close meets a reset.
    guard segment.kind == .reset || isInOutage || !open.isEmpty else { return }
    for index in open {
      if loserOfReply == flow.link.server { apply(index) }
      end(index, as: .cutOff)
    }
    if open.isEmpty {
      exchanges.append(
        Exchange(link: flow.link, port: segment.destination.port, request: nil, sent: (now, place)))
      end(exchanges.count - 1, as: .cutOff)
    }
    lose(flow)
  }

  /// A client may shut its side down and go on reading, so a reply can still come to a request that it has just sent.
  private func close(_ flow: Flow, isReset: Bool) {
    let open: [Int] = openExchanges(of: flow)
    guard open.contains(where: { now - exchanges[$0].sent.time >= Self.shortestTimeout }) else {
      flow.isOver = isReset || open.isEmpty
      return open.forEach { if isReset { end($0, as: .dropped) } }
    }
    for index in open { end(index, as: .abandoned) }
    lose(flow)
  }

  private func openExchanges(of flow: Flow) -> [Int] {
    flow.firstOpen += flow.requests[flow.firstOpen...].prefix { exchanges[$0].end != nil }.count
    return ([flow.attempt] + flow.requests[flow.firstOpen...]).filter { exchanges[$0].end == nil }
  }

  private func lose(_ flow: Flow) {
    flow.isOver = true
    losses.append(
      Loss(
        link: flow.link, shapes: flow.shapes, opened: exchanges[flow.attempt].sent, time: now,
        transaction: flow.transaction?.place))
  }

  private func apply(_ index: Int) {
    guard !exchanges[index].isInTransaction else { return }
    exchanges[index].isApplied = true
    for write in exchanges[index].committed where exchanges[write].isAnswered {
      exchanges[write].isApplied = true
    }
  }

  private func end(_ index: Int, as how: Exchange.End) {
    guard exchanges[index].end == nil else { return }
    exchanges[index].end = (how, now, place)
    if exchanges[index].isTrouble { troubles.append(index) }
  }
}

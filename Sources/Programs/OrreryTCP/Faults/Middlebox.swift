#if os(Linux)
import OrreryLinux
import Determinism
package import OrreryCapture

/// What stands between a node and the network: it watches the node's connections, and carries out their faults.
///
/// Without a fault it changes nothing. It is not part of the node, so it outlasts a power loss.
package final class Middlebox {
  /// A fault from its beginning to its end.
  package struct Order {
    package let fault: ConnectionFault
    /// The time of the node's first step with it.
    var since: Int64?
    package var hasStruck: Bool = false
    var hasMetTLS: Bool = false
    fileprivate var strikeCount: Int = 0
    private var drawCount: UInt64 = 0

    package init(fault: ConnectionFault) {
      self.fault = fault
    }

    var draw: Draw { Randomness(seed: fault.pick).draw(.nodeChoice) }

    /// A draw for one message; its time makes a scripted fault differ from seed to seed.
    mutating func nextDraw(at now: Int64) -> Draw {
      drawCount += 1
      return Randomness(seed: fault.pick).draw(.message, UInt64(truncatingIfNeeded: now), drawCount)
    }
  }

  /// A response that is held, what the story calls it, and the index of its fault in the plan.
  typealias Delay = (connection: Connection, words: String, entry: Int)

  /// A story tells only so many strikes of one fault.
  private static let mostTold: Int = 5

  /// The names of all nodes.
  let names: [String]
  package var orders: [Order] = []
  var severances: [Severance] = []
  /// The connections of which nothing passes any more.
  var forgotten: [Flow] = []
  var census: RequestCensus = RequestCensus()
  /// Of HTTP requests as they arrive, before any effect or reply.
  var httpCensus: RequestCensus = RequestCensus()
  var delays: [Delay] = []
  var heldRequests: [HeldRequest] = []
  package var endsDelays: Bool = false
  /// In the order of their times.
  var lateDatagrams: [(time: Int64, datagram: Segment)] = []
  /// When the node last wrote to its disk, waited for a sync, and talked to a server on another node.
  var lastUse: (write: Int64, sync: Int64, call: Int64) = (.min, .min, .min)
  private var wasSyncing: Bool = false
  /// The bytes per second of the link to each node; empty if all links have always been unlimited.
  package var rates: [Int64?] = []
  package var strikes: [NetworkStrike] = []

  let secrets: Secrets

  package init(names: [String], secrets: Secrets = Secrets()) {
    self.names = names
    self.secrets = secrets
  }

  package var deadline: Int64 {
    let held: Int64 = heldRequests.reduce(lateDatagrams.first?.time ?? .max) {
      min($0, $1.deadline)
    }
    return severances.reduce(held) { min($0, $1.deadline) }
  }

  /// Whether it holds a response or a request, which the heal releases.
  package var holdsResponse: Bool { !delays.isEmpty || !heldRequests.isEmpty }

  /// What it has held for the node is lost with the power.
  package func losePower() {
    for held in heldRequests { abandon(held, at: held.deadline) }
    heldRequests = []
    delays = []
    lateDatagrams = []
  }

  func noteStrike(of place: Int, text: String) {
    orders[place].hasStruck = true
    orders[place].strikeCount += 1
    let count: Int = orders[place].strikeCount
    let ending: String = count == Self.mostTold ? " (further hits are not shown)" : ""
    strikes.append(
      NetworkStrike(
        kind: .connection(orders[place].fault.kind), entry: orders[place].fault.entry,
        text: count > Self.mostTold ? "" : text + ending))
  }

  /// Whether a segment from the network reaches the node.
  package func admit(_ segment: Segment) -> Bool {
    guard let place = severances.firstIndex(where: { $0.flow.has(segment) }) else {
      if heldRequests.contains(where: { $0.flow.has(segment) }) {
        return ![.fin, .reset].contains(segment.kind)
      }
      return !forgotten.contains { $0.has(segment) }
    }
    return severances[place].admit(segment)
  }

  /// Called before the node's programs run; returns whether they have something to see.
  package func act(on stack: NetworkStack) -> Bool {
    stack.middlebox = self
    for place in orders.indices where !orders[place].hasStruck {
      orders[place].since = orders[place].since ?? stack.now
      guard [.reset, .drop].contains(orders[place].fault.kind) else { continue }
      orders[place].hasStruck = breakConnection(of: stack, for: orders[place])
    }
    if !rates.isEmpty {
      for connection in stack.connections where passes(connection, of: stack) {
        connection.pace(at: connection.remote.node.flatMap { rates[$0] })
      }
    }
    var hasNews: Bool = holdRequests(of: stack)
    for place in severances.indices where severances[place].expire(at: stack.now) {
      hasNews = true
    }
    return hasNews
  }

  /// Called after the node's programs have run; returns what goes into the network.
  package func takeSegments(of stack: NetworkStack, hasWritten: Bool, isSyncing: Bool) -> [Segment]
  {
    if hasWritten { lastUse.write = stack.now }
    if isSyncing || wasSyncing { lastUse.sync = stack.now }
    wasSyncing = isSyncing
    noteCalls(of: stack)
    expireProxies(of: stack)
    inspectReplies(of: stack)
    var segments: [Segment] = stack.takeSegments()
    guard !severances.isEmpty || !forgotten.isEmpty else { return segments }
    let flows: [Flow] = severances.map(\.flow) + forgotten
    segments.removeAll { segment in flows.contains { $0.has(segment) } }
    for place in severances.indices { segments += severances[place].takeSegments(at: stack.now) }
    severances.removeAll(where: \.isOver)
    return segments
  }

  private func noteCalls(of stack: NetworkStack) {
    for connection in stack.connections
    where !connection.dialogue.isServer && passes(connection, of: stack) {
      let last: Int64 = max(connection.lastData.sent, connection.lastData.received)
      lastUse.call = max(lastUse.call, connection.unsentCount > 0 ? stack.now : last)
    }
  }

  /// Whether a connection leads to another node.
  func passes(_ connection: Connection, of stack: NetworkStack) -> Bool {
    !connection.local.isLoopback && !stack.isOwn(connection.remote)
      && connection.remote.node ?? .max < names.count
  }

  /// Whether a fault may strike a connection that passes, which none has struck before.
  func isTarget(_ connection: Connection, of fault: ConnectionFault) -> Bool {
    fault.covers(
      peer: connection.remote.node, ports: [connection.local.port, connection.remote.port])
      && !isBroken(connection)
  }

  func isBroken(_ connection: Connection) -> Bool {
    let flow: Flow = Flow(of: connection)
    return connection.proxy?.hasEnded == true || forgotten.contains(flow)
      || severances.contains { $0.flow == flow } || heldRequests.contains { $0.flow == flow }
  }

  func name(of endpoint: Endpoint) -> String { endpoint.node.map { names[$0] } ?? "\(endpoint)" }
}
#endif

#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The TCP and UDP of one node, from its boot to its next power loss.
///
/// It knows nothing of processes: segments and the time go in, and segments come out.
final class NetworkStack {
  /// The most bytes that the buffers of all its connections may hold.
  static let mostBuffered: Int = 256 << 20
  private static let ephemeralPorts: Range<UInt16> = 32_768..<61_000

  let address: UInt32
  /// The node's monotonic clock.
  var now: Int64 = 0
  private let nodeCount: Int
  private let randomness: Randomness
  private var drawCount: UInt64 = 0
  /// Those that have a port, in the order of binding.
  private var sockets: [Socket] = []
  private var connections: [Connection] = []
  private var outbox: [Segment] = []
  private var lastPort: UInt16 = 0

  init(node: Int, among nodeCount: Int, seed: UInt64) {
    (address, self.nodeCount) = (Endpoint.address(ofNode: node), nodeCount)
    randomness = Randomness(seed: seed)
    lastPort = Self.ephemeralPorts.lowerBound + UInt16(draw().below(20_000))
  }

  var deadline: Int64? { connections.lazy.compactMap { $0.deadline }.min() }
  var bufferedBytes: Int { connections.reduce(0) { $0 + $1.incoming.count + $1.outgoing.count } }

  /// Differs whenever a waiting thread may have something to see.
  var changes: Int {
    sockets.reduce(retiredChanges) { $0 + $1.changes } + connections.reduce(0) { $0 + $1.changes }
  }
  private var retiredChanges: Int = 0

  func isListening(on port: UInt16) -> Bool {
    sockets.contains { $0.local.port == port && ($0.backlog != nil || !$0.isStream) }
  }

  private func draw() -> Draw {
    drawCount += 1
    return randomness.draw(.nodeChoice, 0, drawCount)
  }

  private func isOwn(_ endpoint: Endpoint) -> Bool {
    endpoint.isLoopback || endpoint.address == address
  }

  /// Gives a socket a port, any if that is zero; returns an errno, as the other calls do.
  func bind(_ socket: Socket, to wanted: Endpoint) -> Int32 {
    guard socket.local.port == 0 else { return EINVAL }
    guard wanted.address == 0 || isOwn(wanted) else { return EADDRNOTAVAIL }
    guard let port = wanted.port == 0 ? freePort() : wanted.port else { return EADDRINUSE }
    let endpoint = Endpoint(address: wanted.address, port: port)
    guard !conflicts(socket, at: endpoint) else { return EADDRINUSE }
    socket.local = endpoint
    sockets.append(socket)
    return 0
  }

  private func conflicts(_ socket: Socket, at endpoint: Endpoint) -> Bool {
    sockets.contains { other in
      other !== socket && other.isStream == socket.isStream && other.local.port == endpoint.port
        && (endpoint.address == 0 || [0, endpoint.address].contains(other.local.address))
        && !(other.options.sharesPort && socket.options.sharesPort)
        && !(other.options.reusesAddress && socket.options.reusesAddress && other.backlog == nil)
    }
  }

  private func freePort() -> UInt16? {
    for _ in Self.ephemeralPorts {
      lastPort =
        Self.ephemeralPorts.contains(lastPort + 1) ? lastPort + 1 : Self.ephemeralPorts.lowerBound
      if !sockets.contains(where: { $0.local.port == lastPort }),
        !connections.contains(where: { $0.local.port == lastPort })
      {
        return lastPort
      }
    }
    return nil
  }

  func listen(_ socket: Socket, backlog: Int) -> Int32 {
    guard socket.isStream else { return EOPNOTSUPP }
    guard socket.connection == nil else { return EINVAL }
    if socket.local.port == 0, bind(socket, to: socket.local) != 0 { return EADDRINUSE }
    guard !conflicts(socket, at: socket.local) else { return EADDRINUSE }
    socket.backlog = (0...4_096).contains(backlog) ? backlog : 4_096
    return 0
  }

  /// The two ends of the way to an address, after binding the socket; nil if no node has it.
  private func route(_ socket: Socket, to wanted: Endpoint) -> (from: Endpoint, to: Endpoint)? {
    var remote: Endpoint = wanted
    if remote.address == 0 { remote.address = Endpoint.loopback }
    guard remote.isLoopback || remote.node ?? .max < nodeCount,
      !socket.local.isLoopback || isOwn(remote),
      socket.local.port != 0 || bind(socket, to: socket.local) == 0
    else { return nil }
    var local: Endpoint = socket.local
    if local.address == 0 { local.address = remote.isLoopback ? Endpoint.loopback : address }
    return (local, remote)
  }

  func connect(_ socket: Socket, to wanted: Endpoint) -> Int32 {
    guard let (local, remote) = route(socket, to: wanted) else { return ENETUNREACH }
    socket.local = local
    guard socket.isStream else {
      socket.peer = remote
      return 0
    }
    let connection = Connection(
      .synSent, from: local, to: remote, token: UInt32(truncatingIfNeeded: draw().bits),
      options: socket.options, at: now)
    (socket.connection, socket.isConnecting) = (connection, true)
    connections.append(connection)
    push(connection)
    return 0
  }

  func send(_ payload: [UInt8], from socket: Socket, to wanted: Endpoint) -> Int32 {
    guard let (local, remote) = route(socket, to: wanted) else { return ENETUNREACH }
    emit([Segment(kind: .datagram, source: local, destination: remote, payload: payload)])
    return 0
  }

  func close(_ socket: Socket) {
    retiredChanges += socket.changes
    socket.isClosed = true
    sockets.removeAll { $0 === socket }
    stopListening(socket)
    // What was written has left already, even if the close aborts the connection.
    socket.connection.map(transmit)
    socket.connection?.close(at: now)
    socket.connection.map(push)
  }

  func stopListening(_ socket: Socket) {
    for connection in socket.waiting {
      connection.abort()
      push(connection)
    }
    (socket.waiting, socket.backlog) = ([], nil)
  }

  /// Acts on a change by the program: within the node at once, and otherwise when the step ends.
  func push(_ connection: Connection) {
    if isOwn(connection.remote) { transmit(connection) }
  }

  private func transmit(_ connection: Connection) {
    var segments: [Segment] = []
    let isSplit: Bool = !isOwn(connection.remote)
    connection.transmit(at: now, into: &segments) { count in
      guard isSplit, count > 1, case let draw = draw(), draw.happens(.percent(5)) else {
        return count
      }
      return 1 + Int(draw.purpose(1).below(UInt64(count - 1)))
    }
    if !segments.isEmpty { emit(segments) }
  }

  private func emit(_ segments: [Segment]) {
    outbox += segments.filter { !isOwn($0.destination) }
    let own: [Segment] = segments.filter { isOwn($0.destination) }
    // All arrive before any is answered, which keeps them in order.
    for case let connection? in own.map(deliver) { transmit(connection) }
  }

  /// The segments that are due.
  func takeSegments() -> [Segment] {
    for connection in connections { transmit(connection) }
    connections.removeAll { connection in
      if connection.state == .closed { retiredChanges += connection.changes }
      return connection.state == .closed
    }
    defer { outbox = [] }
    return outbox
  }

  /// Takes in a segment; returns the connection that may have an answer.
  @discardableResult
  func deliver(_ segment: Segment) -> Connection? {
    guard segment.kind != .datagram, segment.kind != .unreachable else {
      deliver(datagram: segment)
      return nil
    }
    let known: Connection? = connections.first {
      $0.local == segment.destination && $0.remote == segment.source
        && $0.token == segment.connection && $0.state != .closed
        && ($0.acceptance == segment.acceptance || segment.kind == .syn || $0.state == .synSent)
    }
    guard let connection = known else { return open(by: segment) }
    let wasOpening: Bool = connection.state == .synReceived
    connection.receive(segment, at: now)
    guard wasOpening, connection.state == .established else { return connection }
    if let listener = receiver(of: segment) {
      listener.waiting.append(connection)
    } else {
      connection.abort()
    }
    return connection
  }

  private func open(by segment: Segment) -> Connection? {
    guard segment.kind == .syn, let listener = receiver(of: segment) else {
      if segment.kind != .reset { emit([segment.answered(with: .reset)]) }
      return nil
    }
    guard listener.waiting.count <= listener.backlog ?? 0 else { return nil }
    let connection = Connection(
      .synReceived, from: segment.destination, to: segment.source, token: segment.connection,
      options: listener.options, at: now)
    connection.acceptance = UInt32(truncatingIfNeeded: draw().bits) | 1
    connections.append(connection)
    return connection
  }

  private func receiver(of segment: Segment) -> Socket? {
    let isStream: Bool = segment.kind != .datagram && segment.kind != .unreachable
    return sockets.first { socket in
      socket.isStream == isStream && socket.local.port == segment.destination.port
        && [0, segment.destination.address].contains(socket.local.address)
        && (isStream ? socket.backlog != nil : socket.peer ?? segment.source == segment.source)
    }
  }

  private func deliver(datagram: Segment) {
    let socket: Socket? = receiver(of: datagram)
    if datagram.kind == .unreachable {
      if socket?.peer != nil { socket?.fail(with: ECONNREFUSED) }
    } else if let socket {
      if socket.datagrams.count < 256 { socket.datagrams.append(datagram) }
    } else {
      emit([datagram.answered(with: .unreachable)])
    }
  }
}
#endif

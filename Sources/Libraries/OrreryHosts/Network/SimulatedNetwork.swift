import OrreryConcurrency
public import OrreryInterfaces
import ProtocolKit

/// The network of a simulated host.
public final class SimulatedNetwork: HostNetwork, @unchecked Sendable {
  let process: HostProcess
  fileprivate var sockets: [Int: Mailbox<Datagram>] = [:]
  fileprivate var listeners: [Int: Mailbox<SimulatedConnection>] = [:]
  /// The connections that it has opened, and those that it has accepted.
  ///
  /// Both stay after their end, to acknowledge late segments and to keep those from opening a connection again.
  private var opened: [ConnectionID: SimulatedConnection] = [:]
  private var accepted: [ConnectionID: SimulatedConnection] = [:]
  private var portsPicked: Int = 0

  init(_ process: HostProcess) {
    self.process = process
  }

  /// Opens a datagram socket; port 0 picks a free one.
  public func bind(port: Int) async throws -> SimulatedSocket {
    var port: Int = port
    if port == 0 { repeat { port = pickPort() } while sockets[port] != nil }
    guard sockets[port] == nil else { throw NetworkError.portInUse(port) }
    let mailbox: Mailbox<Datagram> = Mailbox()
    sockets[port] = mailbox
    return SimulatedSocket(port: port, network: self, mailbox: mailbox)
  }

  /// Accepts connections on a port.
  public func listen(port: Int) async throws -> SimulatedListener {
    guard listeners[port] == nil else { throw NetworkError.portInUse(port) }
    let mailbox: Mailbox<SimulatedConnection> = Mailbox()
    listeners[port] = mailbox
    return SimulatedListener(port: port, network: self, mailbox: mailbox)
  }

  /// Opens a connection; it throws if nothing listens there, or nothing answers for 30 seconds.
  public func connect(to endpoint: Endpoint) async throws -> SimulatedConnection {
    let ports: Packet.Ports = Packet.Ports(source: pickPort(), destination: endpoint.port)
    let id: ConnectionID = ConnectionID(
      client: process.node, incarnation: process.incarnation, number: portsPicked, ports: ports)
    let connection: SimulatedConnection = SimulatedConnection(
      id, to: try node(named: endpoint.host), serverIncarnation: nil, in: self)
    opened[id] = connection
    try await connection.open()
    return connection
  }

  /// Each life begins elsewhere, so that late answers seldom reach a new socket.
  private func pickPort() -> Int {
    portsPicked += 1
    return 32_768 + (process.incarnation * 7_919 + portsPicked) % 28_000
  }

  func node(named name: String) throws -> NodeID {
    let count: Int = process.world.program.servers + process.world.program.clients
    guard name.first == "n", let number = Int(name.dropFirst()), (1...count).contains(number) else {
      throw NetworkError.unknownHost(name)
    }
    return NodeID(number - 1)
  }

  func receive(_ bytes: [UInt8], between ports: Packet.Ports, from sender: NodeID) {
    sockets[ports.destination]?.put(
      Datagram(bytes, from: Endpoint("\(sender)", port: ports.source)))
  }

  /// A server keeps nothing until the client has answered with the server's incarnation, as with SYN cookies.
  ///
  /// So no segment of an earlier life is taken for a new one.
  func receive(_ segment: Segment, from sender: NodeID) {
    let id: ConnectionID = segment.connection
    if segment.isFromServer {
      return opened[id]?.receive(segment) ?? refuse(segment, from: sender)
    }
    let listener: Mailbox<SimulatedConnection>? = listeners[id.ports.destination]
    if segment.kind == .syn, listener != nil {
      return answer(segment, with: .synAck, to: sender)
    }
    guard segment.serverIncarnation == process.incarnation else {
      return refuse(segment, from: sender)
    }
    if accepted[id] == nil, let listener, segment.kind != .reset {
      let connection: SimulatedConnection = SimulatedConnection(
        id, to: sender, serverIncarnation: process.incarnation, in: self)
      accepted[id] = connection
      listener.put(connection)
    }
    accepted[id]?.receive(segment) ?? refuse(segment, from: sender)
  }

  private func refuse(_ segment: Segment, from sender: NodeID) {
    if segment.kind != .reset { answer(segment, with: .reset, to: sender) }
  }

  private func answer(_ segment: Segment, with kind: Segment.Kind, to sender: NodeID) {
    let answer: Segment = Segment(
      connection: segment.connection, isFromServer: !segment.isFromServer,
      serverIncarnation: kind == .synAck ? process.incarnation : segment.serverIncarnation,
      kind: kind)
    process.effects.send(.segment(answer), to: sender)
  }
}

/// A UDP socket of a simulated host; it stays bound until it is closed.
public struct SimulatedSocket: DatagramSocket {
  /// The port that it is bound to.
  public let port: Int
  fileprivate let network: SimulatedNetwork
  fileprivate let mailbox: Mailbox<Datagram>

  /// Sends a datagram.
  public func send(_ bytes: [UInt8], to endpoint: Endpoint) async throws {
    guard network.sockets[port] === mailbox else { throw NetworkError.closed }
    network.process.effects.send(
      .datagram(bytes, Packet.Ports(source: port, destination: endpoint.port)),
      to: try network.node(named: endpoint.host))
  }

  /// Frees the port and ends the sequence.
  public func close() {
    if network.sockets[port] === mailbox { network.sockets[port] = nil }
    mailbox.finish()
  }

  /// Iterates over the datagrams that arrive.
  public func makeAsyncIterator() -> Arrivals<Datagram> {
    Arrivals { [mailbox] in try await mailbox.next() }
  }
}

/// The connections that a port of a simulated host accepts.
public struct SimulatedListener: ConnectionListener {
  fileprivate let port: Int
  fileprivate let network: SimulatedNetwork
  fileprivate let mailbox: Mailbox<SimulatedConnection>

  /// Frees the port, resets the connections that were not accepted, and ends the sequence.
  public func close() {
    if network.listeners[port] === mailbox { network.listeners[port] = nil }
    while let connection = mailbox.poll() { connection.reset() }
    mailbox.finish()
  }

  /// Iterates over the connections that arrive.
  public func makeAsyncIterator() -> Arrivals<SimulatedConnection> {
    Arrivals { [mailbox] in try await mailbox.next() }
  }
}

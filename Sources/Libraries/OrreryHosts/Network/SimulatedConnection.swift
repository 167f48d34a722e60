import OrreryConcurrency
public import OrreryInterfaces
import ProtocolKit

struct ConnectionID: Hashable, Sendable {
  let client: NodeID
  let incarnation: Int
  let number: Int
  let ports: Packet.Ports
}

/// A packet of a connection.
struct Segment: Sendable {
  enum Kind: Int, Sendable {
    case syn, synAck, reset, ack
    /// These three are numbered, and sent until they are acknowledged. A keepalive also completes the handshake.
    case data, fin, keepalive
  }

  let connection: ConnectionID
  let isFromServer: Bool
  let serverIncarnation: Int?
  let kind: Kind
  /// For `ack`, the number that is expected next.
  var number: Int = 0
  var bytes: [UInt8] = []

  var words: String {
    switch kind {
    case .data: Packet.words(for: bytes)
    case .syn: "SYN to port \(connection.ports.destination)"
    case .synAck: "SYN-ACK"
    case .reset: "RST"
    case .ack: "ACK \(number)"
    case .fin: "FIN"
    case .keepalive: "keepalive"
    }
  }
}

/// A TCP connection of a simulated host: lost segments are sent again, and a peer that has restarted resets it.
public final class SimulatedConnection: OrderedConnection, @unchecked Sendable {
  private static let retransmissionTimeout: Duration = .milliseconds(200)
  /// Thirty seconds of them.
  private static let mostRetransmissions: Int = 150
  private static let keepaliveInterval: Duration = .seconds(1)
  /// How many segments are sent again at once.
  private static let window: Int = 64

  /// The other end.
  public let peer: Endpoint

  private let id: ConnectionID
  private let node: NodeID
  private let isServer: Bool
  private let process: HostProcess
  private let mailbox: Mailbox<[UInt8]> = Mailbox()
  private let handshake: Wait<Void> = Wait()
  private var serverIncarnation: Int?
  private var unacknowledged: ArraySlice<Segment> = []
  private var early: [Int: Segment] = [:]
  private var (nextToSend, nextToReceive, retransmissions): (Int, Int, Int) = (0, 0, 0)
  private var (isClosed, hasPeerClosed): (Bool, Bool) = (false, false)
  private var failure: NetworkError?
  private var alarm: Alarm?

  init(_ id: ConnectionID, to node: NodeID, serverIncarnation: Int?, in network: SimulatedNetwork) {
    (self.id, self.node, process) = (id, node, network.process)
    (self.serverIncarnation, isServer) = (serverIncarnation, serverIncarnation != nil)
    peer = Endpoint("\(node)", port: isServer ? id.ports.source : id.ports.destination)
    arm()
  }

  func open() async throws {
    transmit(segment(.syn))
    do {
      try await handshake.value
    } catch {
      fail(with: .closed)
      throw error
    }
  }

  /// Sends bytes; the buffer is unbounded, so it never waits.
  public func send(_ bytes: [UInt8]) async throws {
    if let failure { throw failure }
    guard !isClosed else { throw NetworkError.closed }
    guard !bytes.isEmpty else { return }
    // Code that takes a chunk for a message must see chunks split, as it will in production.
    var generator: SimulatedGenerator = SimulatedGenerator()
    let cut: Int = Int.random(in: 0..<8 * bytes.count, using: &generator)
    guard (1..<bytes.count).contains(cut) else { return sendReliably(.data, bytes: bytes) }
    sendReliably(.data, bytes: Array(bytes[..<cut]))
    sendReliably(.data, bytes: Array(bytes[cut...]))
  }

  /// Ends the sending direction after all that was sent.
  public func close() {
    guard !isClosed, failure == nil else { return }
    isClosed = true
    sendReliably(.fin)
  }

  /// Iterates over the bytes that arrive; each chunk has all that has arrived.
  public func makeAsyncIterator() -> Arrivals<[UInt8]> {
    Arrivals { [mailbox] in
      guard var bytes = try await mailbox.next() else { return nil }
      while let more = mailbox.poll() { bytes += more }
      return bytes
    }
  }

  func receive(_ incoming: Segment) {
    guard failure == nil else { return incoming.kind == .reset ? () : transmit(segment(.reset)) }
    if incoming.kind == .synAck, serverIncarnation == nil {
      (serverIncarnation, retransmissions) = (incoming.serverIncarnation, 0)
      sendReliably(.keepalive)
      return handshake.finish(.success(()))
    }
    // A late answer to a SYN says nothing about the connection that another one has opened.
    guard incoming.serverIncarnation == serverIncarnation else { return }
    switch incoming.kind {
    case .syn, .synAck: return
    case .reset: fail(with: serverIncarnation == nil ? .refused : .reset)
    case .ack:
      let count: Int = unacknowledged.count
      unacknowledged = unacknowledged.drop { $0.number < incoming.number }
      guard unacknowledged.count < count else { return }
      if unacknowledged.isEmpty { unacknowledged = [] }
      retransmissions = 0
      arm()
    case .data, .fin, .keepalive:
      if incoming.number >= nextToReceive { early[incoming.number] = incoming }
      while let next = early.removeValue(forKey: nextToReceive) { deliver(next) }
      transmit(segment(.ack, number: nextToReceive))
    }
  }

  private func deliver(_ segment: Segment) {
    nextToReceive += 1
    if segment.kind == .data { mailbox.put(segment.bytes) }
    guard segment.kind == .fin else { return }
    hasPeerClosed = true
    mailbox.finish()
  }

  private func segment(_ kind: Segment.Kind, number: Int = 0, bytes: [UInt8] = []) -> Segment {
    Segment(
      connection: id, isFromServer: isServer, serverIncarnation: serverIncarnation, kind: kind,
      number: number, bytes: bytes)
  }

  private func transmit(_ segment: Segment) { process.effects.send(.segment(segment), to: node) }

  private func sendReliably(_ kind: Segment.Kind, bytes: [UInt8] = []) {
    let next: Segment = segment(kind, number: nextToSend, bytes: bytes)
    nextToSend += 1
    unacknowledged.append(next)
    transmit(next)
    if unacknowledged.count == 1 { arm() }
  }

  private var awaitsAnswer: Bool { serverIncarnation == nil || !unacknowledged.isEmpty }

  private func arm() {
    alarm?.cancel()
    alarm = process.scheduler.setAlarm(
      after: awaitsAnswer ? Self.retransmissionTimeout : Self.keepaliveInterval
    ) { [self] in timeOut() }
  }

  /// Keepalives let a reader learn that its peer has crashed, which a real system tells it with a reset.
  private func timeOut() {
    guard awaitsAnswer else { return hasPeerClosed ? () : sendReliably(.keepalive) }
    retransmissions += 1
    guard retransmissions < Self.mostRetransmissions else { return fail(with: .timedOut) }
    if serverIncarnation == nil { transmit(segment(.syn)) }
    for segment in unacknowledged.prefix(Self.window) { transmit(segment) }
    arm()
  }

  func reset() {
    transmit(segment(.reset))
    fail(with: .closed)
  }

  private func fail(with error: NetworkError) {
    guard failure == nil else { return }
    (failure, unacknowledged, early) = (error, [], [:])
    alarm?.cancel()
    handshake.finish(.failure(error))
    mailbox.finish(.failure(error))
  }
}

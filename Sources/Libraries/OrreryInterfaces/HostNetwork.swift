/// A port of a host.
public struct Endpoint: Hashable, Codable, Sendable, CustomStringConvertible {
  /// The name or address of the host.
  public var host: String
  /// The port.
  public var port: Int

  /// Creates an endpoint.
  public init(_ host: String, port: Int) {
    (self.host, self.port) = (host, port)
  }

  /// Such as `n1:80`.
  public var description: String { "\(host):\(port)" }
}

/// The network as one host sees it; code that is written against this runs in simulation and in production.
public protocol HostNetwork: Sendable {
  /// Its UDP sockets.
  associatedtype Socket: DatagramSocket
  /// Its TCP connections.
  associatedtype Connection: OrderedConnection
  /// The connections that a port accepts.
  associatedtype Listener: ConnectionListener where Listener.Element == Connection

  /// Opens a datagram socket; port 0 picks a free one.
  func bind(port: Int) async throws -> Socket

  /// Accepts connections on a port.
  func listen(port: Int) async throws -> Listener

  /// Opens a connection.
  func connect(to endpoint: Endpoint) async throws -> Connection
}

/// A datagram as it arrives.
public struct Datagram: Hashable, Sendable {
  /// Its content.
  public var bytes: [UInt8]
  /// Where an answer goes.
  public var sender: Endpoint

  /// Creates a datagram.
  public init(_ bytes: [UInt8], from sender: Endpoint) {
    (self.bytes, self.sender) = (bytes, sender)
  }
}

/// A UDP socket, and the sequence of what it receives: datagrams may be lost, duplicated and reordered.
public protocol DatagramSocket: AsyncSequence<Datagram, any Error>, Sendable {
  /// Sends a datagram.
  func send(_ bytes: [UInt8], to endpoint: Endpoint) async throws

  /// Frees the port and ends the sequence.
  func close()
}

/// A port that accepts TCP connections, and the sequence of those.
public protocol ConnectionListener: AsyncSequence, Sendable {
  /// Frees the port and ends the sequence.
  func close()
}

/// A TCP connection, and the sequence of what it receives: bytes in order, in chunks of any size.
///
/// The sequence ends when the peer has closed the connection, and throws when the connection breaks.
public protocol OrderedConnection: AsyncSequence<[UInt8], any Error>, Sendable {
  /// The other end.
  var peer: Endpoint { get }

  /// Sends bytes; that this returns does not mean that they arrive.
  func send(_ bytes: [UInt8]) async throws

  /// Ends the sending direction after all that was sent.
  func close()
}

/// Why a network operation failed.
@nonexhaustive
public enum NetworkError: Error, Hashable, Sendable {
  /// No host has this name.
  case unknownHost(String)
  /// The port is bound already.
  case portInUse(Int)
  /// Nothing listens on the port.
  case refused
  /// The peer no longer knows the connection.
  case reset
  /// The peer has not answered in time; what was sent may have arrived.
  case timedOut
  /// This end was closed.
  case closed
}

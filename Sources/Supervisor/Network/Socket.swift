#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// What `setsockopt` has stored; most of it only comes back from `getsockopt`.
struct SocketOptions {
  /// By level and name, each as 32-bit words.
  private var values: [Int64: [Int32]] = [:]
  /// Nil if it is off; every step asks for it.
  private(set) var keepAlive: (idle: Int64, interval: Int64, count: Int64)?

  subscript(level: Int32, name: Int32) -> [Int32]? {
    get { values[Int64(level) << 32 | Int64(name)] ?? Self.standard(level: level, name: name) }
    set {
      values[Int64(level) << 32 | Int64(name)] = newValue
      keepAlive = storedKeepAlive
    }
  }

  private static func standard(level: Int32, name: Int32) -> [Int32]? {
    switch (level, name) {
    case (SOL_SOCKET, SO_SNDBUF), (SOL_SOCKET, SO_RCVBUF): [Int32(Connection.capacity)]
    case (SOL_SOCKET, SO_LINGER): [0, 0]
    case (SOL_SOCKET, SO_RCVTIMEO), (SOL_SOCKET, SO_SNDTIMEO): [0, 0, 0, 0]
    case (tcp, TCP_KEEPIDLE): [7_200]
    case (tcp, TCP_KEEPINTVL): [75]
    case (tcp, TCP_KEEPCNT): [9]
    case (tcp, TCP_MAXSEG): [1_448]
    default: nil
    }
  }

  static let tcp: Int32 = 6

  private func number(_ level: Int32, _ name: Int32) -> Int64 {
    Int64(self[level, name]?.first ?? 0)
  }

  var sharesPort: Bool { number(SOL_SOCKET, SO_REUSEPORT) != 0 }
  var reusesAddress: Bool { number(SOL_SOCKET, SO_REUSEADDR) != 0 }
  var resetsOnClose: Bool { self[SOL_SOCKET, SO_LINGER].map { $0[0] != 0 && $0.last == 0 } == true }

  /// In nanoseconds, like all of its times.
  var userTimeout: Int64? {
    let span: Int64 = number(Self.tcp, TCP_USER_TIMEOUT) * 1_000_000
    return span > 0 ? span : nil
  }

  private var storedKeepAlive: (idle: Int64, interval: Int64, count: Int64)? {
    guard number(SOL_SOCKET, SO_KEEPALIVE) != 0 else { return nil }
    let span = { (name: Int32) -> Int64 in max(1, number(Self.tcp, name)) * 1_000_000_000 }
    return (span(TCP_KEEPIDLE), span(TCP_KEEPINTVL), number(Self.tcp, TCP_KEEPCNT))
  }

  /// `SO_RCVTIMEO` or `SO_SNDTIMEO`; nil if it is not set.
  func timeout(_ name: Int32) -> Int64? {
    guard let words = self[SOL_SOCKET, name], words.count >= 3 else { return nil }
    let span: Int64 = Int64(words[0]) * 1_000_000_000 + Int64(words[2]) * 1_000
    return span > 0 ? span : nil
  }
}

/// A TCP or UDP socket.
final class Socket {
  /// `POLLRDHUP`.
  static let peerHasClosed: Int32 = 0x2000

  let isStream: Bool
  var options: SocketOptions = SocketOptions() { didSet { connection?.options = options } }
  /// Its port is zero until it is bound.
  var local: Endpoint = Endpoint(address: 0, port: 0)
  var connection: Connection?
  var isClosed: Bool = false
  /// Whether `connect` has yet to report how the handshake ended.
  var isConnecting: Bool = false
  /// How many connections may wait for `accept`; nil unless it listens.
  var backlog: Int?
  var waiting: [Connection] = [] { didSet { if waiting.count > oldValue.count { arrivals += 1 } } }
  /// The only endpoint with which a connected UDP socket talks.
  var peer: Endpoint?
  var datagrams: [Segment] = [] { didSet { arrivals += 1 } }
  private var ownError: Int32 = 0
  private var arrivals: Int = 0

  init(isStream: Bool) {
    self.isStream = isStream
  }

  var changes: Int { arrivals + (connection?.changes ?? 0) }

  func fail(with error: Int32) {
    ownError = error
    arrivals += 1
  }

  /// The pending error, which is reported once.
  func takeError() -> Int32 {
    defer {
      ownError = 0
      connection?.error = 0
    }
    return connection?.error ?? ownError
  }

  /// What `poll` says, as `tcp_poll` and `udp_poll` decide it.
  var events: Int32 {
    guard isStream else {
      return POLLOUT | (datagrams.isEmpty ? 0 : POLLIN) | (ownError == 0 ? 0 : POLLERR)
    }
    guard backlog == nil else { return waiting.isEmpty ? 0 : POLLIN }
    guard let connection else { return POLLOUT | POLLHUP }
    guard connection.state != .synSent else { return 0 }
    let isOver: Bool = connection.state == .closed
    let (isAtEnd, isShut): (Bool, Bool) = (
      isOver || connection.hasFin || connection.isReadShut, isOver || connection.isWriteShut
    )
    var events: Int32 = connection.error == 0 ? 0 : POLLERR
    if isAtEnd { events |= POLLIN | Self.peerHasClosed | (isShut ? POLLHUP : 0) }
    if !connection.incoming.isEmpty { events |= POLLIN }
    if isShut || connection.isWritable { events |= POLLOUT }
    return events
  }
}
#endif

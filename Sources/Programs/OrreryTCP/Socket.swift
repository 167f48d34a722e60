#if os(Linux)
import OrreryLinux
package import OrreryPlatform

/// A TCP, UDP or netlink socket.
package final class Socket {
  /// `POLLRDHUP`.
  package static let peerHasClosed: Int32 = 0x2000

  package let isStream: Bool
  package let family: Int32
  /// Nil unless its family is `AF_NETLINK`.
  package var netlink: Netlink.Binding?
  /// Nil unless it is a raw socket of IPv4.
  package var rawProtocol: UInt8?
  /// What the tables in `/proc` say about it, once it is an open file.
  package var inode: Int = 0
  package var user: uid_t = 0
  package var options: SocketOptions = SocketOptions() { didSet { connection?.options = options } }
  /// Its port is zero until it is bound.
  package var local: Endpoint
  /// The address that the program has named, to which `local` returns when its connection is dissolved.
  var chosenAddress: Endpoint
  /// Whether the program has named the port; the socket then keeps it when its connection ends.
  var hasChosenPort: Bool = false
  package var connection: Connection?
  package var isClosed: Bool = false
  /// Whether `connect` has yet to report how the handshake ended.
  package var isConnecting: Bool = false
  /// How many connections may wait for `accept`; nil unless it listens.
  package var backlog: Int?
  package var waiting: [Connection] = []
  /// The only endpoint with which a connected UDP socket talks.
  package var peer: Endpoint?
  /// What `shutdown` has ended of a UDP socket.
  package var isShut: (reading: Bool, writing: Bool) = (false, false)
  /// Those that are not its connection's.
  package var wakeUps: WakeUps = WakeUps()
  package private(set) var datagrams: [Segment] = []
  /// What the datagrams take of the receive buffer.
  private(set) var queuedBytes: Int = 0
  /// The other end of the last connection whose end a call has reported.
  var lostPeer: Endpoint?
  private var ownError: Int32 = 0

  package init(isStream: Bool, family: Int32 = AF_INET) {
    let any = Endpoint(address: 0, port: 0, isIPv6: family == AF_INET6)
    self.isStream = isStream
    self.family = family
    local = any
    chosenAddress = any
  }

  /// Whether what is sent to an address and port may be for it.
  func covers(_ destination: Endpoint) -> Bool {
    guard local.port == destination.port else { return false }
    guard local.address == 0 else { return local == destination }
    return local.isIPv6 ? destination.isIPv6 || !options.isIPv6Only : !destination.isIPv6
  }

  package var changes: Int { wakeUps.total + (connection?.wakeUps.total ?? 0) }

  /// Differs after each edge for a waiter for some events.
  package func edges(for events: Int32) -> Int {
    wakeUps.count(for: events) + (connection?.wakeUps.count(for: events) ?? 0)
  }

  package var sendBuffer: Int {
    let tuned: Int? = connection?.state == .synSent ? nil : connection?.sendBuffer
    return options.sendBuffer ?? tuned ?? (isStream ? 16_384 : SocketOptions.usualBuffer)
  }

  package var receiveBuffer: Int {
    connection?.receiveBuffer ?? options.receiveBuffer
      ?? (isStream ? Inflow.firstBuffer : SocketOptions.usualBuffer)
  }

  /// What Linux charges for a datagram: its allocation, mostly a power of two, and an `sk_buff`.
  private static func cost(of datagram: Segment) -> Int {
    let size: Int = datagram.payload.count + 379
    guard size > 576, size < 16_384 else { return 832 + (size > 576 ? datagram.payload.count : 0) }
    return 256 + 1 << (Int.bitWidth - (size - 1).leadingZeroBitCount)
  }

  /// Queues a datagram, or drops it if the buffer is full.
  func add(_ datagram: Segment) {
    let cost: Int = Self.cost(of: datagram)
    guard datagrams.isEmpty || queuedBytes + cost <= receiveBuffer else { return }
    datagrams.append(datagram)
    queuedBytes += cost
    wakeUps.input += 1
  }

  package func removeDatagram() { queuedBytes -= Self.cost(of: datagrams.removeFirst()) }

  func fail(with error: Int32) {
    ownError = error
    wakeUps.state += 1
  }

  /// The pending error, which is reported once.
  package func takeError() -> Int32 {
    if connection?.state == .closed { noteReportedEnd() }
    defer {
      ownError = 0
      connection?.error = 0
    }
    return connection?.error ?? ownError
  }

  /// What `poll` says, as `tcp_poll` and `udp_poll` decide it.
  package var events: Int32 {
    let (readable, writable): (Int32, Int32) = (PollEvents.readable, PollEvents.writable)
    guard isStream else {
      var events: Int32 = writable | PollEvents.writableBand | (ownError == 0 ? 0 : POLLERR)
      if isShut.reading {
        events |= readable | Self.peerHasClosed | (isShut.writing ? POLLHUP : 0)
      }
      return events | (datagrams.isEmpty ? 0 : readable)
    }
    guard backlog == nil else { return waiting.isEmpty ? 0 : readable }
    guard let connection else { return writable | POLLHUP }
    guard connection.state != .synSent else { return 0 }
    let isOver: Bool = connection.state == .closed
    let (isAtEnd, isDone): (Bool, Bool) = (
      isOver || connection.hasFin || connection.isReadShut, isOver || connection.isWriteShut
    )
    var events: Int32 = connection.error == 0 ? 0 : POLLERR
    if isAtEnd { events |= readable | Self.peerHasClosed | (isDone ? POLLHUP : 0) }
    if connection.isReadable { events |= readable }
    if connection.hasUrgentByte { events |= POLLPRI }
    if isDone || connection.isWritable { events |= writable }
    return events
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// What `setsockopt` has stored, and the meaning of the options that act; times are in nanoseconds.
package struct SocketOptions {
  /// The default of `rmem_default` and `wmem_default`, and of `rmem_max` and `wmem_max` too.
  package static let usualBuffer: Int = 212_992
  private static let second: Int64 = 1_000_000_000

  private var values: [SocketOption.Key: [UInt8]] = [:]
  /// The options that are set and that Linux would act on, each with the name of its refusal.
  package var ignored: [(key: SocketOption.Key, name: String, use: SocketOption.Use)] = []
  // Every step asks for these; each is nil unless the program has set it.
  private(set) var keepAlive: (idle: Int64, interval: Int64, count: Int64)?
  private(set) var userTimeout: Int64?
  private(set) var sendBuffer: Int?
  private(set) var receiveBuffer: Int?
  /// The `NetworkStack.instance` that owns the socket; its connections inherit that like an option.
  var instance: Int = 0

  /// Nil for an option that cannot be read.
  package subscript(level: Int32, name: Int32) -> [UInt8]? {
    let key = SocketOption.Key(level: level, name: name)
    return values[key] ?? SocketOption.all[key]?.initial
  }

  package mutating func store(_ value: [UInt8], level: Int32, name: Int32) {
    values[SocketOption.Key(level: level, name: name)] = value
    sendBuffer = positive(SOL_SOCKET, SO_SNDBUF).map { Int($0) }
    receiveBuffer = positive(SOL_SOCKET, SO_RCVBUF).map { Int($0) }
    userTimeout = positive(Linux.tcp, TCP_USER_TIMEOUT).map { $0 * 1_000_000 }
    keepAlive = storedKeepAlive
  }

  private func positive(_ level: Int32, _ name: Int32) -> Int64? {
    number(level, name) > 0 ? number(level, name) : nil
  }

  package func number(_ level: Int32, _ name: Int32) -> Int64 {
    Int64(self[level, name]?.integer(Int32.self) ?? 0)
  }

  var sharesPort: Bool { number(SOL_SOCKET, SO_REUSEPORT) != 0 }
  var reusesAddress: Bool { number(SOL_SOCKET, SO_REUSEADDR) != 0 }
  /// `IP_FREEBIND` or `IPV6_FREEBIND`.
  var bindsAnyAddress: Bool { number(Linux.ip, 15) != 0 || number(Linux.ipv6, 78) != 0 }
  /// `IP_MTU_DISCOVER` with `IP_PMTUDISC_DO`, `PROBE` or `INTERFACE`.
  var forbidsFragments: Bool { (2...4).contains(number(Linux.ip, 10)) }
  var isIPv6Only: Bool { number(Linux.ipv6, IPV6_V6ONLY) != 0 }
  var resetsOnClose: Bool { self[SOL_SOCKET, SO_LINGER] == [UInt8](words: [1, 0]) }
  var synRetries: Int { Int(number(Linux.tcp, TCP_SYNCNT)) }
  /// How long a closed socket waits for the peer's FIN.
  var orphanTimeout: Int64 { max(0, number(Linux.tcp, TCP_LINGER2)) * Self.second }

  private var storedKeepAlive: (idle: Int64, interval: Int64, count: Int64)? {
    guard number(SOL_SOCKET, SO_KEEPALIVE) != 0 else { return nil }
    let span = { (name: Int32) -> Int64 in number(Linux.tcp, name) * Self.second }
    return (span(TCP_KEEPIDLE), span(TCP_KEEPINTVL), number(Linux.tcp, TCP_KEEPCNT))
  }

  /// `SO_RCVTIMEO` or `SO_SNDTIMEO`; nil if it is not set, and zero if it is negative.
  package func timeout(_ name: Int32) -> Int64? {
    guard let time = values[SocketOption.Key(level: SOL_SOCKET, name: name)] else { return nil }
    let seconds: Int64 = time.integer(Int64.self)
    guard seconds >= 0 else { return 0 }
    let span: Int64 = min(seconds, 1 << 30) * Self.second + time.integer(Int64.self, at: 8) * 1_000
    return span > 0 ? span : nil
  }
}

#endif

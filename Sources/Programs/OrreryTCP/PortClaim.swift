#if os(Linux)
import OrreryLinux

/// The hold that a socket, a connection, or one in TIME_WAIT has on a port.
struct PortClaim: Equatable {
  /// Its address in each family: zero for all of the node's, and nil for none.
  let ipv4: UInt32?
  let ipv6: UInt32?
  let reusesAddress: Bool
  let sharesPort: Bool
  let isListening: Bool
  let instance: Int

  init(on local: Endpoint, with options: SocketOptions, isListening: Bool = false) {
    let isDual: Bool = local.isIPv6 && local.address == 0 && !options.isIPv6Only
    ipv4 = !local.isIPv6 || isDual ? local.address : nil
    ipv6 = local.isIPv6 ? local.address : nil
    self.isListening = isListening
    reusesAddress = options.reusesAddress
    sharesPort = options.sharesPort
    instance = options.instance
  }

  /// Whether it keeps a new claim from the same port; an option helps only if both have it.
  func excludes(_ new: PortClaim) -> Bool {
    (Self.overlap(ipv4, with: new.ipv4) || Self.overlap(ipv6, with: new.ipv6))
      && instance == new.instance
      && !(sharesPort && new.sharesPort) && !(reusesAddress && new.reusesAddress && !isListening)
  }

  private static func overlap(_ one: UInt32?, with other: UInt32?) -> Bool {
    guard let one, let other else { return false }
    return one == 0 || other == 0 || one == other
  }
}

/// The claims of connections in TIME_WAIT; they need no timer, since only `bind` and `listen` see them.
struct TimeWait {
  /// Linux's `TCP_TIMEWAIT_LEN`.
  private static let span: Int64 = 60_000_000_000

  /// Of equal claims on a port only the last matters.
  private var ends: [UInt16: [(claim: PortClaim, time: Int64)]] = [:]

  mutating func add(_ claim: PortClaim, on port: UInt16, at now: Int64) {
    ends[port] = (ends[port] ?? []).filter { $0.claim != claim } + [(claim, now + Self.span)]
  }

  func claims(on port: UInt16, at now: Int64) -> [PortClaim] {
    (ends[port] ?? []).filter { $0.time > now }.map(\.claim)
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Addresses as a socket of `AF_INET` or `AF_INET6` has them.
extension Endpoint {
  /// What begins an IPv4-mapped address.
  private static let mappedPrefix: [UInt8] = [UInt8](repeating: 0, count: 10) + [0xff, 0xff]

  /// Takes the 16 bytes of an `in6_addr`.
  package init(ipv6 bytes: [UInt8], port: UInt16) {
    let last: UInt32 = bytes.integer(UInt32.self, at: 12).bigEndian
    let isMapped: Bool = bytes.starts(with: Self.mappedPrefix)
    let isKnown: Bool = isMapped || last <= 1 && bytes[..<12].allSatisfy { $0 == 0 }
    self.init(
      address: isKnown ? last : bytes[0] == 0xff ? Self.someGroup : Self.someStranger,
      port: port, isIPv6: !isMapped)
  }

  /// The `in_addr` or `in6_addr`.
  func addressBytes(in family: Int32) -> [UInt8] {
    let prefix: [UInt8] =
      family == AF_INET ? [] : isIPv6 ? [UInt8]().padded(to: 12) : Self.mappedPrefix
    return prefix + [UInt8](integer: address.bigEndian)
  }

  /// The `sockaddr_in` or `sockaddr_in6`.
  package func socketAddress(in family: Int32) -> [UInt8] {
    let head: [UInt8] =
      [UInt8](integer: UInt16(family == AF_INET6 ? AF_INET6 : AF_INET))
      + [UInt8](integer: port.bigEndian)
    guard family == AF_INET6 else { return (head + addressBytes(in: AF_INET)).padded(to: 16) }
    return (head.padded(to: 8) + addressBytes(in: family)).padded(to: 28)
  }
}
#endif

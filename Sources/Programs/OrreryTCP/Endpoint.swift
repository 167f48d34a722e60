/// An IP address and a port.
///
/// As in a container without an IPv6 network, a node has only `::1` of IPv6, so 32 bits tell its addresses apart.
package struct Endpoint: Hashable, Sendable, CustomStringConvertible {
  static let loopback: UInt32 = 0x7f00_0001
  /// What stands for all groups of IPv6, and for all its other addresses but `::` (0) and `::1` (1).
  static let (someGroup, someStranger): (UInt32, UInt32) = (0xe000_0000, 2)

  package var address: UInt32
  package var port: UInt16
  /// False for an IPv4-mapped address, which is an address of IPv4.
  package var isIPv6: Bool
  /// The node that answers for it, if its address does not tell: one that moves, or that several nodes share.
  ///
  /// It plays the part of a hardware address, and so is no part of an endpoint's identity.
  var holder: Int?

  package init(address: UInt32, port: UInt16, isIPv6: Bool = false) {
    self.address = address
    self.port = port
    self.isIPv6 = isIPv6
  }

  /// The address of the node at a place: 10.0.0.1 and on, with 250 nodes for each third byte.
  package static func address(ofNode place: Int) -> UInt32 {
    10 << 24 | UInt32(place / 250) << 8 | UInt32(place % 250 + 1)
  }

  package static func == (left: Endpoint, right: Endpoint) -> Bool {
    left.address == right.address && left.port == right.port && left.isIPv6 == right.isIPv6
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(address)
    hasher.combine(port)
    hasher.combine(isIPv6)
  }

  /// The place of the node that would have this address.
  package var node: Int? {
    if let holder { return holder }
    let place: Int = Int(address >> 8 & 0xff) * 250 + Int(address & 0xff) - 1
    guard place >= 0 else { return nil }
    let own: UInt32 = isPublic ? Self.publicAddress(ofNode: place) : Self.address(ofNode: place)
    return own == address ? place : nil
  }

  /// An address with dots.
  package static func text(of address: UInt32) -> String {
    [24, 16, 8, 0].map { "\(address >> $0 & 0xff)" }.joined(separator: ".")
  }

  package var isLoopback: Bool { isIPv6 ? address == 1 : address >> 24 == 127 }
  package var isMulticast: Bool { address >> 28 == 0xe }
  /// No node's address ends in 255.
  package var isBroadcast: Bool { address == .max || address >> 24 == 10 && address & 0xff == 0xff }

  package var description: String {
    guard isIPv6 else { return "\(Self.text(of: address)):\(port)" }
    return "[\(address == 0 ? "::" : isLoopback ? "::1" : "IPv6")]:\(port)"
  }

  func with(port: UInt16) -> Endpoint {
    var other: Endpoint = self
    other.port = port
    return other
  }
}

/// The further addresses of a node that stands for an outside service; each differs from a node's in its prefix.
extension Endpoint {
  /// Guards against SSRF take 11.0.0.0/16 for public, unlike the ranges for documentation.
  private static let publicPrefix: UInt32 = 0x0b00
  /// A terminator connects to its mock from 127.1.0.0/16, with the rest of its client's address and that one's port.
  private static let relayPrefix: UInt32 = 0x7f01

  package static func publicAddress(ofNode place: Int) -> UInt32 {
    publicPrefix << 16 | address(ofNode: place) & 0xffff
  }

  var isPublic: Bool { address >> 16 == Self.publicPrefix }

  /// The client for which a terminator has connected from here.
  var relayedClient: Endpoint? {
    guard address >> 16 == Self.relayPrefix else { return nil }
    return Endpoint(address: 10 << 24 | address & 0xffff, port: port)
  }
}

extension NameZone.Service {
  package var addresses: [UInt32] {
    nodes.map { isPublic ? Endpoint.publicAddress(ofNode: $0) : Endpoint.address(ofNode: $0) }
  }
}

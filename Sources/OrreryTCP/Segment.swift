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

  package init(address: UInt32, port: UInt16, isIPv6: Bool = false) {
    self.address = address
    self.port = port
    self.isIPv6 = isIPv6
  }

  /// The address of the node at a place: 10.0.0.1 and on, with 250 nodes for each third byte.
  package static func address(ofNode place: Int) -> UInt32 {
    10 << 24 | UInt32(place / 250) << 8 | UInt32(place % 250 + 1)
  }

  /// The place of the node that would have this address.
  package var node: Int? {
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

  func with(port: UInt16) -> Endpoint { Endpoint(address: address, port: port, isIPv6: isIPv6) }
}

/// What one node's kernel sends to another's.
package struct Segment: Hashable, Sendable {
  package enum Kind: UInt8, Sendable {
    case syn, synAck
    /// Bytes of the stream; without any, a mere acknowledgement.
    case data
    case fin, reset
    /// Asks for an acknowledgement, for keep-alive or because the window is closed.
    case probe
    case datagram
    /// ICMP's answer to a datagram for a closed port.
    case unreachable
  }

  package let kind: Kind
  package let source: Endpoint
  package let destination: Endpoint
  /// The initial sequence numbers of the two ends, which tell connections between the same endpoints apart.
  var connection: UInt32 = 0
  var acceptance: UInt32 = 0
  /// Places in the two streams, from zero; a FIN takes one.
  package var sequence: Int = 0
  package var acknowledged: Int = 0
  /// How many bytes beyond `acknowledged` the sender can take.
  package var window: Int = 0
  /// What has arrived beyond `acknowledged`: the selective acknowledgements.
  var blocks: [Range<Int>] = []
  /// When its data was sent, and the greatest such stamp that its sender has received.
  var stamp: Int64 = -1
  var echo: Int64 = -1
  /// The place of the last urgent byte, until that is acknowledged.
  var urgent: Int?
  package var payload: [UInt8] = []
  /// The time to live and the type of service of a datagram.
  var hops: UInt8 = 64
  var trafficClass: UInt8 = 0

  /// The places of the stream that it carries.
  var range: Range<Int> { sequence..<sequence + (kind == .fin ? 1 : payload.count) }

  /// Whether it says that some places have arrived.
  func acknowledges(_ places: Range<Int>) -> Bool {
    places.upperBound <= acknowledged
      || blocks.contains {
        $0.lowerBound <= places.lowerBound && places.upperBound <= $0.upperBound
      }
  }

  /// A segment of some kind that goes the other way.
  func answered(with kind: Kind) -> Segment {
    Segment(
      kind: kind, source: destination, destination: source, connection: connection,
      acceptance: acceptance, sequence: acknowledged)
  }
}

/// Bytes that are added at one end and taken from the other, each in amortised constant time.
package struct ByteQueue {
  private var storage: [UInt8] = []
  private var start: Int = 0

  package var count: Int { storage.count - start }
  package var isEmpty: Bool { count == 0 }

  package func bytes(from offset: Int = 0, atMost limit: Int) -> [UInt8] {
    Array(storage[(start + offset)...].prefix(limit))
  }

  mutating func append(_ bytes: ArraySlice<UInt8>) { storage += bytes }

  /// Removes and returns all but the first bytes.
  mutating func take(after count: Int) -> [UInt8] {
    defer { storage.removeSubrange((start + count)...) }
    return bytes(from: count, atMost: .max)
  }

  mutating func removeFirst(_ count: Int) {
    start += count
    guard start * 2 >= storage.count else { return }
    storage.removeFirst(start)
    start = 0
  }
}

/// An IPv4 address and a port.
package struct Endpoint: Hashable, Sendable, CustomStringConvertible {
  static let loopback: UInt32 = 0x7f00_0001

  package var address: UInt32
  package var port: UInt16

  /// The address of the node at a place: 10.0.0.1 and on, with 250 nodes for each third byte.
  package static func address(ofNode place: Int) -> UInt32 {
    10 << 24 | UInt32(place / 250) << 8 | UInt32(place % 250 + 1)
  }

  /// The place of the node that would have this address.
  package var node: Int? {
    let place: Int = Int(address >> 8 & 0xff) * 250 + Int(address & 0xff) - 1
    return place >= 0 && Self.address(ofNode: place) == address ? place : nil
  }

  /// An address with dots.
  package static func text(of address: UInt32) -> String {
    [24, 16, 8, 0].map { "\(address >> $0 & 0xff)" }.joined(separator: ".")
  }

  var isLoopback: Bool { address >> 24 == 127 }

  package var description: String { "\(Self.text(of: address)):\(port)" }
}

/// What one node's kernel sends to another's.
package struct Segment: Sendable {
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
  package var payload: [UInt8] = []

  /// A segment of some kind that goes the other way.
  func answered(with kind: Kind) -> Segment {
    Segment(
      kind: kind, source: destination, destination: source, connection: connection,
      acceptance: acceptance, sequence: acknowledged)
  }
}

/// Bytes that are added at one end and taken from the other, each in amortised constant time.
struct ByteQueue {
  private var storage: [UInt8] = []
  private var start: Int = 0

  var count: Int { storage.count - start }
  var isEmpty: Bool { count == 0 }

  func bytes(from offset: Int = 0, atMost limit: Int) -> [UInt8] {
    Array(storage[(start + offset)...].prefix(limit))
  }

  mutating func append(_ bytes: ArraySlice<UInt8>) { storage += bytes }

  mutating func removeFirst(_ count: Int) {
    start += count
    guard start * 2 >= storage.count else { return }
    storage.removeFirst(start)
    start = 0
  }
}

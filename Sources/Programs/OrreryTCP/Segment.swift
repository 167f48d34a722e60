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
    /// A packet of a raw socket, with its protocol in place of both ports.
    case raw
    /// Gratuitous ARP: its source address is now that of its sender.
    case announcement
    /// A request to an NFS server, or its answer.
    case fileCall

    /// Whether it is of TCP or UDP.
    package var hasPorts: Bool { rawValue <= Self.unreachable.rawValue }
  }

  package let kind: Kind
  package internal(set) var source: Endpoint
  package internal(set) var destination: Endpoint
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

extension Segment {
  /// A request to an NFS server.
  package init(
    ofKernel text: String, numbered number: Int, from source: (node: Int, port: UInt16),
    to target: (node: Int, port: UInt16)
  ) {
    let end = { (node: Int, port: UInt16) -> Endpoint in
      Endpoint(address: Endpoint.address(ofNode: node), port: port)
    }
    self.init(
      kind: .fileCall, source: end(source.node, source.port),
      destination: end(target.node, target.port),
      sequence: number, payload: Array(text.utf8))
  }

  /// Its answer.
  package var echoed: Segment {
    Segment(
      kind: kind, source: destination, destination: source, sequence: sequence,
      payload: payload + " done".utf8)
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

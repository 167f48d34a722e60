import Determinism
import ProtocolKit

/// One end of one connection; a server never uses it for another, and later ones are greater.
struct ZabPort: Hashable, Comparable, Sendable, Visitable {
  let incarnation: Int
  let number: Int

  static func < (left: ZabPort, right: ZabPort) -> Bool {
    (left.incarnation, left.number) < (right.incarnation, right.number)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(incarnation, number)
  }
}

/// Consecutive packets of a connection, with a cumulative acknowledgement of the other direction.
struct ZabSegment: Sendable, Visitable, CustomStringConvertible {
  let source: ZabPort
  /// Nil until the follower has heard from the leader's end.
  let destination: ZabPort?
  /// The sequence number of the first packet, from zero.
  let first: Int
  let packets: [ZabPacket]
  /// How many packets the sender has received in order.
  let received: Int

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(source, destination)
    visitor.visit(first, packets)
    visitor.visit(received)
  }

  var description: String {
    guard let last = packets.last else { return "received \(received, of: "packet")" }
    guard packets.count > 3 else { return packets.map(\.description).joined(separator: "; ") }
    return "\(packets[0]); \(packets.count - 2, of: "more packet"); \(last)"
  }
}

/// One end of a FIFO connection over a network that loses, duplicates and reorders.
///
/// The peer gets a prefix of what was sent, each packet once. Segments name both ends, so that none
/// of an earlier connection between the same servers is taken for one of this.
struct ZabConnection: Sendable {
  /// A backlog of more packets is retransmitted at this many ticks in a row before the backoff begins.
  private static let eager: (packets: Int, ticks: Int) = (64, 16)

  let port: ZabPort
  private(set) var peer: ZabPort?
  /// The packets from sequence number `acknowledged` on.
  private var outbox: ArraySlice<ZabPacket> = []
  private var acknowledged: Int = 0
  private var transmitted: Int = 0
  /// How many packets had been transmitted at the last tick.
  private var overdue: Int = 0
  /// For how many ticks the overdue packets have been a backlog.
  private var congestedTicks: Int = 0
  private var received: Int = 0
  /// Packets that have arrived and wait for their turn.
  private var inbox: SortedMap<Int, ZabPacket> = SortedMap()
  private var owesAcknowledgement: Bool = false

  init(port: ZabPort, peer: ZabPort?) { (self.port, self.peer) = (port, peer) }

  var needsTick: Bool { owesAcknowledgement || !outbox.isEmpty }

  func owns(_ segment: ZabSegment) -> Bool {
    guard let peer else { return segment.destination == port }
    return segment.source == peer && (segment.destination ?? port) == port
  }

  mutating func send(_ packet: ZabPacket) { outbox.append(packet) }

  /// Takes a segment that it owns, and returns the packets whose turn has come.
  mutating func receive(_ segment: ZabSegment) -> [ZabPacket] {
    peer = segment.source
    if segment.received > acknowledged {
      outbox.removeFirst(segment.received - acknowledged)
      acknowledged = segment.received
    }
    if !segment.packets.isEmpty { owesAcknowledgement = true }
    if segment.first == received, inbox.isEmpty {
      received += segment.packets.count
      return segment.packets
    }
    for (number, packet) in zip(segment.first..., segment.packets) where number >= received {
      inbox[number] = packet
    }
    var due: [ZabPacket] = []
    while let packet = inbox[received] {
      due.append(packet)
      inbox[received] = nil
      received += 1
    }
    return due
  }

  /// The next batch of packets that were never transmitted.
  mutating func nextSegment(atMost limit: Int) -> ZabSegment? {
    let end = min(acknowledged + outbox.count, transmitted + limit)
    guard transmitted < end else { return nil }
    defer { transmitted = end }
    return segment(of: transmitted..<end)
  }

  /// Retransmits what has been unacknowledged for a whole tick, or sends a delayed acknowledgement.
  ///
  /// The pauses between retransmissions of a backlog double, up to `longestPause` ticks. Otherwise a tick
  /// far below the round trip would fill the link with copies of the backlog.
  mutating func tick(longestPause: Int) -> ZabSegment? {
    defer { overdue = transmitted }
    congestedTicks = overdue - acknowledged > Self.eager.packets ? congestedTicks + 1 : 0
    let late = congestedTicks - Self.eager.ticks
    let isDue =
      late <= 0 || late.isMultiple(of: longestPause)
      || late < longestPause && late.nonzeroBitCount == 1
    if isDue, acknowledged < overdue { return segment(of: acknowledged..<overdue) }
    return owesAcknowledgement ? segment(of: acknowledged..<acknowledged) : nil
  }

  private mutating func segment(of numbers: Range<Int>) -> ZabSegment {
    owesAcknowledgement = false
    return ZabSegment(
      source: port, destination: peer, first: numbers.lowerBound,
      packets: numbers.map { outbox[outbox.startIndex + $0 - acknowledged] }, received: received)
  }
}

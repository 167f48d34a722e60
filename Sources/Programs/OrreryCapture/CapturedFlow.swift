/// The bytes of a TCP connection between two nodes as their programs saw them, or the datagrams from one port to
/// another.
///
/// Bytes are recorded when a program writes and reads them, so segmentation and retransmission leave no trace, and what
/// a partition holds back counts as sent and not received.
package final class CapturedFlow {
  package struct Key: Hashable {
    package let client: Int
    package let server: Int
    package let ports: [UInt16]
    /// A number that tells successive connections between the same ports apart; nil for datagrams.
    package let token: UInt32?

    package init(
      client: (node: Int, port: UInt16), server: (node: Int, port: UInt16), token: UInt32?
    ) {
      (self.client, self.server) = (client.node, server.node)
      (ports, self.token) = ([client.port, server.port], token)
    }
  }

  /// The bytes of one direction of a connection, with the moments at which they were written and read.
  struct Stream {
    /// The offset in the stream at which one write or read ended, and the moment of that call.
    typealias Mark = (end: Int, moment: Moment)

    var bytes: [UInt8] = []
    var writes: [Mark] = []
    var reads: [Mark] = []
  }

  /// How many of the latest datagrams are searched for one that arrives, which keeps the cost of an arrival constant.
  private static let searchedDatagrams: Int = 1_024

  package let key: Key
  /// The flow's index in `RunCapture.flows`.
  package let number: Int
  package internal(set) var history: FlowHistory
  private(set) weak var capture: RunCapture?
  /// The stream that the client writes, followed by the stream that the server writes.
  var streams: [Stream] = [Stream(), Stream()]
  private(set) var datagrams: [(bytes: [UInt8], sent: Moment, received: Moment?)] = []
  /// The plain-text connection over which Orrery's TLS terminator relays this one to a mock; nil if there is none.
  private var relayed: CapturedFlow?

  init(_ key: Key, number: Int, in capture: RunCapture) {
    (self.key, self.number, self.capture) = (key, number, capture)
    history = FlowHistory(opened: capture.stamp())
  }

  package func write(_ bytes: [UInt8], byServer: Bool) {
    guard !bytes.isEmpty, let moment = capture?.stamp(keeping: bytes.count) else { return }
    let side: Int = byServer ? 1 : 0
    streams[side].bytes += bytes
    // A header and a body that are written one after the other are one message of an unknown protocol.
    // A terminator's closing alert stays apart from the reply, since clients need not read it.
    if relayed == nil, let last = streams[side].writes.last?.moment,
      last.serial + 1 == moment.serial,
      (last.event, last.time) == (moment.event, moment.time)
    {
      streams[side].writes.removeLast()
    }
    streams[side].writes.append((streams[side].bytes.count, moment))
  }

  package func read(_ count: Int, byServer: Bool) {
    let side: Int = byServer ? 0 : 1
    let start: Int = streams[side].reads.last?.end ?? 0
    guard count > 0, start < streams[side].bytes.count, let moment = capture?.stamp() else {
      return
    }
    streams[side].reads.append((start + count, moment))
  }

  package func send(datagram bytes: [UInt8]) {
    if let moment = capture?.stamp(keeping: bytes.count) { datagrams.append((bytes, moment, nil)) }
  }

  /// Records the arrival of a datagram.
  ///
  /// Among equal datagrams the latest is taken to have arrived, since earlier ones may be lost.
  package func receive(datagram bytes: [UInt8]) {
    let index: Int? = datagrams.suffix(Self.searchedDatagrams).lastIndex {
      $0.received == nil && $0.bytes == bytes
    }
    if let index { datagrams[index].received = capture?.stamp() }
  }

  /// Returns the flow that records the plain text which a TLS terminator relays for this connection; this flow's
  /// messages are then decoded from that text.
  package func plaintext(in capture: RunCapture) -> CapturedFlow {
    let flow: CapturedFlow = relayed ?? CapturedFlow(key, number: number, in: capture)
    relayed = flow
    return flow
  }

  /// A copy of this flow with plain text in place of TLS records; nil if it has no TLS, or the plain text is unknown.
  var readable: CapturedFlow? {
    guard let relayed, let capture else { return decrypted }
    return endToEnd(relayed, in: capture)
  }

  /// Combines the plain text that a TLS terminator relayed with the moments at which the real client wrote and read it.
  private func endToEnd(_ relayed: CapturedFlow, in capture: RunCapture) -> CapturedFlow {
    let whole: CapturedFlow = CapturedFlow(key, number: number, in: capture)
    whole.streams = relayed.streams
    var (writes, reads) = (streams[0].writes[...], streams[0].reads[...])
    whole.streams[0].writes = relayed.streams[0].writes.map { mark -> Stream.Mark in
      while let next = reads.dropFirst().first, next.moment < mark.moment { reads.removeFirst() }
      let end: Int = reads.first?.end ?? 0
      writes = writes.drop { $0.end < end }
      return (mark.end, writes.first?.moment ?? mark.moment)
    }
    (writes, reads) = (streams[1].writes[...], streams[1].reads[...])
    whole.streams[1].reads = relayed.streams[1].reads.compactMap { mark -> Stream.Mark? in
      writes = writes.drop { $0.moment < mark.moment }
      guard let end = writes.first?.end else { return nil }
      reads = reads.drop { $0.end < end }
      return reads.first.map { (mark.end, $0.moment) }
    }
    return whole
  }
}

/// A TCP connection between two nodes as their programs saw it, or the datagrams from one port to another.
///
/// Bytes are taken where a program writes and reads them, so segmentation and retransmission leave no trace,
/// and what a partition holds back counts as sent and not received.
package final class CapturedFlow {
  package struct Key: Hashable {
    package let client: Int
    package let server: Int
    package let ports: [UInt16]
    /// Tells connections between the same ports apart; nil for datagrams.
    package let token: UInt32?

    package init(
      client: (node: Int, port: UInt16), server: (node: Int, port: UInt16), token: UInt32?
    ) {
      (self.client, self.server) = (client.node, server.node)
      (ports, self.token) = ([client.port, server.port], token)
    }
  }

  /// One direction.
  struct Stream {
    /// Where the bytes of some call end, and when that was made.
    typealias Mark = (end: Int, moment: Moment)

    var bytes: [UInt8] = []
    var writes: [Mark] = []
    var reads: [Mark] = []
  }

  package let key: Key
  /// Its place among the flows of its run.
  package let number: Int
  package internal(set) var history: FlowHistory
  private(set) weak var capture: RunCapture?
  /// That of the client, and that of the server.
  var streams: [Stream] = [Stream(), Stream()]
  private(set) var datagrams: [(bytes: [UInt8], sent: Moment, received: Moment?)] = []
  /// The connection on which a TLS terminator relays this one.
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

  /// Of equal datagrams the latest is taken to have arrived, since earlier ones may be lost.
  package func receive(datagram bytes: [UInt8]) {
    let place: Int? = datagrams.suffix(1_024).lastIndex { $0.received == nil && $0.bytes == bytes }
    if let place { datagrams[place].received = capture?.stamp() }
  }

  /// The flow for the connection on which a TLS terminator relays this one, whose messages it then supplies.
  package func plaintext(in capture: RunCapture) -> CapturedFlow {
    let flow: CapturedFlow = relayed ?? CapturedFlow(key, number: number, in: capture)
    relayed = flow
    return flow
  }

  /// The same flow with the plain text of its TLS; nil if it has none, or that is not known.
  var readable: CapturedFlow? {
    guard let relayed, let capture else { return decrypted }
    return endToEnd(relayed, in: capture)
  }

  /// A relayed flow with the client's writes and reads in place of the terminator's.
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

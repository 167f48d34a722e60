/// A TCP connection between two nodes as their programs saw it, or the datagrams from one port to another.
///
/// Bytes are taken where a program writes and reads them, so segmentation and retransmission leave no trace,
/// and what a partition holds back counts as sent and not received.
package final class CapturedFlow {
  package struct Key: Hashable {
    let client: Int
    let server: Int
    let ports: [UInt16]
    /// Tells connections between the same ports apart; nil for datagrams.
    let token: UInt32?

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

  let key: Key
  private weak var capture: RunCapture?
  /// That of the client, and that of the server.
  private var streams: [Stream] = [Stream(), Stream()]
  private var datagrams: [(bytes: [UInt8], sent: Moment, received: Moment?)] = []
  /// The connection on which a TLS terminator relays this one.
  private var relayed: CapturedFlow?

  init(_ key: Key, in capture: RunCapture) { (self.key, self.capture) = (key, capture) }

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
    let flow: CapturedFlow = relayed ?? CapturedFlow(key, in: capture)
    relayed = flow
    return flow
  }

  /// A relayed flow with the client's writes and reads in place of the terminator's.
  private func endToEnd(_ relayed: CapturedFlow, in capture: RunCapture) -> CapturedFlow {
    let whole: CapturedFlow = CapturedFlow(key, in: capture)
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

  package var messages: [CapturedMessage] {
    if let relayed, let capture { return endToEnd(relayed, in: capture).messages }
    guard key.token != nil else {
      return datagrams.map { plain, sent, received in
        let bytes: [UInt8] = capture?.secrets.masking(plain) ?? plain
        return CapturedMessage(
          Decoded(opaque: bytes[...]), bytes: bytes[...], of: key, isRequest: true,
          times: (sent, received))
      }
    }
    let wire: WireProtocol? = WireProtocol(requests: streams[0].bytes, replies: streams[1].bytes)
    let (requests, replies) = (messages(of: 0, in: wire), messages(of: 1, in: wire))
    Self.pair(requests[...], with: replies[...])
    return requests + replies
  }

  private func messages(of side: Int, in wire: WireProtocol?) -> [CapturedMessage] {
    let secrets: Secrets = capture?.secrets ?? Secrets()
    var stream: Stream = streams[side]
    // A secret may span writes, and a decoder may cut it; but a short word may be part of the framing.
    stream.bytes = secrets.withoutWords.masking(stream.bytes)
    var (writes, reads) = (stream.writes[...], stream.reads[...])
    return stream.split(by: wire?.decoder(ofRequests: side == 0)).map { range, decoded in
      writes = writes.drop { $0.end <= range.lowerBound }
      reads = reads.drop { $0.end <= range.lowerBound }
      let message: CapturedMessage = CapturedMessage(
        Decoded(secrets.masking(decoded.text), as: decoded.role), bytes: stream.bytes[range],
        of: key, isRequest: side == 0,
        times: (
          writes[writes.startIndex].moment, reads.first { $0.end >= range.upperBound }?.moment
        ))
      message.opened = reads.first?.moment
      return message
    }
  }

  /// A reply answers the oldest request that its server has begun to read and not answered.
  private static func pair(
    _ requests: ArraySlice<CapturedMessage>, with replies: ArraySlice<CapturedMessage>
  ) {
    var open: ArraySlice<CapturedMessage> = requests.filter { $0.role != .oneWay }[...]
    for reply in replies where reply.role != .oneWay {
      let isRead = { (request: CapturedMessage) in request.opened.map { $0 < reply.sent } ?? false
      }
      // Only a decoder can tell a pipeline from requests without replies.
      while open.first?.role == .opaque, open.dropFirst().first.map(isRead) == true {
        open.removeFirst()
      }
      guard let request = open.first, isRead(request) else { continue }
      (request.reply, reply.request) = (reply, request)
      open.removeFirst()
    }
  }
}

extension CapturedFlow.Stream {
  /// A failed attempt may read all that is left, so this keeps the cost linear.
  private static let mostFailures: Int = 16

  /// Cuts all bytes into messages; what does not decode is opaque up to the end of its write.
  func split(by decoder: (any WireDecoder)?) -> [(Range<Int>, Decoded)] {
    var (decoder, parts): ((any WireDecoder)?, [(Range<Int>, Decoded)]) = (decoder, [])
    var (start, failures, writes) = (0, 0, writes[...])
    while start < bytes.count {
      var cursor: ByteCursor = ByteCursor(bytes[start...])
      if failures < Self.mostFailures, let decoded = decoder?.next(from: &cursor) {
        precondition(cursor.rest.startIndex > start, "a message has at least one byte")
        parts.append((start..<cursor.rest.startIndex, decoded))
      } else {
        writes = writes.drop { $0.end <= start }
        let range: Range<Int> = start..<writes[writes.startIndex].end
        parts.append((range, Decoded(opaque: bytes[range])))
        failures += 1
      }
      start = parts[parts.count - 1].0.upperBound
    }
    return parts
  }
}

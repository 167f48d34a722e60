/// Splits the bytes of a flow into messages, and pairs each reply with its request.
extension CapturedFlow {
  package var messages: [CapturedMessage] {
    if let readable { return readable.messages }
    guard key.token != nil else {
      return datagrams.map { plain, sent, received in
        let bytes: [UInt8] = capture?.secrets.masking(plain) ?? plain
        return CapturedMessage(
          UnknownProtocol.message(bytes[...]), bytes: bytes[...], of: self, isRequest: true,
          times: (sent, received))
      }
    }
    var decoder: (any WireDecoder)? = wire?.decoder(topics: capture?.topics ?? [:])
    let sides: [Splitter] = split(by: &decoder)
    let (requests, replies) = (messages(in: sides[0], of: 0), messages(in: sides[1], of: 1))
    Self.pair(requests.filter { $0.call == nil }[...], with: replies.filter { $0.call == nil }[...])
    Self.pairCalls(requests, with: replies)
    return requests + replies
  }

  /// Collects the names that Kafka's brokers have given for the IDs of topics.
  static func topics(in flows: [CapturedFlow]) -> KafkaDecoder.Topics {
    var decoder: (any WireDecoder)? = nil
    var topics: KafkaDecoder.Topics { (decoder as? KafkaDecoder)?.topics ?? [:] }
    for flow in flows {
      let plain: CapturedFlow = flow.readable ?? flow
      guard plain.wire == .kafka else { continue }
      decoder = KafkaDecoder(topics: topics)
      _ = plain.split(by: &decoder)
    }
    return topics
  }

  private var wire: WireProtocol? {
    WireProtocol(requests: streams[0].bytes, replies: streams[1].bytes)
  }

  private func split(by decoder: inout (any WireDecoder)?) -> [Splitter] {
    // A secret may span writes, and a decoder may cut it; but a short word may be part of the framing.
    let secrets: Secrets = capture?.secrets.withoutWords ?? Secrets()
    var sides: [Splitter] = streams.map {
      Splitter(bytes: secrets.masking($0.bytes), writes: $0.writes[...])
    }
    while let first = sides.compactMap(\.writes.first?.moment).min() {
      let isRequest: Bool = sides[0].writes.first?.moment == first
      sides[isRequest ? 0 : 1].cut(by: &decoder, isRequest: isRequest)
    }
    return sides
  }

  private func messages(in splitter: Splitter, of side: Int) -> [CapturedMessage] {
    let secrets: Secrets = capture?.secrets ?? Secrets()
    var reads: ArraySlice<Stream.Mark> = streams[side].reads[...]
    return splitter.parts.map { range, sent, decoded in
      reads = reads.drop { $0.end <= range.lowerBound }
      let message: CapturedMessage = CapturedMessage(
        decoded.finished(masking: secrets),
        bytes: splitter.bytes[range], of: self, isRequest: side == 0,
        times: (sent, reads.first { $0.end >= range.upperBound }?.moment))
      message.opened = reads.first?.moment
      return message
    }
  }

  /// Pairs messages that have call IDs.
  ///
  /// A reply answers the latest request with its ID, and the last reply of a stream replaces earlier ones.
  private static func pairCalls(_ requests: [CapturedMessage], with replies: [CapturedMessage]) {
    var (rest, calls): (ArraySlice<CapturedMessage>, [Int?: CapturedMessage]) = (requests[...], [:])
    for reply in replies {
      while let request = rest.first, request.sent < reply.sent {
        if request.role != .oneWay { calls[request.call] = request }
        rest.removeFirst()
      }
      for call in reply.otherCalls where calls[call]?.reply == nil {
        calls[call]?.reply = reply
        reply.request = calls[call]
      }
      guard reply.role != .oneWay, ![nil, Decoded.noCall].contains(reply.call) else { continue }
      reply.request = calls[reply.call]
      reply.request?.reply = reply
    }
  }

  /// Pairs messages without call IDs.
  ///
  /// A reply answers the oldest request that the server has begun to read and has not answered.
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

/// Splits the bytes of one direction into messages; bytes that do not decode become an opaque message up to the end of
/// their write.
private struct Splitter {
  /// After this many failures the decoder is no longer tried.
  ///
  /// A failed attempt may read all remaining bytes, so this keeps the cost linear.
  private static let mostFailures: Int = 16

  let bytes: [UInt8]
  /// The writes whose bytes are not all part of a message yet.
  var writes: ArraySlice<CapturedFlow.Stream.Mark>
  var parts: [(range: Range<Int>, sent: Moment, decoded: Decoded)] = []
  var failures: Int = 0

  mutating func cut(by decoder: inout (any WireDecoder)?, isRequest: Bool) {
    let start: Int = parts.last?.range.upperBound ?? 0
    var (end, sent): (Int, Moment) = writes[writes.startIndex]
    var cursor: ByteCursor = ByteCursor(bytes[start...])
    if failures < Self.mostFailures,
      let decoded = decoder?.next(from: &cursor, isRequest: isRequest)
    {
      end = bytes.count - cursor.rest.count
      precondition(end > start, "a message has at least one byte")
      parts.append((start..<end, sent, decoded))
    } else if end > start {
      parts.append((start..<end, sent, UnknownProtocol.message(bytes[start..<end])))
      failures += 1
    }
    writes = writes.drop { $0.end <= end }
  }
}

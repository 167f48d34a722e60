/// Cuts the bytes of a flow into messages, and pairs them.
extension CapturedFlow {
  package var messages: [CapturedMessage] {
    if let readable { return readable.messages }
    guard key.token != nil else {
      return datagrams.map { plain, sent, received in
        let bytes: [UInt8] = capture?.secrets.masking(plain) ?? plain
        return CapturedMessage(
          Decoded(opaque: bytes[...]), bytes: bytes[...], of: self, isRequest: true,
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
        Decoded(secrets.masking(decoded.text), as: decoded.role, isError: decoded.isError),
        bytes: stream.bytes[range], of: self, isRequest: side == 0,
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

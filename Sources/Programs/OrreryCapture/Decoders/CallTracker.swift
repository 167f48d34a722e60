/// Pairs requests with replies on a connection of HTTP/2 or Kafka during the run, for the faults that hit a reply.
///
/// Those protocols must be decoded for that: a write need not be a reply, replies may come in any order, and a
/// request's name is compressed or a number.
package struct CallTracker {
  /// A request that a client has sent on the connection.
  package struct Call {
    /// The request as a story shows it, but without its secrets masked.
    package let text: String
    /// The request's frames, up to `keptBytes`.
    let bytes: [UInt8]
    let summary: RequestSummary
  }

  /// What the first bytes of a connection say about whether its calls need tracking.
  package enum Opening {
    case tracked(CallTracker)
    case undecided, other
  }

  /// How many bytes of a request are kept for faults to match against, which bounds the memory for large uploads.
  private static let keptBytes: Int = 65_536

  private var decoder: any WireDecoder
  /// The bytes of incomplete frames, first from the client and then from the server.
  private var buffers: [[UInt8]] = [[], []]
  private var open: [Int: Call] = [:]
  package private(set) var latest: Call?
  /// How often `latest` has changed.
  package private(set) var requestCount: Int = 0

  package var awaitsReply: Bool { !open.isEmpty }

  /// Tells from a client's first bytes whether it speaks HTTP/2 or Kafka; one byte rules out most other protocols.
  package static func opening(_ bytes: [UInt8]) -> Opening {
    var cursor: ByteCursor = ByteCursor(bytes[...])
    if bytes.starts(with: HTTP2Decoder.preface) {
      return .tracked(CallTracker(decoder: HTTP2Decoder()))
    }
    guard bytes.first == 0 else {
      return HTTP2Decoder.preface.starts(with: bytes) ? .undecided : .other
    }
    guard let size = cursor.bigEndian(4),
      bytes.count >= min(size + 4, KafkaDecoder.recognitionLength)
    else {
      return .undecided
    }
    return KafkaDecoder.begins(bytes[...])
      ? .tracked(CallTracker(decoder: KafkaDecoder(topics: [:]))) : .other
  }

  /// Takes the next bytes of one direction, and returns the calls that they answer, each with the text of its reply.
  package mutating func add(_ bytes: [UInt8], isRequest: Bool) -> [(call: Call, reply: String)] {
    let side: Int = isRequest ? 0 : 1
    buffers[side] += bytes
    var (start, answered): (Int, [(call: Call, reply: String)]) = (0, [])
    while true {
      var cursor: ByteCursor = ByteCursor(buffers[side][start...])
      guard let decoded = decoder.next(from: &cursor, isRequest: isRequest) else { break }
      let frames: ArraySlice<UInt8> = buffers[side][start...].dropLast(cursor.rest.count)
      start += frames.count
      guard let id = decoded.call, id != Decoded.noCall else { continue }
      let call: Call? = open.removeValue(forKey: id)
      if !isRequest, let call { answered.append((call, decoded.text)) }
      guard isRequest, !decoded.cancelsCall else { continue }
      // The end of a stream says less than the message before it.
      let named: Call? = decoded.onlyEndsStream ? call : nil
      let earlier: [UInt8] = call?.bytes ?? []
      latest = Call(
        text: named?.text ?? decoded.text,
        bytes: earlier + frames.prefix(Self.keptBytes - earlier.count),
        summary: named?.summary ?? RequestSummary(of: decoded))
      open[id] = latest
      requestCount += 1
    }
    if start > 0 { buffers[side].removeFirst(start) }
    return answered
  }
}

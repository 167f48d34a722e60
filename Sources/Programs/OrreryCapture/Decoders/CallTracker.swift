/// Follows the calls on a connection of HTTP/2 or Kafka while it runs.
///
/// There a write need not be a reply, a reply need not answer the last request, and a name is not in the bytes.
package struct CallTracker {
  package struct Call {
    /// As a story shows it, but with its secrets.
    package let text: String
    /// The start of its bytes.
    package let bytes: [UInt8]
  }

  package enum Opening {
    case tracked(CallTracker)
    case undecided, other
  }

  private static let keptBytes: Int = 65_536

  private var decoder: any WireDecoder
  /// What the client and the server have sent of frames that are not whole yet.
  private var buffers: [[UInt8]] = [[], []]
  private var open: [Int: Call] = [:]
  package private(set) var latest: Call?

  package var awaitsReply: Bool { !open.isEmpty }

  /// What the first bytes of a client tell; for most protocols one is enough.
  package static func opening(_ bytes: [UInt8]) -> Opening {
    var cursor: ByteCursor = ByteCursor(bytes[...])
    if bytes.starts(with: HTTP2Decoder.preface) {
      return .tracked(CallTracker(decoder: HTTP2Decoder()))
    }
    guard bytes.first == 0 else {
      return HTTP2Decoder.preface.starts(with: bytes) ? .undecided : .other
    }
    guard let size = cursor.bigEndian(4), bytes.count >= min(size + 4, KafkaDecoder.telling) else {
      return .undecided
    }
    return KafkaDecoder.begins(bytes[...])
      ? .tracked(CallTracker(decoder: KafkaDecoder(topics: [:]))) : .other
  }

  /// Takes the next bytes of one direction, and returns the calls that they answer, with the words of each reply.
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
      guard isRequest, !decoded.isError else { continue }
      // The end of a stream says less than the message before it.
      let text: String = decoded.text.hasSuffix(" ends") ? call?.text ?? decoded.text : decoded.text
      let earlier: [UInt8] = call?.bytes ?? []
      latest = Call(text: text, bytes: earlier + frames.prefix(Self.keptBytes - earlier.count))
      open[id] = latest
    }
    if start > 0 { buffers[side].removeFirst(start) }
    return answered
  }
}

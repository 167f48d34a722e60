/// Decodes HTTP/1 messages into the method and target, or the status, followed by the start of the body.
///
/// Headers are left out, since they may hold credentials.
struct HTTPDecoder: WireDecoder {
  /// A body with more chunks than this counts as a stream, such as a watch, and each chunk as a message.
  private static let mostChunks: Int = 8
  /// The lowest status code that reports an error.
  private static let firstErrorStatus: Int = 400

  /// The framers of the client's and the server's streamed body; nil while that side is not within one.
  private var streams: [HTTPFramer?] = [nil, nil]

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    let side: Int = isRequest ? 0 : 1
    if var stream = streams[side] {
      guard let chunk = stream.chunk(from: &cursor) else { return nil }
      streams[side] = chunk.isEmpty ? nil : stream
      return Decoded(chunk.isEmpty ? "the end of a body" : Decoded(opaque: chunk).text, as: .oneWay)
    }
    var framer: HTTPFramer = HTTPFramer(isRequest: isRequest)
    guard let words = framer.head(from: &cursor) else { return nil }
    guard isRequest else { return response(words[1].printable, framedBy: framer, from: &cursor) }
    let method: String = words[0].printable
    let target: String = words[1].printable
    guard let body = body(framedBy: framer, from: &cursor, of: side) else { return nil }
    return Decoded(Self.text("\(method) \(target)", with: body), operation: method, key: target)
  }

  /// Decodes the rest of a response whose head `framer` has read.
  private mutating func response(
    _ status: String, framedBy framer: HTTPFramer, from cursor: inout ByteCursor
  ) -> Decoded? {
    // An informational response precedes the real one, except for 101, which switches protocols.
    if status.hasPrefix("1") { return Decoded(status, as: status == "101" ? .ordinary : .oneWay) }
    let isError: Bool = framer.status >= Self.firstErrorStatus
    // The response to HEAD announces a body that does not follow.
    if cursor.rest.isEmpty || cursor.rest.starts(with: "HTTP/1.".utf8) {
      return Decoded(status, isError: isError)
    }
    if case .content(let length) = framer.part, case let count = cursor.rest.count, count < length {
      return cursor.take(count).map {
        Decoded(Self.text("\(status) (\(count) of \(length) bytes)", with: $0), isError: isError)
      }
    }
    return body(framedBy: framer, from: &cursor, of: 1).map {
      Decoded(Self.text(status, with: $0), isError: isError)
    }
  }

  private static func text(_ head: String, with body: ArraySlice<UInt8>) -> String {
    body.isEmpty ? head : "\(head) \(Decoded(opaque: body).text)"
  }

  /// Takes the body after a head, or returns nil if it is cut short.
  ///
  /// A chunked body that is long or unfinished begins a stream instead, and counts as empty.
  private mutating func body(
    framedBy start: HTTPFramer, from cursor: inout ByteCursor, of side: Int
  ) -> ArraySlice<UInt8>? {
    var framer: HTTPFramer = start
    if framer.isInContent {
      let content: ArraySlice<UInt8>? = framer.piece(from: &cursor)
      if case .content = framer.part { return nil }
      return content
    }
    guard framer.part == .chunkSize else { return [] }
    var ahead: ByteCursor = cursor
    var body: ArraySlice<UInt8> = []
    for _ in 0...Self.mostChunks {
      guard let chunk = framer.chunk(from: &ahead) else { break }
      guard !chunk.isEmpty else {
        cursor = ahead
        return body
      }
      body += chunk
    }
    streams[side] = start
    return []
  }
}

extension HTTPFramer {
  /// Takes one line or run of content; returns nil if there are no bytes left, or if they are malformed.
  fileprivate mutating func piece(from cursor: inout ByteCursor) -> ArraySlice<UInt8>? {
    var rest: ArraySlice<UInt8> = cursor.rest
    guard !rest.isEmpty else { return nil }
    let count: Int = take(from: &rest).count
    return part == .malformed ? nil : cursor.take(count)
  }

  /// Takes a whole head and returns the words of its start line, of which there are at least two.
  fileprivate mutating func head(from cursor: inout ByteCursor) -> [ArraySlice<UInt8>]? {
    guard piece(from: &cursor) != nil, part == .field, let startLine = completedLine else {
      return nil
    }
    while isInHead { guard piece(from: &cursor) != nil else { return nil } }
    return startLine.split(separator: UInt8(ascii: " "))
  }

  /// Takes a whole chunk and returns its content; the last chunk is empty, and takes the trailers with it.
  fileprivate mutating func chunk(from cursor: inout ByteCursor) -> ArraySlice<UInt8>? {
    assert(part == .chunkSize)
    var content: ArraySlice<UInt8> = []
    repeat {
      let isContent: Bool = isInContent
      guard let bytes = piece(from: &cursor) else { return nil }
      if isContent { content = bytes }
    } while part != .end && (part != .chunkSize || completedLine == nil)
    return content
  }
}

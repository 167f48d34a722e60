/// Decodes HTTP/1 messages into the method and target, or the status, followed by the start of the body.
///
/// Headers are left out, since they may hold credentials.
struct HTTPDecoder: WireDecoder {
  /// A body with more chunks than this counts as a stream, such as a watch, and each chunk as a message.
  private static let mostChunks: Int = 8
  /// The methods by what RFC 9110 promises of them; it promises nothing of `POST`, nor RFC 5789 of `PATCH`.
  static let methods: [String: RequestMeaning] = RequestMeaning.table([
    (RequestMeaning(.reads), "GET HEAD OPTIONS"), (RequestMeaning(.overwrites), "PUT"),
    (RequestMeaning(.writesOnce), "DELETE"), (RequestMeaning(.accumulates), "POST PATCH"),
  ])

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
    return Decoded(
      Self.text("\(method) \(target)", with: body), operation: method, key: target,
      meaning: Self.methods[method])
  }

  /// Sums up a live request; nil unless it begins with a whole request line.
  static func summary(startOf request: ArraySlice<UInt8>) -> RequestSummary? {
    let version: String.UTF8View = " HTTP/1.".utf8
    let line: ArraySlice<UInt8> = request.prefix { $0 >= UInt8(ascii: " ") }
    guard line.dropLast().suffix(version.count).elementsEqual(version) else { return nil }
    let method: ArraySlice<UInt8> = line.prefix { $0 != UInt8(ascii: " ") }
    var summary: RequestSummary = RequestSummary(
      verb: method, meaning: methods[method.inCapitals] ?? .unknown)
    summary.isHTTP = true
    return summary
  }

  static func error(startOf reply: ArraySlice<UInt8>) -> ReplyError? {
    guard case .status(let status) = HTTPResponseStart(reply) else { return nil }
    return ReplyError(httpStatus: status)
  }

  /// Decodes the rest of a response whose head `framer` has read.
  private mutating func response(
    _ status: String, framedBy framer: HTTPFramer, from cursor: inout ByteCursor
  ) -> Decoded? {
    // An informational response precedes the real one, except for 101, which switches protocols.
    if status.hasPrefix("1") { return Decoded(status, as: status == "101" ? .ordinary : .oneWay) }
    let error: ReplyError? = ReplyError(httpStatus: framer.status)
    // The response to HEAD announces a body that does not follow.
    if cursor.rest.isEmpty || cursor.rest.starts(with: "HTTP/1.".utf8) {
      return Decoded(status, error: error)
    }
    if case .content(let length) = framer.part, case let count = cursor.rest.count, count < length {
      return cursor.take(count).map {
        Decoded(Self.text("\(status) (\(count) of \(length) bytes)", with: $0), error: error)
      }
    }
    return body(framedBy: framer, from: &cursor, of: 1).map {
      Decoded(Self.text(status, with: $0), error: error)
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

/// What the first bytes of a live reply say about whether it is a response of HTTP/1.
package enum HTTPResponseStart: Equatable {
  case status(Int)
  /// The bytes are the start of a status line whose code is yet to come.
  case incomplete
  case foreign

  /// The length of a status line up to the end of its code, which is all that is read.
  package static let length: Int = "HTTP/1.1 500".utf8.count
  private static let codeLength: Int = 3
  /// The statuses after which the request goes on; 101 is among them, but switches protocols.
  private static let informational: Range<Int> = 100..<200
  private static let switchingProtocols: Int = 101

  package init(_ bytes: ArraySlice<UInt8>) {
    if !zip(bytes, "HTTP/1.".utf8).allSatisfy(==) {
      self = .foreign
    } else if bytes.count < Self.length {
      self = .incomplete
    } else {
      let code: ArraySlice<UInt8> = bytes.prefix(Self.length).suffix(Self.codeLength)
      self = Int(String(decoding: code, as: UTF8.self)).map(Self.status) ?? .foreign
    }
  }

  /// Whether some bytes are only `100 Continue` or the like, after which the request goes on.
  package static func isInterim(_ bytes: [UInt8]) -> Bool {
    guard case .status(let status) = Self(bytes[...]), informational.contains(status),
      status != switchingProtocols
    else { return false }
    return bytes.firstRange(of: Array("\r\n\r\n".utf8)).map { $0.upperBound == bytes.count } ?? true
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

/// HTTP/1.0 and 1.1: the method and target or the status, and the start of the body, without headers.
struct HTTPDecoder: WireDecoder {
  /// A body with more chunks is a stream, each chunk of which is a message.
  private static let mostChunks: Int = 8

  /// Whether the client, and whether the server, is within such a stream.
  private var isStreaming: [Bool] = [false, false]

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    let side: Int = isRequest ? 0 : 1
    guard !isStreaming[side] else {
      guard let chunk = Self.chunk(from: &cursor) else { return nil }
      isStreaming[side] = !chunk.isEmpty
      return Decoded(chunk.isEmpty ? "the end of a body" : Decoded(opaque: chunk).text, as: .oneWay)
    }
    guard let words = cursor.line()?.split(separator: 32), words.count >= (isRequest ? 3 : 2),
      words[isRequest ? 2 : 0].starts(with: "HTTP/1.".utf8),
      let (length, isChunked) = Self.headers(from: &cursor)
    else { return nil }
    let head: String = (isRequest ? words[0].printable + " " : "") + words[1].printable
    if !isRequest, head.hasPrefix("1") {
      return Decoded(head, as: head == "101" ? .ordinary : .oneWay)
    }
    // The reply to HEAD announces a body that does not follow.
    let lacksBody: Bool =
      ["204", "304"].contains(head) || cursor.rest.isEmpty
      || cursor.rest.starts(with: "HTTP/1.".utf8)
    let isError: Bool = !isRequest && (Int(head) ?? 0) >= 400
    if !isRequest, lacksBody { return Decoded(head, isError: isError) }
    if !isRequest, !isChunked, let length, case let count = cursor.rest.count, count < length {
      return cursor.take(count).map {
        Decoded(
          "\(head) (\(count) of \(length) bytes) \(Decoded(opaque: $0).text)", isError: isError)
      }
    }
    let body: ArraySlice<UInt8>? =
      isChunked
      ? chunks(from: &cursor, of: side) : cursor.take(length ?? (isRequest ? 0 : cursor.rest.count))
    return body.map {
      Decoded($0.isEmpty ? head : "\(head) \(Decoded(opaque: $0).text)", isError: isError)
    }
  }

  private static func headers(from cursor: inout ByteCursor) -> (length: Int?, isChunked: Bool)? {
    var (length, isChunked): (Int?, Bool) = (nil, false)
    while let line = cursor.line() {
      guard !line.isEmpty else { return (length, isChunked) }
      let text: String = line.printable.lowercased()
      if text.hasPrefix("content-length:") { length = line.dropFirst(15).number() }
      if text.hasPrefix("transfer-encoding:") { isChunked = text.hasSuffix("chunked") }
    }
    return nil
  }

  private mutating func chunks(from cursor: inout ByteCursor, of side: Int) -> ArraySlice<UInt8> {
    var (ahead, body): (ByteCursor, ArraySlice<UInt8>) = (cursor, [])
    for _ in 0...Self.mostChunks {
      guard let chunk = Self.chunk(from: &ahead) else { break }
      guard !chunk.isEmpty else {
        cursor = ahead
        return body
      }
      body += chunk
    }
    isStreaming[side] = true
    return []
  }

  /// The last chunk is empty, and takes the trailers with it.
  private static func chunk(from cursor: inout ByteCursor) -> ArraySlice<UInt8>? {
    guard let size = cursor.line()?.prefix(while: { $0 != UInt8(ascii: ";") }).number(radix: 16),
      let bytes = cursor.take(size)
    else { return nil }
    return (size == 0 ? headers(from: &cursor) != nil : cursor.line()?.isEmpty == true)
      ? bytes : nil
  }
}

/// Reads one request of HTTP/1.1 (RFC 9112) from bytes that arrive in any pieces.
struct HTTPReader {
  private enum Part: Equatable {
    case requestLine, field
    /// So many bytes of the body or of a chunk are missing.
    case content(Int)
    case chunkSize, chunkEnd, trailer, end
  }

  /// The most bytes of a head with its trailer or of one line, and those of a body.
  private static let (mostOfHead, mostOfBody): (Int, Int) = (64 << 10, 1 << 20)

  /// As far as it has been read.
  private(set) var request: HTTPRequest = HTTPRequest()
  private var part: Part = .requestLine
  private var line: [UInt8] = []
  private var headSize: Int = 0
  private var length: Int?
  private var isChunked: Bool = false
  private var expectsGoAhead: Bool = false

  var isComplete: Bool { part == .end }
  var hasBegun: Bool { part != .requestLine || !line.isEmpty }

  /// Whether the client waits for `100 Continue`; true only once.
  mutating func takeExpectation() -> Bool {
    guard expectsGoAhead, part != .field else { return false }
    expectsGoAhead = false
    return !isComplete
  }

  /// Takes bytes up to the end of the request, and returns how many that were.
  mutating func read(_ bytes: [UInt8]) throws(HTTPResponse) -> Int {
    var rest: ArraySlice<UInt8> = bytes[...]
    while !isComplete, !rest.isEmpty {
      if case .content(let missing) = part {
        let count: Int = min(missing, rest.count)
        request.body += rest.prefix(count)
        rest = rest.dropFirst(count)
        part = count < missing ? .content(missing - count) : isChunked ? .chunkEnd : .end
        continue
      }
      let piece: ArraySlice<UInt8> = rest.prefix { $0 != 10 }
      let isEnded: Bool = piece.count < rest.count
      line += piece
      rest = rest.dropFirst(piece.count + 1)
      if ![.chunkSize, .chunkEnd].contains(part) { headSize += piece.count + (isEnded ? 1 : 0) }
      guard max(headSize, line.count) <= Self.mostOfHead else {
        throw HTTPResponse(.contentTooLarge, text: "the head of a request is limited to 64 KiB")
      }
      guard isEnded else { continue }
      let whole: [UInt8] = line.last == 13 ? line.dropLast() : line
      line = []
      try take(line: whole)
    }
    return bytes.count - rest.count
  }

  private static func refusal(_ text: String) -> HTTPResponse {
    HTTPResponse(.badRequest, text: text)
  }

  private mutating func take(line: [UInt8]) throws(HTTPResponse) {
    switch part {
    case .requestLine: if !line.isEmpty { try take(requestLine: line) }
    case .field: if line.isEmpty { try endHead() } else { try take(field: line) }
    case .chunkSize:
      let size: Int = try Self.size(line.prefix { $0 != UInt8(ascii: ";") }, radix: 16)
      try admit(size)
      part = size == 0 ? .trailer : .content(size)
    case .chunkEnd:
      guard line.isEmpty else { throw Self.refusal("a chunk is longer than its size says") }
      part = .chunkSize
    case .trailer: if line.isEmpty { part = .end }
    case .content, .end: preconditionFailure("these are no lines")
    }
  }

  private mutating func take(requestLine: [UInt8]) throws(HTTPResponse) {
    let words: [String] = requestLine.split(separator: 32).map { Self.text($0) }
    guard words.count == 3, ["HTTP/1.1", "HTTP/1.0"].contains(words[2]) else {
      throw Self.refusal("a request begins with a line such as GET /healed HTTP/1.1")
    }
    var target: Substring = words[1][...]
    if target.hasPrefix("http://") { target = target.dropFirst(7).drop { $0 != "/" } }
    let path: Substring = target.prefix { $0 != "?" }
    request.method = words[0]
    request.keepsAlive = words[2] == "HTTP/1.1"
    request.path = String(path)
    request.query = String(target.dropFirst(path.count + 1))
    part = .field
  }

  private mutating func take(field: [UInt8]) throws(HTTPResponse) {
    let name: ArraySlice<UInt8> = field.prefix { $0 != UInt8(ascii: ":") }
    guard (1..<field.count).contains(name.count), name.allSatisfy({ $0 > 32 }) else {
      throw Self.refusal("a header must be a name, a colon and a value")
    }
    let value: ArraySlice<UInt8> = field.dropFirst(name.count + 1)
    let words: [String] = value.split(separator: UInt8(ascii: ",")).map {
      Self.text($0).lowercased()
    }
    switch Self.text(name).lowercased() {
    case "content-length":
      let size: Int = try Self.size(value, radix: 10)
      guard length ?? size == size else { throw Self.refusal("the request has two lengths") }
      length = size
    case "transfer-encoding":
      guard words == ["chunked"], !isChunked else {
        throw Self.refusal("the only transfer encoding is chunked")
      }
      isChunked = true
    case "connection":
      request.keepsAlive =
        !words.contains("close") && (request.keepsAlive || words.contains("keep-alive"))
    case "expect": expectsGoAhead = words.contains("100-continue")
    default: break
    }
  }

  private mutating func endHead() throws(HTTPResponse) {
    guard !isChunked || length == nil else {
      throw Self.refusal("a request has either a length or chunks")
    }
    let size: Int = length ?? 0
    try admit(size)
    part = isChunked ? .chunkSize : size > 0 ? .content(size) : .end
  }

  private func admit(_ size: Int) throws(HTTPResponse) {
    guard size > Self.mostOfBody - request.body.count else { return }
    throw HTTPResponse(.contentTooLarge, text: "the body of a request is limited to 1 MiB")
  }

  /// A number too large for an integer is beyond every limit.
  private static func size(_ bytes: ArraySlice<UInt8>, radix: Int) throws(HTTPResponse) -> Int {
    let digits: String = text(bytes)
    guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && $0.hexDigitValue ?? radix < radix })
    else { throw refusal("the length of a body or a chunk must be a number") }
    return Int(digits, radix: radix) ?? .max
  }

  /// Without the blanks and tabs around it.
  private static func text(_ bytes: ArraySlice<UInt8>) -> String {
    var inner: ArraySlice<UInt8> = bytes.drop { $0 == 32 || $0 == 9 }
    while inner.last == 32 || inner.last == 9 { inner.removeLast() }
    return String(decoding: inner, as: UTF8.self)
  }
}

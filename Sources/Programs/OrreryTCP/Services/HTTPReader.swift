import OrreryCapture

/// Collects one request to the control interface, and refuses one that is ambiguous or too large.
///
/// `HTTPFramer` finds the request's parts. This type adds the stricter checks that a server owes its clients.
struct HTTPReader {
  /// The most bytes of the head and the trailer together, which bounds the memory that a client can take.
  private static let mostOfHead: Int = 64 << 10
  /// The most bytes of a body, which is held in memory whole.
  private static let mostOfBody: Int = 1 << 20
  private static let space: UInt8 = UInt8(ascii: " ")
  private static let tab: UInt8 = UInt8(ascii: "\t")

  /// The request, as far as it has been read.
  private(set) var request: HTTPRequest = HTTPRequest()
  private var framer: HTTPFramer = HTTPFramer(isRequest: true)
  private var headSize: Int = 0
  private var expectsGoAhead: Bool = false

  var isComplete: Bool { framer.part == .end }
  var hasBegun: Bool { framer.hasBegun }

  /// Returns true, once, when the client has sent the head and waits for `100 Continue`.
  mutating func takeExpectation() -> Bool {
    guard expectsGoAhead, !framer.isInHead else { return false }
    expectsGoAhead = false
    return !isComplete
  }

  /// Consumes bytes up to the end of the request and returns their number; throws the response to a bad request.
  mutating func read(_ bytes: [UInt8]) throws(HTTPResponse) -> Int {
    var rest: ArraySlice<UInt8> = bytes[...]
    while !isComplete, !rest.isEmpty {
      let before: HTTPFramer = framer
      let piece: ArraySlice<UInt8> = framer.take(from: &rest)
      guard !before.isInContent else {
        request.body += piece
        continue
      }
      if ![.chunkSize, .chunkEnd].contains(before.part) { headSize += piece.count }
      let isLineTooLong: Bool = framer.part == .malformed && framer.completedLine == nil
      guard headSize <= Self.mostOfHead, !isLineTooLong else {
        throw HTTPResponse(.contentTooLarge, text: "the head of a request is limited to 64 KiB")
      }
      if let line = framer.completedLine { try take(line: line, after: before) }
      assert(framer.part != .malformed, "every line that the framer rejects is refused")
    }
    return bytes.count - rest.count
  }

  private static func refusal(_ text: String) -> HTTPResponse {
    HTTPResponse(.badRequest, text: text)
  }

  /// Checks a line that the framer has just read; `before` is the framer's state before that line.
  private mutating func take(line: ArraySlice<UInt8>, after before: HTTPFramer) throws(HTTPResponse)
  {
    switch before.part {
    case .startLine: if !line.isEmpty { try take(requestLine: line) }
    case .field: if line.isEmpty { try endHead() } else { try take(field: line, after: before) }
    case .chunkSize: try admit(Self.size(line.prefix { $0 != UInt8(ascii: ";") }, radix: 16))
    case .chunkEnd:
      guard line.isEmpty else { throw Self.refusal("a chunk is longer than its size says") }
    case .trailer: break
    case .content, .contentUntilClose, .end, .malformed: preconditionFailure("these are no lines")
    }
  }

  private mutating func take(requestLine: ArraySlice<UInt8>) throws(HTTPResponse) {
    let words: [String] = requestLine.split(separator: Self.space).map { Self.text($0) }
    guard framer.part != .malformed, words.count == 3, ["HTTP/1.1", "HTTP/1.0"].contains(words[2])
    else {
      throw Self.refusal("a request begins with a line such as GET /healed HTTP/1.1")
    }
    var target: Substring = words[1][...]
    if target.hasPrefix("http://") { target = target.trimmingPrefix("http://").drop { $0 != "/" } }
    let path: Substring = target.prefix { $0 != "?" }
    request.method = words[0]
    request.keepsAlive = words[2] == "HTTP/1.1"
    request.path = String(path)
    request.query = String(target.dropFirst(path.count + 1))
  }

  private mutating func take(field: ArraySlice<UInt8>, after before: HTTPFramer)
    throws(HTTPResponse)
  {
    let name: ArraySlice<UInt8> = field.prefix { $0 != UInt8(ascii: ":") }
    guard (1..<field.count).contains(name.count), name.allSatisfy({ $0 > Self.space }) else {
      throw Self.refusal("a header must be a name, a colon and a value")
    }
    let value: ArraySlice<UInt8> = field.dropFirst(name.count + 1)
    let words: [String] = value.split(separator: UInt8(ascii: ",")).map {
      Self.text($0).lowercased()
    }
    switch Self.text(name).lowercased() {
    case "content-length":
      let size: Int = try Self.size(value, radix: 10)
      guard before.length ?? size == size else { throw Self.refusal("the request has two lengths") }
      // The framer has no length if the number overflows an integer.
      if framer.length == nil { try admit(size) }
    case "transfer-encoding":
      guard words == ["chunked"], framer.isChunked, !before.isChunked else {
        throw Self.refusal("the only transfer encoding is chunked")
      }
    case "connection":
      request.keepsAlive =
        !words.contains("close") && (request.keepsAlive || words.contains("keep-alive"))
    case "expect": expectsGoAhead = words.contains("100-continue")
    default: break
    }
  }

  private func endHead() throws(HTTPResponse) {
    guard !framer.isChunked || framer.length == nil else {
      throw Self.refusal("a request has either a length or chunks")
    }
    try admit(framer.length ?? 0)
  }

  /// Refuses the request if `size` further bytes would make its body too large.
  private func admit(_ size: Int) throws(HTTPResponse) {
    guard size > Self.mostOfBody - request.body.count else { return }
    throw HTTPResponse(.contentTooLarge, text: "the body of a request is limited to 1 MiB")
  }

  /// Parses the length of a body or a chunk; one that overflows an integer becomes `Int.max`.
  private static func size(_ bytes: ArraySlice<UInt8>, radix: Int) throws(HTTPResponse) -> Int {
    let digits: String = text(bytes)
    guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && $0.hexDigitValue ?? radix < radix })
    else { throw refusal("the length of a body or a chunk must be a number") }
    return Int(digits, radix: radix) ?? .max
  }

  /// Decodes bytes as text, without the spaces and tabs around them.
  private static func text(_ bytes: ArraySlice<UInt8>) -> String {
    var inner: ArraySlice<UInt8> = bytes.drop { $0 == space || $0 == tab }
    while inner.last == space || inner.last == tab { inner.removeLast() }
    return String(decoding: inner, as: UTF8.self)
  }
}

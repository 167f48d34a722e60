/// Finds the boundaries of one HTTP/1 message (RFC 9112) in bytes that arrive in pieces of any size.
///
/// It stores no body and validates only what framing needs. Callers that need more inspect `completedLine`.
package struct HTTPFramer {
  /// The part of the message to which the next byte belongs.
  package enum Part: Equatable {
    case startLine, field
    /// The body or a chunk, of which this many bytes are still missing.
    case content(Int)
    case contentUntilClose, chunkSize, chunkEnd, trailer, end
    /// The bytes cannot be framed as HTTP/1.
    case malformed
  }

  /// The longest line that is buffered, which bounds the memory spent on a stream of another protocol.
  private static let longestLine: Int = 64 << 10
  /// How requests with the common methods begin.
  private static let usualStarts: [[UInt8]] =
    ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"].map { Array("\($0) /".utf8) }
  /// The ASCII range of the bytes in a method's name, which covers capitals, digits, `-` and `_`.
  private static let methodBytes: ClosedRange<UInt8> = UInt8(ascii: "-")...UInt8(ascii: "_")
  private static let lineFeed: UInt8 = UInt8(ascii: "\n")
  private static let carriageReturn: UInt8 = UInt8(ascii: "\r")
  private static let space: UInt8 = UInt8(ascii: " ")

  private let isRequest: Bool
  /// Whether the request's method is HEAD, in which case the response announces a body that does not follow.
  package private(set) var isOfHead: Bool
  package private(set) var part: Part = .startLine
  /// The status code of a response, or 0 before its start line is complete.
  package private(set) var status: Int = 0
  package private(set) var isChunked: Bool = false
  /// Whether the message has an `Expect` header, with which a client waits before it sends the body.
  package private(set) var expectsContinue: Bool = false
  /// Whether the message has an `Upgrade` header that the server is likely to accept.
  package private(set) var asksForUpgrade: Bool = false
  /// The value of the last `Content-Length` header so far; nil if there is none, or it is no valid length.
  package private(set) var length: Int?
  /// The line that the last call of `take` has completed, without its line ending; otherwise nil.
  package private(set) var completedLine: ArraySlice<UInt8>?
  /// Whether the message is a CONNECT or a 101, or has an implausible method, status or length.
  private var leavesHTTP: Bool = false
  private var line: [UInt8] = []

  package init(isRequest: Bool, isOfHead: Bool = false) {
    self.isRequest = isRequest
    self.isOfHead = isOfHead
  }

  package var isInHead: Bool { part == .startLine || part == .field }
  package var hasBegun: Bool { part != .startLine || !line.isEmpty }
  package var isInContent: Bool {
    if case .content = part { true } else { part == .contentUntilClose }
  }

  /// Whether the connection carries another protocol, or is about to switch to one.
  package var isForeign: Bool { part == .malformed || leavesHTTP }

  /// Whether the bytes of a request so far look so much like HTTP that the rest is sure to follow.
  package var isPlausible: Bool {
    part != .startLine
      || Self.usualStarts.contains { $0.starts(with: line) || line.starts(with: $0) }
  }

  /// Removes the next piece from `rest` and returns it: bytes of the body, or at most one line.
  package mutating func take(from rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var piece: ArraySlice<UInt8> = rest
    completedLine = nil
    if case .content(let missing) = part {
      piece = rest.prefix(missing)
      part = piece.count < missing ? .content(missing - piece.count) : isChunked ? .chunkEnd : .end
    } else if part != .contentUntilClose {
      if let end = rest.firstIndex(of: Self.lineFeed) { piece = rest[...end] }
      line += piece
      if line.count > Self.longestLine {
        part = .malformed
      } else if line.last == Self.lineFeed {
        let ending: Int = line.dropLast().last == Self.carriageReturn ? 2 : 1
        let text: ArraySlice<UInt8> = line.dropLast(ending)
        part = next(after: text)
        completedLine = text
        line = []
      }
    }
    rest = rest.dropFirst(piece.count)
    return piece
  }

  private mutating func next(after text: ArraySlice<UInt8>) -> Part {
    switch part {
    case .startLine: return text.isEmpty ? .startLine : read(startLine: text) ? .field : .malformed
    case .field:
      guard !text.isEmpty else { return body }
      read(field: text)
      return .field
    case .chunkSize:
      let digits: String = Self.word(text.prefix { $0 != UInt8(ascii: ";") })
      guard let size = Int(digits, radix: 16), size >= 0 else { return .malformed }
      return size == 0 ? .trailer : .content(size)
    case .chunkEnd: return text.isEmpty ? .chunkSize : .malformed
    case .trailer: return text.isEmpty ? .end : .trailer
    case .content, .contentUntilClose, .end, .malformed: return .malformed
    }
  }

  /// The part that follows the head; informational responses, 204 and 304 never have a body.
  private var body: Part {
    if !isRequest, isOfHead || status < 200 || status == 204 || status == 304 { return .end }
    guard !isChunked else { return .chunkSize }
    guard let length else { return isRequest ? .end : .contentUntilClose }
    return length == 0 ? .end : .content(length)
  }

  /// Reads a request line or a status line, and returns false if it is not one of HTTP/1.
  private mutating func read(startLine text: ArraySlice<UInt8>) -> Bool {
    let words: [ArraySlice<UInt8>] = text.split(separator: Self.space, maxSplits: 2)
    guard words.count >= (isRequest ? 3 : 2), words[isRequest ? 2 : 0].starts(with: "HTTP/1.".utf8)
    else { return false }
    guard isRequest else {
      status = Int(Self.word(words[1])) ?? 0
      leavesHTTP = status < 100 || status == 101
      return true
    }
    isOfHead = words[0].elementsEqual("HEAD".utf8)
    leavesHTTP =
      !words[0].allSatisfy(Self.methodBytes.contains) || words[0].elementsEqual("CONNECT".utf8)
    return true
  }

  /// Reads a header, and records what it says about the framing.
  private mutating func read(field text: ArraySlice<UInt8>) {
    let name: ArraySlice<UInt8> = text.prefix { $0 != UInt8(ascii: ":") }
    let value: ArraySlice<UInt8> = text.dropFirst(name.count + 1)
    switch Self.word(name) {
    case "content-length":
      length = Int(Self.word(value)).flatMap { $0 >= 0 ? $0 : nil }
      if length == nil { leavesHTTP = true }
    case "transfer-encoding": isChunked = Self.word(value).hasSuffix("chunked")
    case "expect": expectsContinue = true
    // Java's client offers h2c with every request, Apache's offers TLS, and most servers ignore both.
    case "upgrade":
      asksForUpgrade = Self.word(value) != "h2c" && !Self.word(value).hasPrefix("tls/")
    default: break
    }
  }

  /// Returns a header's name or value in lower case and without white space.
  private static func word(_ bytes: ArraySlice<UInt8>) -> String {
    String(decoding: bytes.filter { $0 > space }, as: UTF8.self).lowercased()
  }
}

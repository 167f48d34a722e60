/// Finds the parts of one message of HTTP/1 (RFC 9112) in bytes that arrive in any pieces; it keeps no body.
struct HTTPFramer {
  enum Part: Equatable {
    case startLine, field
    /// So many bytes of the body or of a chunk are missing.
    case content(Int)
    case contentUntilClose, chunkSize, chunkEnd, trailer, end
    /// The bytes are of another protocol, or malformed.
    case foreign
  }

  private static let longestLine: Int = 64 << 10
  private static let usualStarts: [[UInt8]] =
    ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"].map { Array("\($0) /".utf8) }

  private let isRequest: Bool
  /// Whether the request is a HEAD, whose response announces a body that does not follow.
  private(set) var isOfHead: Bool
  private(set) var part: Part = .startLine
  private(set) var status: Int = 0
  private(set) var isChunked: Bool = false
  private(set) var expectsContinue: Bool = false
  private(set) var asksForUpgrade: Bool = false
  private var length: Int?
  private var line: [UInt8] = []

  init(isRequest: Bool, isOfHead: Bool = false) {
    self.isRequest = isRequest
    self.isOfHead = isOfHead
  }

  var isInHead: Bool { part == .startLine || part == .field }
  var hasBegun: Bool { part != .startLine || !line.isEmpty }
  var isInContent: Bool { if case .content = part { true } else { part == .contentUntilClose } }

  /// Whether what has come of a request looks so much like HTTP that the rest is sure to follow.
  var isPlausible: Bool {
    part != .startLine
      || Self.usualStarts.contains { $0.starts(with: line) || line.starts(with: $0) }
  }

  /// Removes and returns content, or at most one line.
  mutating func take(from rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var piece: ArraySlice<UInt8> = rest
    if case .content(let missing) = part {
      piece = rest.prefix(missing)
      part = piece.count < missing ? .content(missing - piece.count) : isChunked ? .chunkEnd : .end
    } else if part != .contentUntilClose {
      if let end = rest.firstIndex(of: 10) { piece = rest[...end] }
      line += piece
      if line.count > Self.longestLine {
        part = .foreign
      } else if line.last == 10 {
        part = next(after: line.dropLast(line.dropLast().last == 13 ? 2 : 1))
        line = []
      }
    }
    rest = rest.dropFirst(piece.count)
    return piece
  }

  private mutating func next(after text: ArraySlice<UInt8>) -> Part {
    switch part {
    case .startLine: return text.isEmpty ? .startLine : read(startLine: text) ? .field : .foreign
    case .field: return text.isEmpty ? body : read(field: text) ? .field : .foreign
    case .chunkSize:
      let digits: String = Self.word(text.prefix { $0 != UInt8(ascii: ";") })
      guard let size = Int(digits, radix: 16), size >= 0 else { return .foreign }
      return size == 0 ? .trailer : .content(size)
    case .chunkEnd: return text.isEmpty ? .chunkSize : .foreign
    case .trailer: return text.isEmpty ? .end : .trailer
    case .content, .contentUntilClose, .end, .foreign: return .foreign
    }
  }

  private var body: Part {
    if !isRequest, isOfHead || status < 200 || status == 204 || status == 304 { return .end }
    guard !isChunked else { return .chunkSize }
    guard let length else { return isRequest ? .end : .contentUntilClose }
    return length == 0 ? .end : .content(length)
  }

  /// What follows CONNECT or a 101 is another protocol.
  private mutating func read(startLine text: ArraySlice<UInt8>) -> Bool {
    let words: [ArraySlice<UInt8>] = text.split(separator: 32, maxSplits: 2)
    guard words.count >= (isRequest ? 3 : 2), words[isRequest ? 2 : 0].starts(with: "HTTP/1.".utf8)
    else { return false }
    guard isRequest else {
      status = Int(Self.word(words[1])) ?? 0
      return status >= 100 && status != 101
    }
    isOfHead = words[0].elementsEqual("HEAD".utf8)
    return words[0].allSatisfy { (45...95).contains($0) } && !words[0].elementsEqual("CONNECT".utf8)
  }

  private mutating func read(field text: ArraySlice<UInt8>) -> Bool {
    let name: ArraySlice<UInt8> = text.prefix { $0 != UInt8(ascii: ":") }
    let value: ArraySlice<UInt8> = text.dropFirst(name.count + 1)
    switch Self.word(name) {
    case "content-length":
      guard let size = Int(Self.word(value)), size >= 0 else { return false }
      length = size
    case "transfer-encoding": isChunked = Self.word(value).hasSuffix("chunked")
    case "expect": expectsContinue = true
    // Java's client offers h2c with every request, Apache's offers TLS, and most servers ignore both.
    case "upgrade":
      asksForUpgrade = Self.word(value) != "h2c" && !Self.word(value).hasPrefix("tls/")
    default: break
    }
    return true
  }

  /// In lower case, and without blanks.
  private static func word(_ bytes: ArraySlice<UInt8>) -> String {
    String(decoding: bytes.filter { $0 > 32 }, as: UTF8.self).lowercased()
  }
}

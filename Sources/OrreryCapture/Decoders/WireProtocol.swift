/// What a decoder makes of one message.
struct Decoded {
  /// How many characters of a message are kept.
  static let longest: Int = 240

  var text: String
  var role: CapturedMessage.Role
  var isError: Bool

  init(_ text: String, as role: CapturedMessage.Role = .ordinary, isError: Bool = false) {
    self.text = text.utf8.count > Self.longest ? text.prefix(Self.longest - 3) + "..." : text
    (self.role, self.isError) = (role, isError)
  }

  /// Text as it is; of anything else the size and the words, as `strings` finds them.
  init(opaque bytes: ArraySlice<UInt8>) {
    let size: String = "\(bytes.count) byte\(bytes.count == 1 ? "" : "s")"
    let head: [UInt8] = Array(bytes.prefix(2 * Self.longest))
    let text: String
    if head.count > 5, (20...23).contains(head[0]), head[1] == 3 {
      text = "\(size) of TLS"
    } else if head[...].isText {
      text = bytes.printable.isEmpty ? "an empty line" : bytes.printable
    } else {
      let words: [String] = head.split { !(32..<127).contains($0) }.filter { $0.count >= 4 }
        .map(\.printable)
      text = words.isEmpty ? size : "\(size): \(words.joined(separator: " "))"
    }
    self.init(text, as: .opaque)
  }
}

/// Reads one direction of a connection.
protocol WireDecoder {
  /// Takes one message, which has at least one byte; nil if the bytes are none, or not a whole one.
  ///
  /// Success costs time in proportion to the bytes taken.
  mutating func next(from cursor: inout ByteCursor) -> Decoded?
}

/// The protocols that have decoders; the first bytes of a connection tell them, whatever its port.
enum WireProtocol: CaseIterable {
  case resp, http, postgres, mysql

  init?(requests: [UInt8], replies: [UInt8]) {
    if PostgresRequests.begins(requests[...]) {
      self = .postgres
    } else if MySQLReplies.begins(replies[...]) {
      self = .mysql
    } else if requests.first == UInt8(ascii: "*") || requests.starts(with: "PING\r\n".utf8) {
      self = .resp
    } else if requests.prefix(8_192).prefix(while: { $0 != 10 }).has(" HTTP/1.") {
      self = .http
    } else {
      return nil
    }
  }

  func decoder(ofRequests: Bool) -> any WireDecoder {
    switch self {
    case .resp: RESPDecoder(readsRequests: ofRequests)
    case .http: HTTPDecoder(readsRequests: ofRequests)
    case .postgres: ofRequests ? PostgresRequests() : PostgresReplies()
    case .mysql: ofRequests ? MySQLRequests() : MySQLReplies()
    }
  }
}

/// The first rows of a query's result, and how many there are.
struct ResultRows {
  private static let mostShown: Int = 4

  private var shown: [String] = []
  private(set) var count: Int = 0

  mutating func add(_ columns: @autoclosure () -> [String]) {
    count += 1
    if count <= Self.mostShown { shown.append("(\(columns().joined(separator: ", ")))") }
  }

  var text: String {
    guard count > 0 else { return "no rows" }
    let rows: String = shown.joined(separator: " ")
    return count > shown.count ? "\(count) rows: \(rows) ..." : rows
  }
}

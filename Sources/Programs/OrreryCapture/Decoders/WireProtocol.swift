import OrreryBase

/// What a decoder has read from one message.
struct Decoded {
  /// The most characters that a message's text has: enough for a usual SQL statement, in about three lines of a
  /// terminal.
  static let longest: Int = 240

  /// The call ID of a message that neither answers nor gets an answer, whatever its role.
  static let noCall: Int = .min

  var text: String
  var role: CapturedMessage.Role
  /// What the message does, if it is a request.
  var meaning: RequestMeaning
  /// The error that the message reports, if it is a reply.
  var error: ReplyError?
  /// Whether the message is a request by which the client gives up its call.
  var cancelsCall: Bool = false
  /// The message's stream ID or correlation ID; nil if replies come in the order of their requests.
  var call: Int?
  /// The IDs of further calls that this reply answers unless they already have a reply, as a cumulative acknowledgement
  /// does.
  var otherCalls: Range<Int> = 0..<0
  /// The command, method or API that the message names; see `CapturedMessage.operation`.
  var operation: String?
  /// The key, path or topic that the message is about; see `CapturedMessage.key`.
  var key: String?
  /// Whether the message is a read that also sets a watch on its key, as ZooKeeper's reads can.
  var setsWatch: Bool = false
  /// Whether the message only ends a stream of HTTP/2 whose content came in earlier messages.
  var onlyEndsStream: Bool = false
  /// Whether the message has or announces content that the decoder cannot read, such as compressed records.
  var hasUnreadContent: Bool = false
  /// Returns the final text, for a message whose values can be shown only after later messages have described their
  /// types.
  var revision: (() -> String)?

  init(
    _ text: String, as role: CapturedMessage.Role = .ordinary, error: ReplyError? = nil,
    call: Int? = nil, operation: String? = nil, key: String? = nil, meaning: RequestMeaning? = nil
  ) {
    self.text = Self.shortened(text)
    (self.role, self.error, self.call) = (role, error, call)
    self.meaning = meaning ?? (role == .handshake ? .upkeep : .unknown)
    self.operation = operation?.isEmpty == true ? nil : operation
    self.key = key?.isEmpty == true ? nil : key
  }

  /// Describes bytes of an unknown format: text as it is, and anything else by its size and its printable runs, as
  /// `strings` finds them.
  init(opaque bytes: ArraySlice<UInt8>) {
    let size: String = "\(bytes.count) byte\(bytes.count == 1 ? "" : "s")"
    let head: [UInt8] = Array(bytes.prefix(2 * Self.longest))
    let text: String
    var firstWords: [Substring] = []
    if head.count > 5, (20...23).contains(head[0]), head[1] == 3 {
      text = "\(size) of TLS"
    } else if head[...].isText {
      let line: String = bytes.printable
      text = line.isEmpty ? "an empty line" : line
      firstWords = line.split(separator: " ", maxSplits: 2)
    } else {
      let words: [String] = head.split { !(32..<127).contains($0) }.filter { $0.count >= 4 }
        .map(\.printable)
      text = words.isEmpty ? size : "\(size): \(words.joined(separator: " "))"
    }
    self.init(
      text, as: .opaque, operation: firstWords.at(0).map(String.init),
      key: firstWords.at(1).map(String.init))
  }

  /// The message with its final text, and with the secrets masked in each field that holds a program's data.
  func finished(masking secrets: Secrets) -> Decoded {
    var result: Decoded = self
    result.text = Self.shortened(secrets.masking(revision?() ?? text))
    result.operation = operation.map { secrets.masking($0) }
    result.key = key.map { secrets.masking($0) }
    return result
  }

  /// Cuts a text to `longest` characters, of which the last three are then dots.
  static func shortened(_ text: String) -> String {
    let isLong: Bool = text.utf8.count > longest && text.unicodeScalars.count > longest
    return isLong ? String(text.unicodeScalars.prefix(longest - 3)) + "..." : text
  }
}

/// Decodes both directions of one connection, and is given their messages in the order in which they began.
protocol WireDecoder {
  /// Consumes one message of at least one byte; nil if the bytes are not a whole message of the protocol.
  ///
  /// A successful call must take time in proportion to the bytes that it consumes.
  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded?
}

/// The protocols that have decoders; each is recognised by the first bytes of a connection, whatever its port.
package enum WireProtocol: Sendable {
  case resp, http, http2, kafka, postgres, mysql, zooKeeper, mqtt, amqp

  /// How many bytes are searched for the version in a request line of HTTP/1; many servers refuse longer lines.
  private static let longestRequestLine: Int = 8_192

  package init?(requests: [UInt8], replies: [UInt8]) {
    if requests.starts(with: HTTP2Decoder.preface) {
      self = .http2
    } else if MySQLDecoder.greets(replies[...]) {
      self = .mysql
    } else if KafkaDecoder.begins(requests[...]) {
      self = .kafka
    } else if PostgresDecoder.begins(requests[...]) {
      self = .postgres
    } else if requests.first == UInt8(ascii: "*") || requests.starts(with: "PING\r\n".utf8) {
      self = .resp
    } else if requests.prefix(Self.longestRequestLine).prefix(while: { $0 != 10 }).has(" HTTP/1.") {
      self = .http
    } else if ZooKeeperDecoder.begins(requests[...]) {
      self = .zooKeeper
    } else if MQTTDecoder.begins(requests[...]) {
      self = .mqtt
    } else if AMQPDecoder.begins(requests[...]) {
      self = .amqp
    } else {
      return nil
    }
  }

  func decoder(topics: @autoclosure () -> KafkaDecoder.Topics = [:]) -> any WireDecoder {
    switch self {
    case .resp: RESPDecoder()
    case .http: HTTPDecoder()
    case .http2: HTTP2Decoder()
    case .kafka: KafkaDecoder(topics: topics())
    case .postgres: PostgresDecoder()
    case .mysql: MySQLDecoder()
    case .zooKeeper: ZooKeeperDecoder()
    case .mqtt: MQTTDecoder()
    case .amqp: AMQPDecoder()
    }
  }

  /// A decoder for any one request after the first; nil if requests show their protocol, or `CallTracker` follows them.
  var decoderOfLaterRequests: (any WireDecoder)? {
    switch self {
    case .zooKeeper: ZooKeeperDecoder(hasConnected: true)
    case .mqtt, .amqp: decoder()
    case .resp, .http, .http2, .kafka, .postgres, .mysql: nil
    }
  }
}

extension String {
  /// The parts of the string between spaces.
  ///
  /// Long lists of names are written as one string, which makes the program smaller than an array does.
  var entries: [String] { split(separator: " ").map(String.init) }

  /// Formats a time of day or a duration as `hh:mm:ss`, with a fraction unless that is zero.
  init(seconds: Int, microseconds: Int) {
    let parts: [Int] = [seconds / 3_600, seconds / 60 % 60, seconds % 60]
    self =
      parts.map { String($0, width: 2) }.joined(separator: ":")
      + (microseconds == 0 ? "" : "." + String(microseconds, width: 6))
  }

  /// This SQL statement followed by the values of its parameters, if it has any.
  func with(_ values: [String]) -> String {
    values.isEmpty ? self : "\(self) with (\(values.joined(separator: ", ")))"
  }
}

extension Array {
  /// The element at an index; nil if the index is out of bounds.
  func at(_ index: Int) -> Element? { indices.contains(index) ? self[index] : nil }
}

/// Collects the first rows of a query's result for display, and counts all of them.
struct ResultRows {
  /// How many rows are shown; more would seldom fit into a message's text.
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

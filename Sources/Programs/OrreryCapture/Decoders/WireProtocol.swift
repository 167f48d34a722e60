/// What a decoder makes of one message.
struct Decoded {
  /// How many characters of a message are kept.
  static let longest: Int = 240

  /// The call of a message that neither answers nor gets an answer, whatever its role.
  static let noCall: Int = .min

  var text: String
  var role: CapturedMessage.Role
  /// Of a request, it means that the client gives up its call.
  var isError: Bool
  /// Its stream or correlation ID; nil if replies come in the order of their requests.
  var call: Int?
  /// The calls that it answers too unless they have a reply, as a cumulative acknowledgement does.
  var otherCalls: Range<Int> = 0..<0
  /// Gives a better text once the whole connection has been read.
  var revision: (() -> String)?

  init(
    _ text: String, as role: CapturedMessage.Role = .ordinary, isError: Bool = false,
    call: Int? = nil
  ) {
    let isLong: Bool = text.utf8.count > Self.longest && text.unicodeScalars.count > Self.longest
    self.text = isLong ? String(text.unicodeScalars.prefix(Self.longest - 3)) + "..." : text
    (self.role, self.isError, self.call) = (role, isError, call)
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

/// Reads both directions of a connection, and gets their messages in the order in which they began.
protocol WireDecoder {
  /// Takes one message, which has at least one byte; nil if the bytes are none, or not a whole one.
  ///
  /// Success costs time in proportion to the bytes taken.
  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded?
}

/// The protocols that have decoders; the first bytes of a connection tell them, whatever its port.
enum WireProtocol {
  case resp, http, http2, kafka, postgres, mysql, zooKeeper, mqtt, amqp

  init?(requests: [UInt8], replies: [UInt8]) {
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
    } else if requests.prefix(8_192).prefix(while: { $0 != 10 }).has(" HTTP/1.") {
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
}

extension String {
  /// The entries of a table that is written as one text, which is smaller in the program than an array.
  var entries: [String] { split(separator: " ").map(String.init) }

  /// With zeros before it, up to a width.
  init(_ number: Int, width: Int, radix: Int = 10) {
    let digits: String = String(number, radix: radix)
    self = String(repeating: "0", count: Swift.max(0, width - digits.count)) + digits
  }

  /// A time of day, or a duration; the fraction only if there is one.
  init(seconds: Int, microseconds: Int) {
    let parts: [Int] = [seconds / 3_600, seconds / 60 % 60, seconds % 60]
    self =
      parts.map { String($0, width: 2) }.joined(separator: ":")
      + (microseconds == 0 ? "" : "." + String(microseconds, width: 6))
  }

  /// The statement with the values of its parameters.
  func with(_ values: [String]) -> String {
    values.isEmpty ? self : "\(self) with (\(values.joined(separator: ", ")))"
  }
}

extension Array {
  /// Nil for an index that it does not have.
  func at(_ index: Int) -> Element? { indices.contains(index) ? self[index] : nil }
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

/// One method frame of AMQP 0-9-1, read as far as `AMQPSchema` describes its arguments.
struct AMQPMethod {
  private static let connectionClass: Int = 10
  /// The ID of `connection.open`, which is the first method of its class after the login.
  private static let connectionOpen: Int = 40
  /// The lowest reply code that is an error; 200 is a normal close.
  private static let firstErrorCode: Int = 300
  /// The reply codes that answer about a request or the data: no route, not found, and precondition failed.
  private static let verdicts: [Int] = [312, 404, 406]
  /// What a client's methods do; the others of the classes `connection` and `channel` are upkeep too.
  private static let meanings: [String: RequestMeaning] = RequestMeaning.table([
    (.upkeep, "basic.qos basic.cancel confirm.select"),
    (.begin, "tx.select"), (.commit, "tx.commit"), (.rollback, "tx.rollback"),
    (RequestMeaning(.subscribes), "basic.consume"),
    (
      RequestMeaning(.overwrites),
      "exchange.declare exchange.delete exchange.bind exchange.unbind queue.declare queue.bind "
        + "queue.purge queue.delete queue.unbind basic.ack basic.reject basic.nack"
    ),
    (RequestMeaning(.accumulates), "basic.publish"),
  ])

  /// The class and the method, such as `basic.publish`.
  let name: String
  let isLogin: Bool
  private let kind: AMQPSchema.Kind
  private(set) var phrase: Phrase = Phrase()
  /// The method's last numeric argument, which is the delivery tag or the reply code if it has one.
  private(set) var number: Int = 0
  /// The names of the flags that are set.
  private(set) var flags: [String] = []
  /// The first queue, exchange or routing key that the method names; the default exchange has no name.
  private(set) var address: String?

  var asks: Bool { kind == .request && !flags.contains("no-wait") }
  var answers: Bool { kind == .reply }
  var closes: Bool { name == "connection.close" || name == "channel.close" }

  /// What the method does if a client sends it.
  var meaning: RequestMeaning {
    // A message that needs an acknowledgement returns to its queue if the reply is lost.
    if name == "basic.get" { return RequestMeaning(flags.contains("no-ack") ? .takes : .reads) }
    if flags.contains("passive") { return RequestMeaning(.reads) }
    if name.hasPrefix("connection.") || name.hasPrefix("channel.") { return .upkeep }
    return Self.meanings[name] ?? .unknown
  }

  /// The error that the method reports if a broker sends it.
  var error: ReplyError? {
    if name == "basic.nack" { return ReplyError(name, is: .failure) }
    guard name == "basic.return" || closes && number >= Self.firstErrorCode else { return nil }
    return ReplyError("AMQP \(number)", is: Self.verdicts.contains(number) ? .verdict : .failure)
  }

  init?(from cursor: inout ByteCursor) {
    guard let classID = cursor.bigEndian(2), let methodID = cursor.bigEndian(2) else { return nil }
    let layout: AMQPSchema.Layout? =
      AMQPSchema.layouts[AMQPSchema.ID(classID: classID, methodID: methodID)]
    name = layout?.name ?? "method \(classID).\(methodID)"
    kind = layout?.kind ?? .oneWay
    isLogin = classID == Self.connectionClass && methodID < Self.connectionOpen
    phrase.add(name)
    for argument in layout?.arguments ?? [] {
      guard let value = read(argument.type, from: &cursor) else { break }
      phrase.add(argument.display.words(for: value))
    }
  }

  /// Reads one argument and returns its value as text; nil if the frame ends before it.
  private mutating func read(_ type: AMQPSchema.ArgumentType, from cursor: inout ByteCursor)
    -> String?
  {
    switch type {
    case .short: return readNumber(ofSize: 2, from: &cursor)
    case .long: return readNumber(ofSize: 4, from: &cursor)
    case .longLong: return readNumber(ofSize: 8, from: &cursor)
    case .shortString: return cursor.take(sizedBy: 1)?.printable
    case .address:
      let value: String? = cursor.take(sizedBy: 1)?.printable
      if address == nil, value?.isEmpty == false { address = value }
      return value
    case .flags(let names):
      guard let bits = cursor.bigEndian(1) else { return nil }
      flags = names.indices.filter { bits >> $0 & 1 == 1 }.map { names[$0] }
      return flags.joined(separator: " ")
    }
  }

  private mutating func readNumber(ofSize size: Int, from cursor: inout ByteCursor) -> String? {
    guard let value = cursor.bigEndian(size) else { return nil }
    number = value
    return "\(value)"
  }
}

/// Decodes AMQP 0-9-1.
///
/// A method with its content is one message, and a publisher confirm is the reply to its publish.
struct AMQPDecoder: WireDecoder {
  private static let preface: [UInt8] = Array("AMQP".utf8) + [0, 0, 9, 1]
  // The types of frame.
  private static let method: Int = 1
  private static let header: Int = 2
  private static let body: Int = 3
  private static let heartbeat: Int = 8
  private static let frameEnd: Int = 0xce

  private var channels: [Int: AMQPChannel] = [:]

  /// Whether some bytes begin with the protocol header of AMQP 0-9-1, or with that of 0-9, which some clients of 0-9-1
  /// send.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    bytes.starts(with: preface) || bytes.starts(with: preface.prefix(4) + [1, 1, 0, 9])
  }

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    if Self.begins(cursor.rest) {
      _ = cursor.take(Self.preface.count)
      return Decoded(
        "AMQP 0-9-1", as: .handshake, call: isRequest ? self[0].ask() : self[0].answer())
    }
    guard let type = cursor.bigEndian(1),
      [Self.method, Self.header, Self.body, Self.heartbeat].contains(type),
      let channel = cursor.bigEndian(2), let size = cursor.bigEndian(4)
    else { return nil }
    guard size < cursor.rest.count else { return cursor.cutShort(of: size + 1) }
    guard var frame = cursor.take(size).map(ByteCursor.init), cursor.bigEndian(1) == Self.frameEnd
    else { return nil }
    guard type != Self.heartbeat else {
      return Decoded("heartbeat", as: .handshake, call: Decoded.noCall, operation: "heartbeat")
    }
    let method: AMQPMethod? = type == Self.method ? AMQPMethod(from: &frame) : nil
    var phrase: Phrase = method?.phrase ?? Phrase()
    // The frames of other channels may part a content from its method.
    phrase.add("content", if: method == nil)
    let header: ByteCursor? =
      type == Self.header ? frame : Self.take(Self.header, on: channel, from: &cursor)
    phrase.add("persistent", if: header.map(Self.isPersistent) == true)
    var content: ArraySlice<UInt8> = type == Self.body ? Array(frame.rest)[...] : []
    while let part = Self.take(Self.body, on: channel, from: &cursor) { content += part.rest }
    phrase.add(payload: content)
    // Most clients have only one channel.
    phrase.add("(channel \(channel))", if: channel > 1)
    guard let method else { return Decoded(phrase.text, as: .oneWay) }
    return message(phrase.text, of: method, on: channel, isRequest: isRequest)
  }

  private subscript(channel: Int) -> AMQPChannel {
    get { channels[channel] ?? AMQPChannel(number: channel) }
    set { channels[channel] = newValue }
  }

  private mutating func message(
    _ text: String, of method: AMQPMethod, on channel: Int, isRequest: Bool
  ) -> Decoded {
    let (call, others): (Int?, Range<Int>) =
      isRequest
      ? (self[channel].call(madeBy: method), 0..<0) : self[channel].calls(answeredBy: method)
    guard !method.isLogin else {
      return Decoded(text, as: .handshake, call: call ?? Decoded.noCall, operation: method.name)
    }
    var decoded: Decoded = Decoded(
      text, as: call == nil ? .oneWay : .ordinary, error: method.error, call: call,
      operation: method.name, key: method.address, meaning: method.meaning)
    decoded.otherCalls = others
    return decoded
  }

  /// Takes the next frame and returns its payload, but only if it has this type and channel.
  private static func take(_ type: Int, on channel: Int, from cursor: inout ByteCursor)
    -> ByteCursor?
  {
    var ahead: ByteCursor = cursor
    guard ahead.bigEndian(1) == type, ahead.bigEndian(2) == channel,
      let frame = ahead.take(sizedBy: 4), ahead.bigEndian(1) == frameEnd
    else { return nil }
    cursor = ahead
    return ByteCursor(frame)
  }

  /// Whether a content header has the delivery mode 2, which asks the broker to store the message on disk.
  private static func isPersistent(_ header: ByteCursor) -> Bool {
    var cursor: ByteCursor = header
    guard cursor.take(12) != nil, let present = cursor.bigEndian(2) else { return false }
    // The content type, its encoding and the headers precede the delivery mode.
    for (bit, size) in [(15, 1), (14, 1), (13, 4)] where present >> bit & 1 == 1 {
      _ = cursor.take(sizedBy: size)
    }
    return present >> 12 & 1 == 1 && cursor.bigEndian(1) == 2
  }
}

/// Invents call IDs for one channel, since AMQP has none: methods are answered in order, and a confirm names a publish
/// by its count.
private struct AMQPChannel {
  let number: Int
  var asked: Int = 0
  var answered: Int = 0
  var hasConfirms: Bool = false
  var published: Int = 0
  /// The count of publishes up to which all have their answers, so that a cumulative confirm need not visit them again.
  var settled: Int = 0

  /// The base of this channel's call IDs; the IDs of publishes count up from it, and those of other methods count down.
  private var origin: Int { number << 40 }

  mutating func ask() -> Int {
    asked += 1
    return origin - asked
  }

  mutating func answer() -> Int? {
    guard answered < asked else { return nil }
    answered += 1
    return origin - answered
  }

  mutating func call(madeBy method: AMQPMethod) -> Int? {
    // The number of a closed channel is used again.
    if method.name == "channel.open" { self = AMQPChannel(number: number) }
    if method.name == "confirm.select" { hasConfirms = true }
    guard hasConfirms, method.name == "basic.publish" else { return method.asks ? ask() : nil }
    published += 1
    return origin + published
  }

  mutating func calls(answeredBy method: AMQPMethod) -> (call: Int?, others: Range<Int>) {
    if method.closes {
      // A broker refuses a method or a publish by closing the channel.
      return (answer(), settle(through: published))
    }
    guard ["basic.ack", "basic.nack"].contains(method.name) else {
      return (method.answers ? answer() : nil, 0..<0)
    }
    let isMultiple: Bool = method.flags.contains("multiple")
    let tag: Int = isMultiple && method.number == 0 ? published : method.number
    guard settled < tag, tag <= published else { return (nil, 0..<0) }
    return (origin + tag, isMultiple ? settle(through: tag) : 0..<0)
  }

  private mutating func settle(through tag: Int) -> Range<Int> {
    defer { settled = tag }
    return origin + settled + 1..<origin + tag + 1
  }
}

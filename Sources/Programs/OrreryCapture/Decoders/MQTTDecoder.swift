/// Decodes MQTT 3.1, 3.1.1 and 5: sessions, subscriptions, and messages with their acknowledgements.
struct MQTTDecoder: WireDecoder {
  private enum Kind: Int {
    case connect = 1
    case connack, publish, puback, pubrec, pubrel, pubcomp, subscribe, suback, unsubscribe, unsuback
    case pingreq, pingresp, disconnect, auth

    /// What a client's packet does; a PUBLISH of QoS 2 is the only one whose repetition a broker recognises.
    func effect(flags: Int) -> RequestEffect {
      switch self {
      case .publish: flags >> 1 & 3 == 2 ? .writesOnce : .accumulates
      case .pubrel: .commits
      case .puback, .pubrec, .pubcomp: .overwrites
      case .subscribe: .subscribes
      case .connect, .connack, .suback, .unsubscribe, .unsuback, .pingreq, .pingresp, .disconnect,
        .auth:
        .upkeep
      }
    }
  }

  /// The call ID that pairs CONNECT with CONNACK, which have no packet ID.
  private static let connecting: Int = -1
  /// The call ID that pairs PINGREQ with PINGRESP, which have no packet ID.
  private static let pinging: Int = -2
  /// The ID of the property Session Expiry Interval.
  private static let sessionExpiry: Int = 0x11
  /// The ID of the property Topic Alias.
  private static let topicAlias: Int = 0x23
  /// The meanings of CONNACK's return codes 1 to 5, in the versions before 5.
  private static let refusals: [String] = [
    "unacceptable protocol version", "identifier rejected", "server unavailable",
    "bad user name or password", "not authorized",
  ]
  /// The meanings of the reason codes of version 5; codes from 0x80 on are errors.
  private static let reasons: [Int: String] = [
    0x04: "with will", 0x10: "no matching subscribers", 0x11: "no subscription existed",
    0x80: "failure", 0x81: "malformed packet", 0x82: "protocol error",
    0x84: "unsupported protocol version", 0x85: "client identifier not valid",
    0x86: "bad user name or password", 0x87: "not authorized", 0x88: "server unavailable",
    0x89: "server busy", 0x8b: "server shutting down", 0x8d: "keep-alive timeout",
    0x8e: "session taken over", 0x8f: "topic filter invalid", 0x90: "topic name invalid",
    0x91: "packet identifier in use", 0x92: "packet identifier not found",
    0x93: "receive maximum exceeded", 0x95: "packet too large", 0x97: "quota exceeded",
  ]

  private var isVersion5: Bool = false
  /// The topics by their numeric aliases, first those that the client has set and then the broker's.
  private var aliases: [[Int: String]] = [[:], [:]]
  /// The bytes of the current packet that have not been read yet.
  private var body: ByteCursor = ByteCursor([])
  private var phrase: Phrase = Phrase()
  private var error: ReplyError?
  /// The packet's topic, its first topic filter, or the client's ID in a CONNECT.
  private var key: String?

  /// Whether some bytes begin with a CONNECT.
  static func begins(_ bytes: ArraySlice<UInt8>) -> Bool {
    var cursor: ByteCursor = ByteCursor(bytes)
    return cursor.bigEndian(1) == 0x10 && cursor.varint() != nil
      && ["MQTT", "MQIsdp"].contains(cursor.take(sizedBy: 2)?.printable)
  }

  mutating func next(from cursor: inout ByteCursor, isRequest: Bool) -> Decoded? {
    guard let first = cursor.bigEndian(1), let kind = Kind(rawValue: first >> 4),
      let size = cursor.varint(), (0..<1 << 28).contains(size)
    else { return nil }
    guard let bytes = cursor.take(size) else { return cursor.cutShort(of: size) }
    (body, phrase, error, key) = (ByteCursor(bytes), Phrase(), nil, nil)
    let name: String = "\(kind)".uppercased()
    phrase.add(name)
    var call: Int? = [.connect, .connack].contains(kind) ? Self.connecting : nil
    switch kind {
    case .pingreq, .pingresp:
      return Decoded(phrase.text, as: .handshake, call: Self.pinging, operation: name)
    case .auth: return Decoded(phrase.text, as: .handshake, call: Decoded.noCall, operation: name)
    case .connect: readConnect()
    case .connack: readConnack()
    case .publish: call = readPublish(flags: first, side: isRequest ? 0 : 1)
    case .subscribe, .suback, .unsubscribe, .unsuback: call = readSubscriptions(kind)
    case .disconnect: show(reason: body.bigEndian(1))
    case .puback, .pubrec, .pubrel, .pubcomp:
      call = body.bigEndian(2)
      phrase.add(call.map { "id \($0)" })
      show(reason: body.bigEndian(1))
    }
    // The broker numbers its own packets, so their IDs must not meet those of the client.
    let asks: Bool = [.connect, .publish, .pubrel, .subscribe, .unsubscribe].contains(kind)
    if asks != isRequest { call = nil }
    return Decoded(
      phrase.text, as: call == nil ? .oneWay : .ordinary, error: error, call: call,
      operation: name, key: key, meaning: RequestMeaning(kind.effect(flags: first)))
  }

  /// Reads a CONNECT packet, and stops before the user name and the password.
  private mutating func readConnect() {
    guard body.take(sizedBy: 2) != nil, let version = body.bigEndian(1),
      let flags = body.bigEndian(1), let keepAlive = body.bigEndian(2)
    else { return }
    // Bridges set the highest bit.
    isVersion5 = version & 127 == 5
    let expiry: Int? = readProperties(for: Self.sessionExpiry)
    key = body.take(sizedBy: 2)?.printable
    phrase.add(key)
    phrase.add(flags & 2 == 0 ? "keeps session" : isVersion5 ? "clean start" : "clean session")
    phrase.add("expiry \(expiry ?? 0) s", after: ", ", if: isVersion5)
    phrase.add("keep-alive \(keepAlive) s", after: ", ")
    phrase.add("with will", after: ", ", if: flags & 4 != 0)
  }

  private mutating func readConnack() {
    guard let flags = body.bigEndian(1), let code = body.bigEndian(1) else { return }
    guard code != 0 else { return phrase.add(flags & 1 == 0 ? "new session" : "session present") }
    if let refusal = Self.refusals.at(code - 1) { phrase.add(refusal) } else { show(reason: code) }
    error = Self.error(code)
  }

  /// Reads a PUBLISH packet and returns its packet ID; nil at QoS 0, which has none.
  private mutating func readPublish(flags: Int, side: Int) -> Int? {
    guard var topic = body.take(sizedBy: 2)?.printable else { return nil }
    let quality: Int = flags >> 1 & 3
    let id: Int? = quality == 0 ? nil : body.bigEndian(2)
    key = topic
    if let alias = readProperties(for: Self.topicAlias) {
      if !topic.isEmpty { aliases[side][alias] = topic }
      key = aliases[side][alias]
      topic = key ?? "alias \(alias)"
    }
    phrase.add("\(topic) QoS \(quality)")
    phrase.add(id.map { "id \($0)" })
    phrase.add("dup", if: flags & 8 != 0)
    phrase.add("retain", if: flags & 1 != 0)
    phrase.add(payload: body.rest)
    return id
  }

  /// Reads a SUBSCRIBE or UNSUBSCRIBE packet or its acknowledgement, and returns the packet ID.
  private mutating func readSubscriptions(_ kind: Kind) -> Int? {
    let id: Int? = body.bigEndian(2)
    _ = readProperties(for: nil)
    var separator: String = " "
    while kind == .subscribe || kind == .unsubscribe, let filter = body.take(sizedBy: 2) {
      key = key ?? filter.printable
      phrase.add(filter.printable, after: separator)
      if kind == .subscribe { phrase.add(body.bigEndian(1).map { "QoS \($0 & 3)" }) }
      separator = ", "
    }
    while kind == .suback || kind == .unsuback, let code = body.bigEndian(1) {
      phrase.add(kind == .suback ? "QoS \(code)" : "OK", after: separator, if: code <= 2)
      if code > 2 { show(reason: code, after: separator) }
      separator = ", "
    }
    return id
  }

  /// Consumes the properties of version 5, and returns the value of the numeric property `wanted` if it is among them.
  private mutating func readProperties(for wanted: Int?) -> Int? {
    guard isVersion5, let size = body.varint(), var list = body.take(size).map(ByteCursor.init)
    else { return nil }
    while let id = list.bigEndian(1) {
      var value: Int? = nil
      // The ID of a property tells its encoding; only the properties of CONNECT and PUBLISH are listed.
      switch id {
      case 0x01, 0x17, 0x19: value = list.bigEndian(1)
      case 0x21, 0x22, 0x23: value = list.bigEndian(2)
      case 0x02, 0x11, 0x27: value = list.bigEndian(4)
      case 0x0b: value = list.varint()
      case 0x03, 0x08, 0x09, 0x15, 0x16: _ = list.take(sizedBy: 2)
      case 0x26: _ = (list.take(sizedBy: 2), list.take(sizedBy: 2))
      default: return nil
      }
      if id == wanted { return value }
    }
    return nil
  }

  private mutating func show(reason code: Int?, after separator: String = " ") {
    guard let code, code != 0 else { return }
    phrase.add(Self.reasons[code] ?? "reason 0x\(String(code, radix: 16))", after: separator)
    if code >= 0x80 { error = error ?? Self.error(code) }
  }

  private static func error(_ code: Int) -> ReplyError {
    ReplyError("MQTT 0x\(String(code, radix: 16))", is: .failure)
  }
}

import Testing

@testable import OrreryCapture

/// ZooKeeper, MQTT and AMQP, whose servers also send unasked; `WireDecoderTests` cuts and damages these dialogues.
struct BrokerDecoderTests: WirePlayer {
  private static func sized(_ text: String, by size: Int = 4) -> String {
    number(text.unicodeScalars.count, size) + text
  }

  private static func turn(_ request: [String], _ reply: [String], _ words: String) -> Turn {
    (request.flatMap(bytes), reply.flatMap(bytes), words)
  }

  private static func connect(_ session: Int, timeout: Int = 4_000, zeros: Int = 12) -> String {
    sized(number(0, zeros) + number(timeout, 4) + number(session, 8) + sized("secretsecret1234"))
  }

  private static func ask(_ xid: Int, _ type: Int, _ fields: String...) -> String {
    sized(number(xid, 4) + number(type, 4) + fields.joined())
  }

  private static func answer(_ xid: Int, _ code: Int, _ fields: String...) -> String {
    sized(number(xid, 4) + number(9, 8) + number(code, 4) + fields.joined())
  }

  private static func part(_ type: Int) -> String { number(type, 4) + number(0, 5) }

  private static let done = hexadecimal("ffffffff 01 ffffffff")
  private static let acl = hexadecimal("00000001 0000001f") + sized("digest") + sized("secret")
  private static let stat = number(3, 36) + number(0xab, 16) + number(0, 16)

  static let zooKeeper: [Turn] = [
    turn(
      [connect(0)], [connect(0xab, zeros: 4)],
      "connect new session, timeout 4000 ms -> session 0xab, timeout 4000 ms"),
    turn(
      [ask(-4, 100, number(0, 4), sized("digest"), sized("secret"))], [answer(-4, 0)], "auth -> OK"),
    turn(
      [ask(1, 1, sized("/l/a"), sized("n1"), acl, number(3, 4))],
      [answer(1, 0, sized("/l/a0000000002"))],
      "create /l/a ephemeral sequential: n1 -> /l/a0000000002"),
    turn(
      [ask(2, 8, sized("/l"), "\0"), ask(-2, 11)],
      [answer(-2, 0), answer(2, 0, number(2, 4), sized("a0000000002"), sized("b0000000001"))],
      "getChildren /l -> 2 children: b0000000001 a0000000002|ping -> OK"),
    turn(
      [ask(3, 4, sized("/b"), "\u{1}")], [answer(3, 0, sized("n2"), stat)],
      "getData /b watch -> version 3 of session 0xab: n2"),
    turn(
      [ask(4, 3, sized("/b"), "\0"), ask(5, 2, sized("/b"), number(-1, 4))],
      [answer(-1, 0, number(2, 4), number(3, 4), sized("/b")), answer(4, -101), answer(5, -101)],
      "exists /b -> NoNode|delete /b -> NoNode"),
    turn(
      [
        ask(
          6, 14, part(5), sized("/a"), sized("x"), number(-1, 4), part(13), sized("/c"),
          number(7, 4), done)
      ],
      [answer(6, 0, part(-1), number(0, 4), part(-1), number(-103, 4), done)],
      "multi setData /a: x; check /c if version 7 -> BadVersion in operation 2"),
    turn(
      ["/a", "/b"].map { ask(-8, 101, number(1, 12), sized($0), number(0, 8)) },
      [answer(-8, 0), answer(-8, 0)],
      "setWatches /a -> OK|setWatches /b -> OK"),
    turn([ask(7, -11)], [answer(7, 0)], "closeSession -> OK"),
  ]

  private static func packet(_ first: Int, _ body: String = "") -> String {
    number(first, 1) + sized(body, by: 1)
  }

  static let mqtt: [Turn] = [
    turn(
      [packet(0x10, "\0\u{4}MQTT\u{4}\u{c0}\0\u{5}\0\u{2}c1\0\u{1}u\0\u{6}secret")],
      [packet(0x20, "\u{1}\0")],
      "CONNECT c1 keeps session, keep-alive 5 s -> CONNACK session present"),
    turn(
      [packet(0x82, "\0\u{1}\0\u{1}a\u{1}\0\u{1}#\0")], [packet(0x90, "\0\u{1}\u{1}\u{80}")],
      "SUBSCRIBE a QoS 1, # QoS 0 -> SUBACK QoS 1, failure"),
    turn(
      [packet(0x3c, "\0\u{1}a\0\u{2}tea")], [packet(0x32, "\0\u{1}a\0\u{2}tea")],
      "PUBLISH a QoS 2 id 2 dup: tea -> PUBREC id 2"),
    turn([packet(0x40, "\0\u{2}")], [packet(0x50, "\0\u{2}")], "PUBACK id 2 -> "),
    turn([packet(0x62, "\0\u{2}")], [packet(0x70, "\0\u{2}")], "PUBREL id 2 -> PUBCOMP id 2"),
    turn([packet(0xc0)], [packet(0xd0)], "PINGREQ -> PINGRESP"),
  ]

  static let mqtt5: [Turn] = [
    turn(
      [packet(0x10, "\0\u{4}MQTT\u{5}\u{2}\0\u{5}\u{5}\u{11}\0\0\0\u{9}\0\u{2}c1")],
      [packet(0x20, "\0\0\0")],
      "CONNECT c1 clean start, expiry 9 s, keep-alive 5 s -> CONNACK new session"),
    turn(
      [packet(0x31, "\0\u{1}a\u{3}#\0\u{1}tea"), packet(0x32, "\0\0\0\u{1}\u{3}#\0\u{1}rice")],
      [packet(0x40, "\0\u{1}\u{87}"), packet(0xe0, "\u{8e}")],
      "PUBLISH a QoS 0 retain: tea -> |PUBLISH a QoS 1 id 1: rice -> PUBACK id 1 not authorized"),
  ]

  private static func frame(_ type: Int, _ body: String, on channel: Int = 1) -> String {
    number(type, 1) + number(channel, 2) + sized(body) + "\u{ce}"
  }

  private static func method(_ group: Int, _ id: Int, _ fields: String..., on channel: Int = 1)
    -> String
  {
    frame(1, number(group, 2) + number(id, 2) + fields.joined(), on: group == 10 ? 0 : channel)
  }

  private static let content =
    frame(2, "\0<" + number(3, 10) + "\u{90}\0\u{1}t\u{2}") + frame(3, "te") + frame(3, "a")
  private static let publish = method(60, 40, "\0\0\0\u{1}q\0") + content
  private static let published = "basic.publish q persistent: tea -> "

  static let amqp: [Turn] = [
    turn(["AMQP\0\0\u{9}\u{1}"], [method(10, 10)], "AMQP 0-9-1 -> connection.start"),
    turn(
      [method(10, 11, sized(""), "\u{5}PLAIN", sized("\0u\0secret"))],
      [method(10, 30, number(5, 8))],
      "connection.start-ok -> connection.tune heartbeat 5"),
    turn(
      [method(20, 10), method(20, 10, on: 2)], [method(20, 11, on: 2), method(20, 11)],
      "channel.open -> channel.open-ok|channel.open (channel 2) -> channel.open-ok (channel 2)"),
    turn([publish, method(85, 10, "\u{1}")], [], "\(published)|confirm.select no-wait -> "),
    turn(
      [publish, publish, publish],
      [method(60, 120, number(2, 8), "\0"), method(60, 80, number(3, 8), "\u{1}")],
      ["ack tag 3 multiple", "nack tag 2", "ack tag 3 multiple"].map { "\(published)basic.\($0)|" }
        .joined()),
    turn(
      [method(60, 70, "\0\0\u{1}q\0")],
      [
        method(60, 60, "\u{1}c", number(1, 8), "\u{1}\0\u{1}q"), content, frame(8, "", on: 0),
        method(60, 72),
      ],
      "basic.get q -> basic.get-empty"),
    turn(
      [publish, method(50, 10, "\0\0\u{1}r\u{3}")],
      [method(20, 40, number(404, 2), "\u{9}NOT_FOUND")],
      [published, "queue.declare r passive durable -> "].map { "\($0)channel.close 404 NOT_FOUND|" }
        .joined()),
    turn(
      [method(20, 41), method(20, 10), publish], [method(20, 11)],
      "channel.close-ok -> |channel.open -> channel.open-ok|\(published)"),
  ]

  @Test(arguments: [
    (zooKeeper, "event NodeDeleted /b", "ping"), (mqtt, "PUBLISH a QoS 1 id 2: tea", "PINGREQ"),
    (amqp, "basic.deliver tag 1 redelivered q persistent: tea", "heartbeat"),
  ])
  func `pushes answer nothing, and pings are left out`(turns: [Turn], push: String, ping: String) {
    let messages = play(turns)
    #expect(messages.filter { !$0.isRequest && $0.role == .oneWay }.map(\.text) == [push])
    #expect(messages.first { $0.text == ping }?.role == .handshake)
  }

  @Test func `an expired session is an error that stories tell`() {
    let messages = play([
      Self.turn([Self.connect(0xab)], [Self.connect(0, timeout: 0, zeros: 4)], "")
    ])
    #expect(
      exchanges(messages) == ["connect resumes session 0xab, timeout 4000 ms -> session expired"])
    #expect(messages.map(\.role) == [.ordinary, .ordinary] && messages[1].isError)
  }

  @Test func `content that is parted from its method is still shown`() {
    let frames = [Self.method(60, 40, "\0\0\0\u{1}q\0"), Self.frame(8, "", on: 0), Self.content]
    #expect(
      exchanges(play([Self.amqp[0], Self.turn(frames, [], "")])).suffix(2) == [
        "basic.publish q -> ", "content persistent: tea -> ",
      ])
  }

  @Test(arguments: [zooKeeper, mqtt, amqp])
  func `no password is shown, wherever a connection ends`(turns: [Turn]) {
    let bytes = turns.prefix(3).flatMap(\.request)
    for end in 1...bytes.count {
      #expect(!play([(Array(bytes[..<end]), [], "")]).contains { $0.text.contains("secr") })
    }
  }

  @Test(arguments: [zooKeeper, mqtt, mqtt5, amqp])
  func `faults do not pair these requests with their replies`(turns: [Turn]) {
    if case .other = CallTracker.opening(turns[0].request) { return }
    Issue.record("the protocol is tracked")
  }
}

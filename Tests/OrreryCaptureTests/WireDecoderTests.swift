import Determinism
import Testing

@testable import OrreryCapture

/// What programs write to a connection comes out as requests and replies, whatever the bytes are.
struct WireDecoderTests: WirePlayer {
  private static let resp: [Turn] = [
    ("*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n", "+OK\r\n", "AUTH -> OK"),
    ("*3\r\n$4\r\nSADD\r\n$3\r\nset\r\n$2\r\n14\r\n", ":1\r\n", "SADD set 14 -> 1"),
    ("GET a\r\nGET b\r\n", "$-1\r\n$4\r\nx\r\ny\r\n", "GET a -> nil|GET b -> x y"),
    ("HGETALL h\r\n", ">1\r\n+push\r\n%1\r\n+a\r\n*1\r\n_\r\n", "HGETALL h -> [a [nil]]"),
    (
      "PSYNC ? -1\r\n", "+FULLRESYNC a 0\r\n\n$3\r\nRDB*1\r\n$4\r\nPING\r\n",
      "PSYNC ? -1 -> FULLRESYNC a 0"
    ),
  ].map { (bytes($0), bytes($1), $2) }

  private static let http: [Turn] = [
    ("HEAD / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", "HEAD / -> 200"),
    (
      "POST /orders HTTP/1.1\r\nCookie: secret\r\ncontent-length: 3\r\n\r\na=1",
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 500 Oh\r\nContent-Length: 0\r\n\r\n",
      "POST /orders a=1 -> 500"
    ),
    (
      "GET /a HTTP/1.1\r\n\r\n",
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\nab\r\n1\r\nc\r\n0\r\nT: 1\r\n\r\n",
      "GET /a -> 200 abc"
    ),
    ("GET /b HTTP/1.0\r\n\r\n", "HTTP/1.0 200 OK\r\n\r\nto the end", "GET /b -> 200 to the end"),
  ].map { (bytes($0), bytes($1), $2) }

  private static let ofPostgres: [Turn] = [
    ([0, 0, 0, 8, 4, 210, 22, 47], bytes("N"), "encryption request -> declined"),
    ([0, 0, 0, 9, 0, 3, 0, 0, 0], postgres("R\0\0\0\u{3}"), "startup -> authenticate"),
    (postgres("psecret\0"), postgres("R\0\0\0\0", "Sa\0b\0", "ZI"), "password -> ready"),
    (
      postgres(
        "Ps\0SELECT $1\0\0\0", "B\0s\0\0\u{1}\0\u{1}\0\u{1}\0\0\0\u{2}\0\u{e}\0\0", "E\0\0\0\0\0",
        "S"),
      postgres("1", "2", "D\0\u{2}\0\0\0\u{2}14\u{ff}\u{ff}\u{ff}\u{ff}", "CSELECT 1\0", "ZT"),
      "SELECT $1 with (14) -> (14, NULL)"
    ),
    (
      postgres("QCOMMIT\0"), postgres("ESERROR\0C40001\0Mno\0\0", "ZI"), "COMMIT -> ERROR 40001: no"
    ),
  ]

  private static let ofMySQL: [Turn] = [
    ([], mysql(from: 0, "\n10.11\0"), ""),
    (mysql(from: 1, "secret"), mysql(from: 2, "\0\0\0"), "login -> OK"),
    (mysql(from: 0, "\u{3}DELETE"), mysql(from: 1, "\0\u{2}\0"), "DELETE -> OK, 2 rows affected"),
    (
      mysql(from: 0, "\u{3}\0\u{1}SELECT a, b"),
      mysql(from: 1, "\u{2}", "a", "b", "\u{fe}", "\u{2}14\u{fb}", "\u{fe}"),
      "SELECT a, b -> (14, NULL)"
    ),
    (
      mysql(from: 0, "\u{3}COMMIT"), mysql(from: 1, "\u{ff}\u{bd}\u{4}#40001no"),
      "COMMIT -> ERROR 1213: no"
    ),
  ]

  private static let dialogues: [[Turn]] = [
    resp, http, ofPostgres, ofMySQL, SessionDecoderTests.pushes, SessionDecoderTests.portals,
    SessionDecoderTests.statements, CallDecoderTests.grpc, CallDecoderTests.kafka,
    BrokerDecoderTests.zooKeeper, BrokerDecoderTests.mqtt, BrokerDecoderTests.mqtt5,
    BrokerDecoderTests.amqp,
  ]

  @Test(arguments: 0..<13) func `the words do not depend on how the bytes are cut`(number: Int) {
    let turns = Self.dialogues[number]
    for seed in UInt64(1)...8 {
      let messages = play(turns, seed: seed)
      let words: [Substring] = turns.flatMap { $0.words.split(separator: "|") }
      #expect(exchanges(messages) == words.map(String.init))
      #expect(messages.allSatisfy { $0.role != .opaque && $0.received != nil })
    }
  }

  @Test(arguments: 0..<13)
  func `damaged bytes all end up in short printable messages`(number: Int) {
    for seed in UInt64(1)...100 {
      var count: UInt64 = 0
      let damage = { (byte: UInt8) -> [UInt8] in
        count += 1
        let draw = Randomness(seed: seed).draw(.nodeChoice, count)
        let kinds: [[UInt8]] = [
          [], [255], [254, 255], Self.bytes("99999999999999999"), [UInt8(draw.bits & 255)],
        ]
        return draw.purpose(1).below(40) == 0 ? kinds[Int(draw.purpose(2).below(5))] : [byte]
      }
      let turns: [Turn] = Self.dialogues[number].map {
        ($0.request.flatMap(damage), $0.reply.flatMap(damage), "")
      }
      let messages = play(turns)
      #expect(messages.filter(\.isRequest).flatMap(\.bytes) == turns.flatMap(\.request), "\(seed)")
      #expect(
        messages.filter { !$0.isRequest }.flatMap(\.bytes) == turns.flatMap(\.reply), "\(seed)")
      #expect(
        messages.allSatisfy {
          $0.text.count <= 240
            && $0.text.unicodeScalars.allSatisfy {
              $0.value >= 32 && !(127..<160).contains($0.value)
            }
        }
      )
    }
  }

  @Test(arguments: [
    (1, ["500"]), (2, ["ERROR 40001: no"]), (3, ["ERROR 1213: no"]),
    (4, ["WRONGTYPE no", "SYNTAX"]),
    (7, ["NOT_FOUND: no order", "RST_STREAM REFUSED_STREAM", "503"]),
    (8, ["error 90 PRODUCER_FENCED"]),
    (9, ["NoNode", "BadVersion in operation 2"]), (10, ["SUBACK QoS 1, failure"]),
    (11, ["PUBACK id 1 not authorized", "DISCONNECT session taken over"]),
    (12, ["basic.nack tag 2", "channel.close 404 NOT_FOUND"]),
  ])
  func `errors are told from other replies`(number: Int, errors: [String]) {
    #expect(play(Self.dialogues[number]).filter(\.isError).map(\.text) == errors)
  }

  @Test(arguments: [
    (1, "HTTP 500 failure"), (2, "SQLSTATE 40001 failure"), (3, "MySQL error 1213 failure"),
    (4, "-WRONGTYPE failure|-SYNTAX failure"),
    (7, "gRPC NOT_FOUND verdict|RST_STREAM failure|HTTP 503 failure"),
    (8, "PRODUCER_FENCED failure"), (9, "NoNode verdict|BadVersion verdict"),
    (10, "MQTT 0x80 failure"), (11, "MQTT 0x87 failure|MQTT 0x8e failure"),
    (12, "basic.nack failure|AMQP 404 verdict"),
  ])
  func `an error has a name and a kind`(number: Int, errors: String) {
    let found = play(Self.dialogues[number]).compactMap(\.error).map { "\($0.name) \($0.kind)" }
    #expect(found.joined(separator: "|") == errors)
  }

  /// The operations of each dialogue with their effects, without those of upkeep.
  @Test(arguments: [
    (0, "SADD overwrites|GET reads|GET reads|HGETALL reads|PSYNC unknown"),
    (1, "HEAD reads|POST accumulates|GET reads|GET reads"),
    (2, "SELECT reads|COMMIT commits"), (3, "DELETE writesOnce|SELECT reads|COMMIT commits"),
    (
      7,
      String(repeating: "/shop.Orders/Place unknown|", count: 2)
        + "/shop.Orders/Cancel unknown|/shop.Orders/Place unknown|GET reads"
    ),
    (8, "Metadata reads|Produce writesOnce|Produce writesOnce|Fetch reads|EndTxn commits"),
    (
      9,
      "create accumulates|getChildren reads|getData reads|exists reads|delete writesOnce|"
        + "multi overwrites|closeSession overwrites"
    ),
    (10, "SUBSCRIBE subscribes|PUBLISH writesOnce|PUBACK overwrites|PUBREL commits"),
    (11, "PUBLISH accumulates|PUBLISH accumulates"),
    (
      12,
      String(repeating: "basic.publish accumulates|", count: 4)
        + "basic.get reads|basic.publish accumulates|queue.declare reads|basic.publish accumulates"
    ),
  ])
  func `each request has an effect`(number: Int, effects: String) {
    let found = play(Self.dialogues[number]).filter { $0.isRequest && $0.meaning.effect != .upkeep }
      .map { "\($0.operation ?? "?") \($0.meaning.effect)" }
    #expect(found.joined(separator: "|") == effects)
  }

  @Test func `a body that is cut short says so`() {
    let reply = Self.bytes("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc")
    let messages = play([(Self.bytes("GET /c HTTP/1.1\r\n\r\n"), reply, "")])
    #expect(exchanges(messages) == ["GET /c -> 200 (3 of 9 bytes) abc"])
  }

  @Test func `a decoder that keeps failing is given up, and nesting has a bound`() {
    let endless: [Turn] = Array(repeating: (Self.bytes("*1\r\n"), [], ""), count: 5_000)
    #expect(play(endless + [Self.resp[1]]).filter(\.isRequest).allSatisfy { $0.role == .opaque })
    #expect(play([(Self.bytes("*?\r\n"), [], ""), Self.resp[1]])[1].text == "SADD set 14")
  }

  @Test func `a reply that begins before its request has ended answers that request`() {
    let early: [Turn] = [
      (Self.postgres("P\0DELETE\0\0\0", "H"), Self.postgres("1"), ""),
      (Self.postgres("B\0\0\0\0\0\0\0\0", "S"), Self.postgres("CDELETE 1\0", "ZT"), ""),
    ]
    let words = exchanges(play(Self.ofPostgres + early + Self.ofPostgres.suffix(1)))
    #expect(words.suffix(2) == ["DELETE -> DELETE 1", "COMMIT -> ERROR 40001: no"])
  }

  @Test func `other traffic is its printable text`() {
    let turns: [Turn] = [
      (Self.bytes("put 3\n"), [], ""), (Self.bytes("\0\u{1}getData\0/a"), [23, 3, 3, 0, 1, 0], ""),
    ]
    #expect(exchanges(play(turns)) == ["put 3 -> ", "12 bytes: getData -> 6 bytes of TLS"])
  }

  @Test func `nothing is kept beyond the limit`() {
    let capture = RunCapture(limit: 200)
    #expect(exchanges(play(Self.resp, into: capture)) == ["AUTH -> OK"])
    #expect(capture.overflow?.event == 3)
  }
}

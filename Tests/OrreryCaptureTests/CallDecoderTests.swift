import Determinism
import Testing

@testable import OrreryCapture

/// HTTP/2 and Kafka, whose replies are paired by their IDs.
struct CallDecoderTests: WirePlayer {
  private static func frame(_ type: Int, _ flags: Int, _ stream: Int, _ body: String = "")
    -> [UInt8]
  {
    bytes(
      number(body.unicodeScalars.count, 3) + number(type, 1) + number(flags, 1) + number(stream, 4)
        + body)
  }

  /// The blocks are from the encoder of Python's package `hpack`.
  private static func headers(_ stream: Int, _ block: String, flags: Int = 4) -> [UInt8] {
    frame(1, flags, stream, hexadecimal(block))
  }

  private static func data(_ stream: Int, _ message: String, flags: Int = 0) -> [UInt8] {
    frame(0, flags, stream, number(message.unicodeScalars.count, 5) + message)
  }

  private static let (ping, window): ([UInt8], [UInt8]) = (
    frame(6, 0, 0, "12345678"), frame(8, 0, 1, number(9, 4))
  )

  private static func turn(_ request: [[UInt8]], _ reply: [[UInt8]], _ words: String) -> Turn {
    (request.flatMap { $0 }, reply.flatMap { $0 }, words)
  }

  static let grpc: [Turn] = [
    turn([HTTP2Decoder.preface, frame(4, 0, 0)], [frame(4, 0, 0), frame(4, 1, 0)], ""),
    turn(
      [
        headers(1, "83448d61139eb5f559216c431ae8190b5f8b1d75", flags: 0),
        frame(9, 4, 1, hexadecimal("d0620d263d4c4d6564578441496153")), window,
        data(1, "\u{8}\u{1}\u{12}\u{3}tea", flags: 1),
      ],
      [ping, headers(1, "885f8b1d75d0620d263d4c4d6564")],
      "/shop.Orders/Place {1: 1, 2: tea} -> OK {1: {1: 300}}"),
    turn(
      [headers(3, "83c0bfbe"), data(3, "\u{8}\u{2}", flags: 1)],
      [
        headers(3, "88be"), data(3, ""), data(1, "\n\u{3}\u{8}\u{ac}\u{2}"),
        headers(3, "40889acac8b21234da8f8107", flags: 5), headers(1, "be", flags: 5),
      ],
      "/shop.Orders/Place {1: 2} -> OK {}"),
    turn(
      [headers(5, "83448e61139eb5f559216c431787510b47c0bf", flags: 5)],
      [
        headers(5, "88bf7e816f40899acac8b5254207317f86a8ea1ec90b67", flags: 5),
        frame(3, 0, 5, number(0, 4)),
      ], "/shop.Orders/Cancel -> NOT_FOUND: no order"),
    turn(
      [headers(7, "83448d61139eb5f559216c431c86924fc1c0"), data(7, "")],
      [headers(7, "88c1"), data(7, "\u{8}\u{1}"), data(7, "\u{8}\u{2}")],
      "/shop.Orders/Watch {} -> streams {1: 1}"),
    turn(
      [headers(9, "02 0000000000 83c2c1c0 0000", flags: 45)], [frame(3, 0, 9, number(7, 4))],
      "/shop.Orders/Place -> RST_STREAM REFUSED_STREAM"),
    turn(
      [headers(11, "82448562728e84cf", flags: 5)], [headers(11, "48836c0cff", flags: 5)],
      "GET /health -> 503"),
  ]

  private static func sized(_ parts: String...) -> [UInt8] {
    bytes(number(parts.joined().unicodeScalars.count, 4) + parts.joined())
  }

  private static func request(_ key: Int, version: Int, call: Int, _ body: String...) -> [UInt8] {
    sized(number(key, 2), number(version, 2), number(call, 4), "\0\u{4}shop", body.joined())
  }

  private static func zeros(_ count: Int) -> String { String(repeating: "\0", count: count) }

  private static let id: String = "0123456789abcdef"
  /// 70 bytes: one record at the offset 7.
  private static let batch: String = [
    number(7, 8), number(58, 4), zeros(4), "\u{2}", zeros(40), number(1, 4),
    "\u{10}\0\0\0\u{1}\u{4}hi\0",
  ].joined()

  private static func produce(call: Int, acks: Int) -> [UInt8] {
    request(
      0, version: 3, call: call, number(-1, 2), number(acks, 2), zeros(4), number(1, 4),
      "\0\u{6}orders", number(1, 4), number(2, 4), number(70, 4), batch)
  }

  static let kafka: [Turn] = [
    turn(
      [request(3, version: 12, call: 1, "\0\u{2}", zeros(16), "\u{7}orders\0")],
      [
        sized(
          number(1, 4), zeros(5), "\u{1}\0", zeros(4), "\u{2}\0\0\u{7}orders", id, "\0\u{1}",
          zeros(5))
      ],
      "Metadata orders -> orders"),
    turn(
      [produce(call: 2, acks: 0), produce(call: 3, acks: -1)],
      [
        sized(
          number(3, 4), number(1, 4), "\0\u{6}orders", number(1, 4), number(2, 4), zeros(2),
          number(8, 8), zeros(12))
      ],
      "Produce acks=0 orders partition 2 (1 record: hi) -> |"
        + "Produce orders partition 2 (1 record: hi) -> orders partition 2 offset 8"
    ),
    turn(
      [
        request(
          1, version: 15, call: 4, "\u{1}\u{5}\u{2}ab", zeros(21), "\u{2}", id, "\u{2}",
          number(2, 4), zeros(4), number(7, 8), zeros(18)),
        request(26, version: 3, call: 5, "\0\u{3}tx", zeros(10), "\u{1}\0"),
      ],
      [
        sized(number(5, 4), zeros(5), number(90, 2), "\0"),
        sized(
          number(4, 4), zeros(11), "\u{2}", id, "\u{2}", number(2, 4), zeros(31), number(71, 1),
          batch, zeros(2)),
      ],
      "Fetch orders partition 2 offset 7 -> orders partition 2 offset 7 (1 record: hi)|"
        + "EndTxn tx commit -> error 90 PRODUCER_FENCED"
    ),
    turn(
      [request(36, version: 1, call: 6, number(6, 4), "secret")], [sized(number(6, 4), zeros(16))],
      "SaslAuthenticate -> OK"),
  ]

  @Test func `every printable character has its Huffman code`() {
    let block = Self.hexadecimal(
      """
      4081f3effe3f9ffaffcabf1febfafefe7fdfd2cbb00089969b71d79fb9f7fff20ffbff3ff50ddbd7f061c58f265c
      d9f469d5af66dddbf871e5f9cff7ff7fffc3ff9ffe45fff4719242cb34e6e9d68a6a3d7dac426defe3cfaf7fffbf
      e7ffbffdfffe3ffffe1ffffcbffffb7fffb7fff9ffffbf
      """)
    var table = HPACK()
    let text = String(decoding: Array(33...126), as: UTF8.self) + "ëő€"
    #expect(table.fields(in: Self.bytes(block)[...])?.map(\.value) == [text])
  }

  @Test func `the dynamic table keeps what fits, newest first`() {
    for seed in UInt64(1)...20 {
      var (table, model, capacity): (HPACK, [String], Int) = (HPACK(), [], 4_096)
      for step in UInt64(0)..<60 {
        let draw = Randomness(seed: seed).draw(.nodeChoice, step)
        let value = "\(step)" + String(repeating: "x", count: Int(draw.below(100)))
        var block = [0x44, UInt8(value.count)] + Array(value.utf8)
        if draw.purpose(1).below(8) == 0 {
          capacity = 31 + Int(draw.purpose(2).below(1_000))
          block = [0x3f, UInt8((capacity - 31) % 128 + 128), UInt8((capacity - 31) / 128)] + block
        }
        model.insert(value, at: 0)
        while model.map({ $0.count + ":path".count + 32 }).reduce(0, +) > capacity {
          model.removeLast()
        }
        block += model.indices.map { UInt8(128 + 62 + $0) }
        #expect(table.fields(in: block[...])?.map(\.value) == [value] + model, "\(seed)")
        #expect(table.fields(in: [UInt8(128 + 62 + model.count)]) == nil, "\(seed)")
      }
    }
  }

  @Test func `a topic is known by its ID on another connection, also an earlier one`() {
    let capture = RunCapture()
    for (token, turn) in [Self.kafka[2], Self.kafka[0]].enumerated() {
      let flow = capture.flow(.init(client: (1, 9), server: (0, 80), token: UInt32(token)))
      flow.write(turn.request, byServer: false)
      flow.write(turn.reply, byServer: true)
    }
    #expect(capture.messages.first?.text == "Fetch orders partition 2 offset 7")
  }

  @Test func `the openings of PostgreSQL and ZooKeeper are not those of Kafka`() {
    let startup = Self.sized("\0\u{3}\0\0user\0\u{2}ab\0\0")
    #expect(WireProtocol(requests: startup, replies: []) == .postgres)
    #expect(WireProtocol(requests: Self.sized(Self.zeros(44)), replies: []) == nil)
    #expect(WireProtocol(requests: Self.kafka[0].request, replies: []) == .kafka)
  }

  @Test func `a secret in a Huffman code is masked`() {
    let capture = RunCapture()
    capture.secrets = Secrets(["shop.Orders"])
    #expect(
      exchanges(play(Self.grpc, into: capture))[2] == "/***********/Cancel -> NOT_FOUND: no order")
  }

  @Test(arguments: [
    (
      grpc,
      [
        "/shop.Orders/Place {1: 2}", "/shop.Orders/Place {1: 1, 2: tea}", "/shop.Orders/Cancel",
        "/shop.Orders/Watch {}", "/shop.Orders/Place", "GET /health",
      ]
    ),
    (
      kafka,
      [
        "Metadata orders", "Produce orders partition 2 (1 record: hi)", "EndTxn tx commit",
        "Fetch orders partition 2 offset 7", "SaslAuthenticate",
      ]
    ),
  ])
  func `a running connection has each call answered once, however its bytes are cut`(
    turns: [Turn], calls: [String]
  ) {
    for size in [1, 2, 3, 7, 50, 1_000] {
      guard case .tracked(var tracker) = CallTracker.opening(turns[0].request) else {
        Issue.record("the protocol is not recognized")
        return
      }
      var answered: [String] = []
      for (side, bytes) in turns.flatMap({ [$0.request, $0.reply] }).enumerated() {
        for start in stride(from: 0, to: bytes.count, by: size) {
          answered += tracker.add(Array(bytes[start...].prefix(size)), isRequest: side % 2 == 0)
            .map(\.call.text)
        }
      }
      #expect(answered == calls, "\(size)")
      #expect(!tracker.awaitsReply)
    }
  }
}

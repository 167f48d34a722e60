import Testing

@testable import OrreryCapture

/// A decoded message names its operation and its key, so that nothing needs to parse its text.
struct MessageFieldTests: WirePlayer {
  /// The operation and key of each message of one direction that has either, with `-` for a missing one.
  private func fields(_ turns: [Turn], ofRequests: Bool = true) -> [String] {
    play(turns).filter { $0.isRequest == ofRequests && ($0.operation ?? $0.key) != nil }
      .map { "\($0.operation ?? "-")|\($0.key ?? "-")" }
  }

  private static func turns(_ pairs: (String, String)...) -> [Turn] {
    pairs.map { (bytes($0), bytes($1), "") }
  }

  @Test func `a command of Redis has its first argument, but never a password`() {
    let turns = Self.turns(
      ("*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n", "+OK\r\n"),
      ("*1\r\n$11\r\nAUTH secret\r\n", "-ERR\r\n"),
      ("*3\r\n$3\r\nset\r\n$3\r\na b\r\n$1\r\n1\r\n", "+OK\r\n"), ("GET c\r\n", ":1\r\n"),
      ("PING\r\n", ">3\r\n+message\r\n+news\r\n+x\r\n+PONG\r\n"))
    #expect(fields(turns) == ["AUTH|-", "AUTH|-", "set|a b", "GET|c", "PING|-"])
    #expect(fields(turns, ofRequests: false) == ["message|news"])
  }

  @Test(arguments: [
    ("UPDATE accounts SET a = 1", "UPDATE|accounts"), ("insert into t values (1)", "insert|t"),
    ("DELETE FROM t;", "DELETE|t"), ("BEGIN;", "BEGIN|-"), ("LISTEN jobs", "LISTEN|jobs"),
    ("SELECT pg_advisory_lock(7)", "SELECT|pg_advisory_lock(7)"),
  ])
  func `a statement has its verb and object in both SQL protocols`(sql: String, expected: String) {
    let startup = SessionDecoderTests.portals[0]
    let extended = Self.postgres("P\0\(sql)\0\0\0", "B\0\0\0\0\0\0\0\0", "E\0\0\0\0\0", "S")
    for request in [Self.postgres("Q\(sql)\0"), extended] {
      #expect(fields([startup, (request, [], "")]) == ["startup|-", expected])
    }
    let query: Turn = (Self.mysql(from: 0, "\u{3}\(sql)"), [], "")
    #expect(fields(SessionDecoderTests.statements.prefix(2) + [query]) == [expected])
  }

  @Test func `only an execution has the verb of a prepared statement`() {
    #expect(fields(SessionDecoderTests.statements) == ["PREPARE|'?'", "SELECT|'?'", "SELECT|'?'"])
    #expect(fields(SessionDecoderTests.portals).last == "FETCH|$1")
  }

  @Test func `a call of gRPC has its method, and plain HTTP its path too`() {
    #expect(
      fields(CallDecoderTests.grpc).suffix(3) == [
        "/shop.Orders/Watch|-", "/shop.Orders/Place|-", "GET|/health",
      ])
    #expect(fields(CallDecoderTests.grpc, ofRequests: false).isEmpty)
  }

  @Test func `a request of Kafka has its first name, also for a topic's ID`() {
    #expect(
      fields(CallDecoderTests.kafka) == [
        "Metadata|orders", "Produce|orders", "Produce|orders", "Fetch|orders", "EndTxn|tx",
        "SaslAuthenticate|-",
      ])
  }

  @Test func `the messages of ZooKeeper have paths, watches and the holder of a lock`() {
    let turns = BrokerDecoderTests.zooKeeper
    #expect(
      fields(turns) == [
        "connect|-", "auth|-", "create|/l/a", "getChildren|/l", "ping|-", "getData|/b", "exists|/b",
        "delete|/b", "multi|/a", "setWatches|/a", "setWatches|/b", "closeSession|-",
      ])
    #expect(
      fields(turns, ofRequests: false) == ["-|/l/a0000000002", "-|b0000000001", "NodeDeleted|/b"])
    #expect(play(turns).filter(\.setsWatch).map(\.operation) == ["getData"])
  }

  @Test func `a packet of MQTT has its topic, also behind an alias`() {
    #expect(
      fields(BrokerDecoderTests.mqtt).prefix(3) == ["CONNECT|c1", "SUBSCRIBE|a", "PUBLISH|a"])
    #expect(fields(BrokerDecoderTests.mqtt5) == ["CONNECT|c1", "PUBLISH|a", "PUBLISH|a"])
  }

  @Test func `a method of AMQP has its queue, but not the text of an error`() {
    let all = Set(
      fields(BrokerDecoderTests.amqp) + fields(BrokerDecoderTests.amqp, ofRequests: false))
    #expect(
      all.isSuperset(of: [
        "basic.publish|q", "basic.deliver|q", "queue.declare|r", "channel.close|-",
      ]))
  }

  @Test func `text of an unknown protocol has its first two words, and other bytes nothing`() {
    #expect(fields(Self.turns(("SUB news 1\r\n", ""), ("\0\u{1}getData", ""))) == ["SUB|news"])
  }

  @Test func `a secret is masked in the operation and the key`() {
    let capture = RunCapture()
    capture.secrets = Secrets(["word"])
    let message = play(Self.turns(("*2\r\n$4\r\nword\r\n$4\r\nword\r\n", "")), into: capture)[0]
    #expect(message.operation == "****" && message.key == "****")
  }

  @Test func `the end of a stream does not rename its call, but a last message does`() {
    let frame = { (type: Int, flags: Int, body: String) in
      Self.bytes(
        Self.number(body.unicodeScalars.count, 3) + Self.number(type, 1) + Self.number(flags, 1)
          + Self.number(1, 4) + body)
    }
    for (last, text) in [("", "POST / tea"), ("it ends", "POST / it ends")] {
      guard case .tracked(var tracker) = CallTracker.opening(HTTP2Decoder.preface) else {
        Issue.record("the protocol is not recognized")
        return
      }
      let start = HTTP2Decoder.preface + frame(1, 4, Self.hexadecimal("8384")) + frame(0, 0, "tea")
      for bytes in [start, frame(0, 1, last)] { _ = tracker.add(bytes, isRequest: true) }
      #expect(tracker.latest?.text == text)
    }
  }

  /// The lengths of a complete prefix code satisfy Kraft's inequality with equality.
  @Test func `the lengths of the Huffman codes make a complete code`() {
    #expect(HPACK.huffmanCodeLengths.count == 257)
    let whole: Int = 1 << 30
    let shares: [Int] = HPACK.huffmanCodeLengths.map { whole >> $0 }
    #expect(shares.reduce(0, +) == whole)
  }
}

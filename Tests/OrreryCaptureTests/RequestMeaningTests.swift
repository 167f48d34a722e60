import Determinism
import Testing

@testable import OrreryCapture

/// A request has one meaning, and a reply one error, whether it is read from a capture or seen alone during the run.
struct RequestMeaningTests: WirePlayer {
  private static let startup: Turn = ([0, 0, 0, 9, 0, 3, 0, 0, 0], postgres("R\0\0\0\0", "ZI"), "")
  private static let login: [Turn] = [
    ([], mysql(from: 0, "\n10.11\0"), ""), (mysql(from: 1, "me"), mysql(from: 2, "\0\0\0"), ""),
  ]

  private static func redis(_ commands: String...) -> [UInt8] {
    commands.map(\.entries).flatMap { words in
      bytes("*\(words.count)\r\n" + words.map { "$\($0.count)\r\n\($0)\r\n" }.joined())
    }
  }

  private static func words(for meaning: RequestMeaning?) -> String {
    meaning.map { "\($0.effect)" + ($0.bound.map { " \($0)" } ?? "") } ?? "missing"
  }

  /// The meaning of a request in a capture, and then alone.
  private func meanings(of request: [UInt8], after opening: [Turn] = []) -> [String] {
    let captured = play(opening + [(request, [], "")]).last(where: \.isRequest)
    return [captured?.meaning, LiveRequest(request).summary.meaning].map(Self.words)
  }

  @Test(arguments: [
    ("select * from t where a = 'x; delete' for update", "reads"),
    ("/* insert */ -- update\n (SELECT $$;DROP$$)", "reads"),
    ("WITH a AS (SELECT 1 FOR UPDATE) SELECT 2", "reads"),
    ("WITH a AS (SELECT 1) INSERT INTO t SELECT * FROM a", "accumulates"),
    ("INSERT INTO t VALUES ('on conflict')", "accumulates"),
    ("INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING", "writesOnce"),
    ("INSERT IGNORE INTO t VALUES (1)", "writesOnce"),
    ("INSERT INTO t VALUES (1) ON CONFLICT (k) DO UPDATE SET n = EXCLUDED.n + 1", "writesOnce"),
    ("INSERT INTO t VALUES (1) ON CONFLICT (k) DO UPDATE SET n = t.n + 1", "accumulates"),
    ("INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = VALUES(n) * 2", "writesOnce"),
    ("INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = n + VALUES(n)", "accumulates"),
    ("UPDATE t SET paid = true, n = m + 1 WHERE n = n + 0", "writesOnce"),
    ("UPDATE t SET n = COALESCE(n, 0)", "writesOnce"),
    (#"UPDATE "t" SET "a" = 1, "n" = ("t"."n" - $1) WHERE id = 2"#, "accumulates"),
    ("update t set log = concat(log, 'x')", "accumulates"),
    ("DELETE FROM t WHERE id = 1", "writesOnce"),
    ("DELETE FROM q WHERE id = (SELECT id FROM q LIMIT 1) RETURNING *", "takes"),
    ("REPLACE INTO t VALUES (1)", "overwrites"), ("CALL pay(1)", "mayAccumulate"),
    ("COPY t FROM STDIN", "accumulates"), ("COPY (SELECT 1 FROM t) TO STDOUT", "reads"),
    ("LISTEN jobs", "subscribes"), ("SET NAMES utf8", "upkeep"), ("VACUUM", "unknown"),
    ("begin", "upkeep begins"), ("START TRANSACTION", "upkeep begins"),
    ("COMMIT", "commits commits"), ("END", "commits commits"), ("ROLLBACK", "upkeep rollsBack"),
    ("ROLLBACK TO SAVEPOINT a", "upkeep"),
    ("BEGIN; INSERT INTO t VALUES (1)", "accumulates begins"),
    ("BEGIN; INSERT INTO t VALUES (1); COMMIT;", "accumulates commits"),
  ])
  func `a statement means what its keywords say`(sql: String, meaning: String) {
    let extended = Self.postgres("P\0\(sql)\0\0\0", "B\0\0\0\0\0\0\0\0", "E\0\0\0\0\0", "S")
    for request in [Self.postgres("Q\(sql)\0"), extended] {
      #expect(meanings(of: request, after: [Self.startup]) == [meaning, meaning])
    }
    let query = Self.mysql(from: 0, "\u{3}\(sql)")
    #expect(meanings(of: query, after: Self.login) == [meaning, meaning])
  }

  @Test func `a statement takes effect when it is executed, which only a capture can tell`() {
    let sql = "INSERT INTO t VALUES (1)"
    let (parse, bind) = (
      Self.postgres("Ps\0\(sql)\0\0\0", "S"),
      Self.postgres("B\0s\0\0\0\0\0\0\0", "E\0\0\0\0\0", "S")
    )
    #expect(meanings(of: parse, after: [Self.startup]) == ["upkeep", "upkeep"])
    let prepared: [Turn] = [Self.startup, (parse, Self.postgres("1", "ZI"), "")]
    #expect(meanings(of: bind, after: prepared) == ["accumulates", "unknown"])
    let prepare = Self.mysql(from: 0, "\u{16}\(sql)")
    #expect(meanings(of: prepare, after: Self.login) == ["upkeep", "upkeep"])
    let numbered: Turn = (prepare, Self.mysql(from: 1, "\0\u{7}\0\0\0\0\0\0\0"), "")
    let execute = Self.mysql(from: 0, "\u{17}\u{7}\0\0\0\0\u{1}\0\0\0")
    #expect(meanings(of: execute, after: Self.login + [numbered]) == ["accumulates", "unknown"])
  }

  @Test func `a statement is read beyond the part that is shown`() {
    let columns = (0..<60).map { "c\($0) = 1, " }.joined()
    let sql = Self.bytes("UPDATE t SET \(columns) n = n + 1\0")
    let request = Self.bytes("Q" + Self.number(sql.count + 4, 4)) + sql
    #expect(meanings(of: request, after: [Self.startup]) == ["accumulates", "accumulates"])
  }

  @Test(arguments: [
    ("PING", "upkeep"), ("SELECT 2", "upkeep"), ("smembers s", "reads"), ("SET k NX", "overwrites"),
    ("SET k v PX 9 nx", "writesOnce"), ("GETSET k v", "writesOnce"), ("DECR n", "accumulates"),
    ("ZADD z 1 INCR", "overwrites"), ("ZADD z XX INCR 1 a", "accumulates"), ("BRPOP q 0", "takes"),
    ("EVALSHA a 0", "mayAccumulate"), ("PSUBSCRIBE a*", "subscribes"), ("MULTI", "upkeep begins"),
    ("EXEC", "commits commits"), ("DISCARD", "upkeep rollsBack"), ("CUSTOM.THING get", "unknown"),
  ])
  func `a command of Redis means what its name and options say`(command: String, meaning: String) {
    #expect(meanings(of: Self.redis(command)) == [meaning, meaning])
  }

  @Test(arguments: [
    ("GET /insert", "reads"), ("HEAD /", "reads"), ("PUT /a", "overwrites"),
    ("DELETE /a", "writesOnce"), ("POST /list", "accumulates"), ("PATCH /a", "accumulates"),
    ("PURGE /get", "unknown"),
  ])
  func `a request of HTTP means what its method promises`(line: String, meaning: String) {
    let request = Self.bytes("\(line) HTTP/1.1\r\n\r\n")
    #expect(meanings(of: request) == [meaning, meaning] && LiveRequest(request).summary.isHTTP)
  }

  @Test(arguments: [
    ("get a\r\n", "reads"), ("enqueue 5\n", "accumulates"), ("SUB jobs 1\r\n", "subscribes"),
    ("PONG\r\n", "upkeep"), ("transfer 5\n", "unknown"), ("release lock\n", "unknown"),
    ("start job\n", "unknown"), (#"{"op":"get"}"#, "reads"),
  ])
  func `in an unknown protocol, well-known verbs tell`(text: String, meaning: String) {
    #expect(meanings(of: Self.bytes(text)) == [meaning, meaning])
  }

  @Test(arguments: [
    ("Range", RequestEffect.reads), ("BatchGet", .reads), ("GetPost", .reads),
    ("LeaseKeepAlive", .upkeep), ("Put", .overwrites), ("DeleteRange", .writesOnce),
    ("Txn", .mayAccumulate), ("UserAdd", .mayAccumulate), ("AppendEntries", .mayAccumulate),
    ("ChargeUser", .unknown), ("", .unknown),
  ])
  func `the name of a method tells its effect`(name: String, effect: RequestEffect) {
    #expect(UnknownProtocol.effect(ofName: name[...]) == effect)
  }

  @Test func `requests that travel together are named after the one with most at stake`() {
    let request = LiveRequest(Self.redis("multi", "GET a", "incr n", "EXEC"))
    let summary = request.summary
    #expect(summary.family == "INCR" && summary.verb == "incr" && request.contains("incr n"))
    #expect(Self.words(for: summary.meaning) == "accumulates commits")
  }

  @Test func `a word of a user is no verb`() {
    for request in [Self.redis("CUSTOM a"), Self.bytes("alice 5\n"), Self.postgres("psecret\0")] {
      #expect(LiveRequest(request).summary.verb == nil)
    }
  }

  @Test func `a request that is cut short keeps its family`() {
    let value = String(repeating: "x", count: 200)
    let requests = [
      ("RPUSH", Self.redis("RPUSH q \(value)")),
      ("INSERT", Self.postgres("P\0INSERT INTO t VALUES ('\(value)')\0\0\0", "B", "E", "S")),
      ("INSERT", Self.mysql(from: 0, "\u{3}INSERT INTO t VALUES ('\(value)')")),
      ("POST", Self.bytes("POST /\(value) HTTP/1.1\r\n\r\n")),
    ]
    for (family, request) in requests {
      for count in 20...request.count {
        let summary = LiveRequest(request).prefix(count).summary
        #expect(summary.family == family && summary.meaning.effect == .accumulates, "\(count)")
      }
    }
  }

  /// These protocols are recognised only by the first request of their connection.
  @Test(arguments: [
    BrokerDecoderTests.zooKeeper, BrokerDecoderTests.mqtt5, BrokerDecoderTests.amqp,
  ])
  func `a later request to a broker means what it does in a capture`(turns: [Turn]) throws {
    let wire = try #require(WireProtocol(requests: turns[0].request, replies: []))
    let later = play(turns).filter { $0.isRequest && $0.operation != nil }.dropFirst()
    #expect(later.contains { $0.meaning.effect == .accumulates })
    for request in later {
      let summary = LiveRequest(Array(request.bytes), in: wire).summary
      #expect(summary.family == request.operation && summary.meaning == request.meaning)
    }
  }

  @Test func `only a batch without a producer's ID is appended again`() throws {
    let produce = try #require(play(CallDecoderTests.kafka).first { $0.operation == "Produce" })
    // The batch has one record; its producer's ID, epoch and sequence number precede that count.
    let count = try #require(produce.bytes.firstRange(of: [UInt8](repeating: 0, count: 37) + [1]))
    var plain = produce.bytes
    let id = count.upperBound - 18
    plain.replaceSubrange(id..<id + 8, with: [UInt8](repeating: 255, count: 8))
    #expect(meanings(of: Array(produce.bytes))[0] == "writesOnce")
    #expect(meanings(of: Array(plain)) == ["accumulates", "accumulates"])
  }

  private static let replies:
    [(opening: [Turn], request: [UInt8], reply: [UInt8], error: String?)] =
      [
        ("HTTP/1.1 503 No\r\n\r\n", "HTTP 503 failure"),
        ("HTTP/1.1 429 No\r\n\r\n", "HTTP 429 failure"),
        ("HTTP/1.0 404 No\r\n\r\n", "HTTP 404 verdict"), ("HTTP/1.1 302 Go\r\n\r\n", nil),
      ].map { ([], bytes("GET / HTTP/1.1\r\n\r\n"), bytes($0), $1) }
      + [
        ("-LOADING wait\r\n", "-LOADING failure"), ("-MOVED 1 a:1\r\n", "-MOVED redirection"),
        ("$4\r\n-ERR\r\n", nil), (":-1\r\n", nil),
      ].map { ([], redis("GET a"), bytes($0), $1) }
      + [
        ("ESFATAL\0C57P01\0\0", "SQLSTATE 57P01 failure"),
        ("ESERROR\0C23505\0\0", "SQLSTATE 23505 verdict"), ("NSNOTICE\0C00000\0\0", nil),
      ].map { ([startup], postgres("QCOMMIT\0"), postgres("1", $0, "ZI"), $1) }
      + [
        ("\u{ff}\u{a}\u{5}#HY000no", "MySQL error 1290 failure"),
        ("\u{ff}&\u{4}#23000no", "MySQL error 1062 verdict"), ("\0\0\0\u{2}\0\0\0\0\0\0\0", nil),
      ].map { (login, mysql(from: 0, "\u{3}COMMIT"), mysql(from: 1, $0), $1) }

  @Test(arguments: replies.indices) func `a reply shows its error alone`(index: Int) {
    let (opening, request, reply, expected) = Self.replies[index]
    let captured = play(opening + [(request, reply, "")]).last { !$0.isRequest }
    for error in [captured?.error, ReplyError(startOf: reply[...])] {
      #expect(error.map { "\($0.name) \($0.kind)" } == expected)
    }
  }

  @Test func `damaged and cut bytes never trap, and a verb is always found in its request`() {
    let sql =
      "WITH a AS (UPDATE \"t\" SET n = n + $a$'$a$ /* */) INSERT ON CONFLICT UPDATE n=`n`-'\\'"
    let samples =
      Self.replies.flatMap { [$0.request, $0.reply] } + BrokerDecoderTests.zooKeeper.map(\.request)
      + [Self.postgres("Q\(sql)\0"), Self.redis("MULTI", "SET a b NX")]
    for (seed, sample) in samples.enumerated() where !sample.isEmpty {
      for round in UInt64(0)..<200 {
        let draw = Randomness(seed: UInt64(seed)).draw(.nodeChoice, round)
        var bytes = Array(sample.prefix(1 + Int(draw.below(UInt64(2 * sample.count)))))
        bytes[Int(draw.purpose(1).below(UInt64(bytes.count)))] = UInt8(draw.purpose(2).below(256))
        _ = ReplyError(startOf: bytes[...])
        for request in [nil, .zooKeeper, .mqtt, .amqp].map({ LiveRequest(bytes, in: $0) }) {
          let summary = request.summary
          guard KafkaDecoder.summary(startOf: bytes[...]) == nil else { continue }
          #expect(request.contains(summary.verb ?? ""), "\(bytes)")
        }
      }
    }
  }
}

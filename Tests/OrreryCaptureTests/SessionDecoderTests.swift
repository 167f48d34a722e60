import Testing

@testable import OrreryCapture

/// What Redis, PostgreSQL and MySQL send can only be read with what came before on the connection.
struct SessionDecoderTests: WirePlayer {
  static let pushes: [Turn] = [
    ("*2\r\n$3\r\nGET\r\n$1\r\na\r\n", "$8\r\nCONTINUE\r\n", "GET a -> CONTINUE"),
    ("LRANGE l 0 1\r\n", "*2\r\n+message\r\n+a\r\n", "LRANGE l 0 1 -> [message a]"),
    ("GET b\r\n", "|1\r\n+ttl\r\n:1\r\n*1\r\n|1\r\n+a\r\n+b\r\n:7\r\n", "GET b -> [7]"),
    (
      "SUBSCRIBE a b\r\nSUBSCRIBE c\r\n",
      ">3\r\n+subscribe\r\n+a\r\n:1\r\n>3\r\n+subscribe\r\n+b\r\n:2\r\n"
        + ">3\r\n+subscribe\r\n+c\r\n:3\r\n",
      "SUBSCRIBE a b -> [subscribe a 1]|SUBSCRIBE c -> [subscribe c 3]"
    ),
    (
      "INCR a\r\nX\r\n", ">2\r\n+invalidate\r\n_\r\n-WRONGTYPE no\r\n!6\r\nSYNTAX\r\n",
      "INCR a -> WRONGTYPE no|X -> SYNTAX"
    ),
    ("psubscribe p\r\n", "*3\r\n+psubscribe\r\n+p\r\n:1\r\n", "psubscribe p -> [psubscribe p 1]"),
    ("PING\r\n", "*2\r\n+pmessage\r\n+p\r\n*1\r\n+pong\r\n", "PING -> [pong]"),
    (
      "CLIENT REPLY SKIP\r\nDEL a\r\nDEL b\r\n", ":1\r\n",
      "CLIENT REPLY SKIP -> |DEL a -> |DEL b -> 1"
    ),
  ].map { (bytes($0), bytes($1), $2) }

  private static func values(_ values: String...) -> String {
    number(values.count, 2)
      + values.map(hexadecimal).map { number($0.unicodeScalars.count, 4) + $0 }.joined()
  }

  private static func columns(_ types: Int...) -> String {
    "T" + number(types.count, 2)
      + types.map { "c\0" + number(0, 6) + number($0, 4) + number(0, 8) }.joined()
  }

  private static let binary: String = "\0\u{1}\0\u{1}"

  static let portals: [Turn] = [
    ([0, 0, 0, 9, 0, 3, 0, 0, 0], postgres("R\0\0\0\0", "ZI"), "startup -> ready"),
    (
      postgres("Ps\0SELECT $1\0\0\0", "DSs\0", "H"),
      postgres("1", "t\0\u{1}" + number(701, 4), columns(16, 25, 23)), ""
    ),
    (
      postgres("Bp\0s\0" + binary + values("4004000000000000") + binary, "Ep\0\0\0\0\u{1}", "S"),
      postgres("2", "D" + values("01", "5a6fc3ab", "31323334"), "s", "ZT"),
      "SELECT $1 with (2.5) -> (true, Zoë, 825373492)"
    ),
    (
      postgres("QSELECT 5\0"), postgres(columns(23), "D" + values("31323334"), "CSELECT 1\0", "ZT"),
      "SELECT 5 -> (1234)"
    ),
    (
      postgres("Ep\0\0\0\0\u{1}", "S"), postgres("D" + values("00", "", "fffffff9"), "s", "ZT"),
      "FETCH from SELECT $1 -> (false, , -7)"
    ),
  ]

  private static func column(_ type: Int, flags: Int = 0) -> String {
    "\u{3}def" + number(type, 1) + number(flags, 1) + number(0, 4)
  }

  private static let end: String = "\u{fe}\0\0\0\0"
  private static let execute: String = "\u{17}\u{9}\0\0\0\0\u{1}\0\0\0"

  static let statements: [Turn] = [
    ([], mysql(from: 0, "\n10.11\0"), ""),
    (mysql(from: 1, "secret"), mysql(from: 2, "\0\0\0"), "login -> OK"),
    (
      mysql(from: 0, "\u{16}SELECT '?', ?, ?"),
      mysql(
        from: 1, "\0\u{9}\0\0\0\u{3}\0\u{2}\0", column(6), column(6), end, column(1, flags: 32),
        column(3), column(10), end),
      "PREPARE SELECT '?', ?, ? -> statement 9"
    ),
    (
      mysql(from: 0, execute + "\0\u{1}\u{2}\0\u{fd}\0\u{fe}\u{ff}\u{3}tea"),
      mysql(from: 1, "\u{3}\0", end, "\0\u{8}\u{ff}\u{4}\u{e8}\u{7}\u{2}\u{1d}", end),
      "SELECT '?', ?, ? with (-2, tea) -> (255, NULL, 2024-02-29)"
    ),
    (
      mysql(from: 0, execute + "\u{1}\0\u{4}rice"),
      mysql(from: 1, "\u{1}", column(1), "\0\0\u{ff}", end + "\0\0"),
      "SELECT '?', ?, ? with (NULL, rice) -> (-1)"
    ),
  ]

  @Test(arguments: [
    (1_700, "0003 0001 4000 0003 0001 0929 0258", "-12345.060"),
    (1_700, "0001 fffe 0000 0008 0005", "0.00000005"),
    (1_700, "0000 0000 c000 0000", "NaN"), (700, "3fc00000", "1.5"),
    (1_082, "ffffffff", "1999-12-31"),
    (1_082, "7fffffff", "infinity"), (1_114, "0002b583ad7a7bd0", "2024-02-29 13:05:09.250000"),
    (1_184, "ffffffffffffffff", "1999-12-31 23:59:59.999999+00"), (3_802, "017b7d", "{}"),
    (1_005, "00000001 00000001 00000015 00000002 00000001 00000002 0007 ffffffff", "{7,NULL}"),
  ])
  func `binary values of PostgreSQL are read by their types`(
    type: Int, digits: String, text: String
  ) {
    #expect(
      PostgresValue.texts([Self.bytes(Self.hexadecimal(digits))[...]], of: [type], in: [1]) == [
        text
      ])
  }

  @Test func `only valid UTF-8 is kept, without what would steer a terminal`() {
    #expect(ArraySlice("Zoë\u{9b}\u{202e}\u{1b}".utf8).printable == "Zoë...")
    #expect((ArraySlice("Zoë".utf8) + [255]).printable == "Zo...")
  }

  @Test func `TLS after the greeting of MySQL is not read as packets`() {
    let request = Self.mysql(from: 1, "\0\u{8}" + String(repeating: "\0", count: 30))
    let record: [UInt8] = [22, 3, 1, 0, 0] + [UInt8](repeating: 0, count: 70_000)
    let texts = play([Self.statements[0], (request, [], ""), (record, record, "")]).map(\.text)
    #expect(
      texts == ["greeting", "encryption request", "70005 bytes of TLS", "70005 bytes of TLS"])
  }
}

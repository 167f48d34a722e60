import Testing
import Text

@testable import OrreryImport

/// Each file is read by its own syntax.
@Suite struct SettingsSyntaxTests {
  private func pairs(_ text: String, named name: String) throws -> [String] {
    try RealProduct.kafka.values(in: SourceText(text, file: name)).map { "\($0.name)=\($0.text)" }
  }

  @Test(arguments: [
    ("f.properties", "a=1 # c"), ("f", "a=1 # c"), ("f.yml", "a=1"), ("f.ini", "a=1"),
    (".env.local", "a=1"),
  ])
  func `the name decides whether a comment may follow a value`(name: String, read: String) throws {
    #expect(try pairs("a: 1 # c\n", named: name) == [read])
  }

  @Test func `variables have quotes, an export and several lines`() throws {
    let text = "# c\nexport A=1\nB='x # y' # c\nC=\"p\nq\"\nD=a#b\n"
    #expect(try pairs(text, named: "x.env") == ["A=1", "B=x # y", "C=p\nq", "D=a#b"])
  }

  @Test func `an ini file has headings and semicolons`() throws {
    #expect(try pairs("[producer]\n; c\nacks = 1 ; c\n", named: "c.ini") == ["acks=1"])
  }

  @Test(arguments: [
    ("a: {b: 1, c: [x, 'y z'], d: ${E:2}}", ["a.b=1", "a.c=x,y z", "a.d=${E:2}"]),
    ("a: [\n  x, # c\n  y,\n]\nb: 2", ["a=x,y", "b=2"]),
    ("a: >-\n  x\n  y\n\n  z\nb: |\n  p\n   q # r\nc: 1", ["a=x y\n\nz", "b=p\n q # r", "c=1"]),
    (
      "a: x\n  y\nb:\n  z\nc: \"p\n  \\\"q\\\"\"\nd: 'it''s'",
      ["a=x y", "b=z", "c=p \"q\"", "d=it's"]
    ),
    ("a: &x\n  p: 1\n  q: 2\nb:\n  q: 3\n  <<: *x", ["a.p=1", "a.q=2", "b.p=1", "b.q=3"]),
    ("a:\n  &x\n  p: 1\nb: &y {p: 2}\nc:\n  <<: [*y, *x]", ["a.p=1", "b.p=2", "c.p=2"]),
    ("a: &x 1\nb: *x\nc: !!str 2\nd: *\ne: x#y", ["a=1", "b=1", "c=2", "d=*", "e=x#y"]),
    (
      "\"[a.b]\": 1\r\nurl: http://h:1\r\n---\r\nc:\r\n- 1\r\n- 2",
      ["[a.b]=1", "url=http://h:1", "c=1,2"]
    ),
    (#"a: "Caf\u00e9 \x41 \U0001F600 \ud83d\ude00""#, ["a=Café A 😀 😀"]),
    (#"a: "<\0\a\b\t\n\v\f\r\e>""#, ["a=<\0\u{7}\u{8}\t\n\u{B}\u{C}\r\u{1B}>"]),
    (#"a: "<\ \"\/\\\N\_\L\P>""#, ["a=< \"/\\\u{85}\u{A0}\u{2028}\u{2029}>"]),
    ("a: \"p\\\n  q\\ \n  r\n\n  s\"\nb: 'x\\n'", ["a=pq  r\ns", "b=x\\n"]),
    (#""\x61": 1"# + "\n'b''c': 2", ["a=1", "b'c=2"]),
    ("{% if x %}\na: {{ b }}\n{% endif %}\nc:1\nd=2", ["a={{ b }}", "c=1", "d=2"]),
  ])
  func `YAML is read in all its styles`(text: String, read: [String]) throws {
    #expect(try pairs(text, named: "f.yaml") == read)
  }

  @Test(arguments: [
    ("a: 1\nb: 'open\nc: 2", "f.yml:2:"), ("a: [1, 2\nb: 3", "bracket is not closed"),
    ("a:\n  b:\n\tc: 1", "tabs and spaces"),
    (#"a: "C:\dir""#, "no such escape"), (#"a: "\u12""#, "no such escape"),
    (#"a: "\ud83d""#, "no such escape"),
    ("a: " + String(repeating: "[", count: 10_000), "nested too deeply"),
    (
      (1...30).reduce("a0: &a0 x\n") { $0 + "a\($1): &a\($1) [*a\($1 - 1), *a\($1 - 1)]\n" },
      "too many values"
    ),
  ])
  func `YAML that cannot be read is refused`(text: String, says: String) throws {
    let error = try #require(throws: ScenarioError.self) { try pairs(text, named: "f.yml") }
    #expect(error.render().contains(says))
  }

  @Test func `no damaged file traps or hangs the reader`() {
    let text = """
      x: &a {p: [1, "b\\n"], 'q': ~}
      services:
        k:
          <<: *a
          image: kafka
          command:
          - sh -c "a \\
          - >
            --override b=${C:-$D}
      ---
      spring.profiles: '!(a & b)'
      """
    var refused = 0
    for index in text.indices {
      let (head, tail) = (String(text[..<index]), String(text[index...].dropFirst()))
      for damaged in [head, head + tail]
        + ["\n", ":", "{{", "- ", "&", "]"].map({ head + $0 + tail })
      {
        if (try? DeploymentReading(["f.yml": damaged], for: .kafka)) == nil { refused += 1 }
      }
    }
    #expect(refused > 0 && refused < text.count * 4)
  }

  @Test(
    arguments: [
      [0xff, 0xfe, 0x61, 0, 0x3d, 0, 0xe9, 0], [0x61, 0x3d, 0xe9], [0x61, 0x3d, 0xc3, 0xa9],
    ] as [[UInt8]])
  func `properties are read in UTF-16, Latin-1 and UTF-8`(bytes: [UInt8]) throws {
    #expect(try SourceText(settings: bytes, file: "f.properties").text == "a=é")
  }

  @Test(
    arguments: [
      ([0x61, 0x3d, 0xe9], "f.conf", "is not UTF-8 text from here on"),
      ([0x61, 0, 0x3d, 0], "f.properties", "is binary, or UTF-16 without a byte order mark"),
    ] as [([UInt8], String, String)])
  func `another encoding is refused`(bytes: [UInt8], name: String, cause: String) {
    let error = #expect(throws: ScenarioError.self) { try SourceText(settings: bytes, file: name) }
    #expect(error?.message == "the file \(cause)")
    #expect(error?.hint == "save it as UTF-8")
  }

  @Test(arguments: [
    ("ack", "acks"), ("MY_APP_ACKS", "acks"), ("enableIdempotence", "enable.idempotence"),
    ("app.request-timeout", "request.timeout.ms"), ("x.enable.idempotense", "enable.idempotence"),
    ("tasks", nil), ("offsets.topic.replication.factor", nil), ("linger.ms", nil),
  ])
  func `a name looks like a setting by a typo, a spelling or a prefix`(name: String, like: String?)
  {
    let known = ["acks", "enable.idempotence", "request.timeout.ms", "replication.factor"]
    #expect(Resemblance(among: known).name(like: name) == like)
  }
}

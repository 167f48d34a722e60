import OrreryBase
import Testing

struct VariablesFileTests {
  private func pairs(_ file: String) -> [String] {
    VariablesFile.entries(in: file).map { "\($0.name)|\($0.text ?? "nil")" }
  }

  @Test(arguments: [
    ("A=v", "v"), ("A = v ", "v"), ("A: v", "v"), ("export A=v", "v"), ("export\tA=v", "v"),
    ("A=", ""), ("A=x=y:z", "x=y:z"), ("A=\"v\"", "v"), ("A='v'", "v"), ("A= ' v '", " v "),
    ("A=v # note", "v"), ("A=v\t# note", "v"), ("A= # note", ""), ("A=v# w", "v# w"),
    ("A=#fff", "#fff"), ("A=\"v # w\" # note", "v # w"), (#"A='it\'s'"#, "it's"),
    (#"A="{\"k\": 1}""#, #"{"k": 1}"#), (#"A="a\tb\n\r\\""#, "a\tb\n\r\\"),
    (#"A='a\tb'"#, #"a\tb"#), (#"A=a\tb"#, #"a\tb"#), (#"A="a\qb""#, #"a\qb"#),
    (#"A='a\\'"#, #"a\\"#), ("A='a\nb'", "a\nb"), ("A=\"a\r\nb\"", "a\nb"), ("A=\"open", "open"),
  ])
  func `a value ends where Compose ends it`(line: String, value: String) {
    for end in ["\n", "\r\n", "\r"] {
      #expect(pairs(line + end + "B=2") == ["A|\(value)", "B|2"])
    }
    #expect(pairs(line) == ["A|\(value)"])
  }

  @Test func `comments and blank lines are skipped, and a lone name has no value`() {
    #expect(pairs("# A=1\n\n  # 'B=2\nC\n=3\nexported=4\n") == ["C|nil", "exported|4"])
  }

  @Test(arguments: [
    ("A=$B", "$B", "$B"), ("A=\"${B}\"", "${B}", "${B}"), ("A='${B}'", "${B}", "$${B}"),
    (#"A="\$B""#, "$B", "$$B"),
  ])
  func `single quotes and a backslash keep a dollar sign from expansion`(
    line: String, text: String, template: String
  ) {
    let entry = VariablesFile.entries(in: line).first
    #expect(entry?.text == text)
    #expect(entry?.template == template)
  }

  @Test func `a value knows its place in the file`() {
    let file = "A=1\nB = 'x\ny' # note\n"
    let written = VariablesFile.entries(in: file)[1].written
    #expect(written == "'x\ny'")
    #expect(file[..<written.startIndex] == "A=1\nB = ")
  }
}

import Testing

@testable import OrreryImport

/// The expressions of Dockerfiles and of GitHub's workflows have the values that their makers document.
struct ExpansionTests {
  @Test(arguments: [
    ("$A-${A}", "a.b.c-a.b.c"), ("'$A'", "$A"), (#"\$A"#, "$A"), (#""x\"$A y""#, #"x"a.b.c y"#),
    ("${NONE:-${A}}", "a.b.c"), ("${EMPTY:-d}", "d"), ("${EMPTY-d}", ""), ("${A:+p}", "p"),
    ("${EMPTY:+p}", ""), ("${EMPTY+p}", "p"), ("${A#*.}", "b.c"), ("${A##*.}", "c"),
    ("${A%.*}", "a.b"), ("${A%%.*}", "a"), ("${A/./-}", "a-b.c"), ("${A//./-}", "a-b-c"),
    ("$GLOBAL", ""), ("$DECLARED", "given"), ("a\\\n# a comment\nb", "ab"),
  ])
  func aDockerfileExpandsAValue(written: String, value: String) {
    let text = """
      ARG GLOBAL=g DECLARED=d
      FROM scratch
      ARG DECLARED
      ENV A=a.b.c EMPTY=
      ENV RESULT=\(written)
      """
    let file = Dockerfile(text, stage: nil, arguments: [("DECLARED", "given")], context: "/c")
    #expect(file.environment.last?.name == "RESULT" && file.environment.last?.text == value)
  }

  @Test func aHereDocumentHoldsNoInstructions() {
    let text = "FROM scratch\nCOPY <<END /run.sh\nENV A=1\nEND\nCMD [\"/run.sh\"]"
    let file = Dockerfile(text, stage: nil, arguments: [], context: "/c")
    #expect(file.environment.isEmpty && file.command == ["/run.sh"])
    #expect(file.inlineFiles.map(\.text) == ["ENV A=1\n"])
  }

  @Test(arguments: [
    ("matrix.db == 'PG' && 5432 || 3306", "5432"), ("matrix.db != 'pg' && 1 || 2", "2"),
    ("secrets.TOKEN || 'it''s'", "it's"), ("!(matrix['db'] == 'pg')", "false"),
    ("github.ref == 'main' && 1 || 2", nil), ("format('{0}', 1)", nil),
  ])
  func aWorkflowEvaluatesAnExpression(written: String, value: String?) {
    #expect(WorkflowExpression.value(of: written[...]) { ["matrix.db": "pg"][$0] } == value)
  }
}

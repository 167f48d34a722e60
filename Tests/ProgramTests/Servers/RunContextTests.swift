import Testing

@Suite(.enabled(if: Workbench.canHost)) struct RunContextTests {
  @Test func `a variant that a seed draws has the recording and the call log`() throws {
    let bench = try OutputDigestTests.Case(client: "echo answer $A").bench()
    try bench.write("42\n", to: "answer")
    let varies = #"varies: { "phases.quiet": ["1s", "2s"] },"#
    try bench.edit("s.json5", "orrery: 1,", "orrery: 1, \(varies)")
    let result = try bench.orrery("replay s.json5@1 --allow-scenario --keep --calls n2")
    #expect(result.output.contains(/write\(1, "answer 42/), "\(result.output)\(result.errors)")
    #expect(try bench.logged("answer", by: "n2") == ["42"])
  }
}

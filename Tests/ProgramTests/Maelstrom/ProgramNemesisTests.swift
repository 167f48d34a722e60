import Foundation
import Testing

/// Faults that are aimed at external programs without marks.
@Suite(.enabled(if: Workbench.canSupervise)) struct ProgramNemesisTests {
  @Test func `a finding of the adaptive nemesis shrinks to scripted faults`() throws {
    let (bench, node) = (try Workbench.withNodes(), "store.py unique-ids memory")
    let flags = "-w unique-ids --node-count 1 --time-limit 2 --rate 10 --nemesis-interval 0.2"
    try #require(try bench.test(node, "\(flags) --nemesis kill,adaptive -o test.json5").code == 0)
    let capsule = try bench.orrery("shrink test.json5@1 --for 1s", allowing: node).output
    #expect(capsule.contains(#"nemesis: "scripted""#) && capsule.contains(#"do: "crash""#))
    try bench.write(capsule, to: "small.json5")
    #expect(try bench.orrery("replay small.json5 --no-story", allowing: node).code == 1)
  }

  @Test func `the adaptive nemesis needs a fault to place`() throws {
    let result = try Workbench.withNodes().test("echo.py exits", "-w echo --nemesis adaptive")
    #expect(result.code == 64 && result.errors.contains("add partition, kill or pause"))
  }

  @Test(arguments: [("about to act", true), ("never logged", false)])
  func `a line on stderr names the leader`(line: String, isHit: Bool) throws {
    let bench = try Workbench.withNodes()
    try bench.saveEcho("birth", flags: "--concurrency 4")
    try bench.edit("test.json5", "start_spread:", "leader: \"\(line)\", start_spread:")
    let script = #"faults.script=[{at:"990ms",for:"1ms",do:"pause",node:"leader"}]"#
    let result = try bench.orrery("run test.json5?\(script) --json", allowing: "echo.py birth")
    #expect(result.output.contains("\"pauses\":1") == isHit, "\(result.output)\(result.errors)")
  }
}

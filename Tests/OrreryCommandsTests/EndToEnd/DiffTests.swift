import Foundation
import Testing

/// `orrery diff` and `orrery zoo` from outside.
@Suite struct DiffTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `a run parts from itself nowhere, and from another where something differs`() throws {
    let same = try workbench.orrery("diff raft/steady@1 raft/steady@1 --json")
    #expect(same.code == 0)
    #expect(try same.record()["is_same"] as? Bool == true)
    let other = try workbench.orrery("diff raft/steady@1 raft/steady?clients.keys=1@1")
    #expect(other.code == 1)
    #expect(other.output.contains("asks: write 3 of key 0"))
    #expect(try workbench.orrery("diff raft/steady@1").code == 64)
  }

  @Test func `the scoreboard says how soon a bug is found, and that nothing is without it`() throws
  {
    let result = try workbench.orrery(
      "zoo raft/defects/raft-ack-before-fsync --starts 1 --for 4s --json")
    #expect(result.code == 0)
    let record = try result.record()
    #expect(record["property"] as? String == "durability")
    #expect(record["found"] as? Int == 1)
    #expect(record["false_alarm"] == nil)
    #expect(try workbench.orrery("zoo rfat").code == 65)
    let empty = try workbench.shell("mkdir none && \(Workbench.program.path) zoo --scenarios none")
    #expect(empty.code == 65 && empty.errors.contains("no scenario with a known bug"))
    #expect(try workbench.orrery("zoo --family saga,rfat").errors.contains("below \"rfat\""))
  }
}

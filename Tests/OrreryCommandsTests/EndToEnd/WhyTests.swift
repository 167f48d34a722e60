import Foundation
import Testing

/// `orrery why` from outside.
@Suite struct WhyTests {
  private static let run = "raft/defects/raft-ack-before-fsync@0x8c686577ce84e423"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `without the vote that makes a leader, nothing is committed too early`() throws {
    let result = try workbench.orrery("why \(Self.run) --futures 10 --json --svg why.svg -q")
    #expect(result.code == 0 && result.errors.isEmpty)
    let moments = try #require(try result.record()["moments"] as? [[String: Any]])
    let needed = moments.filter { $0["role"] as? String == "needed" }
    #expect(needed.contains { ($0["text"] as? String)?.contains("starts an election") == true })
    #expect(needed.allSatisfy { $0["without"] as? Int == 0 })
    #expect(try workbench.read("why.svg").hasPrefix("<svg"))
    let text = try workbench.orrery("why \(Self.run) --futures 10").output
    #expect(text.contains("DECISIVE EVENTS") && text.contains("PROBABILITY OF THE VIOLATION"))
  }

  @Test func `there is nothing to ask about a run that breaks nothing`() throws {
    let result = try workbench.orrery("why raft/steady@1")
    #expect(
      result.code == 2 && result.errors == "orrery why: raft/steady@0x1 violates no property\n")
  }
}

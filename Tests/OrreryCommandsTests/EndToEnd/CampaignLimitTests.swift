import Foundation
import Testing

/// Huge numbers are refused or harmless, and time limits and signals hold beside the runs too.
@Suite struct CampaignLimitTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// Setting it up takes hours on any machine: each of many variants has a long script to decode.
  private func makeEndlessScenario() throws {
    let fault = #"{at:"1ms",for:"1ms",do:"pause",node:"n1"},"#
    let sections = """
      faults: { script: [\(String(repeating: fault, count: 5_000))] },
      varies: { "clients.keys": [\(String(repeating: "1,", count: 100_000))] },
      phases:
      """
    let text = try workbench.read("Scenarios/raft/steady.json5")
    try workbench.write(text.replacing("phases:", with: sections), to: "endless.json5")
  }

  @Test(arguments: [
    "phases.quiet=1001h", "clients.timeout=2562047h", "network.delay=9223372036854775807ns",
    #"network.delay={kind:"log-normal",median:"1h",sigma_percent:400}"#,
  ])
  func `a duration beyond the limit is refused with it`(setting: String) throws {
    let result = try workbench.orrery("fuzz raft/steady?\(setting) --runs 1")
    #expect(result.code == 65 && result.errors.contains(/limit of (1000|20000)h/))
  }

  @Test(.needsAllFamilies) func `a varied number of nodes has the limits of a fixed one`() throws {
    let result = try workbench.orrery(#"run ledgers/steady?varies={"system.roles.bookie":[3,0]}"#)
    #expect(result.code == 65 && result.errors.contains("bookie must be 1 to 16, not 0"))
  }

  @Test func `a study goes to the end by any count, and refuses a huge time`() throws {
    let script =
      "goto 9\nstep \(UInt64.max)\ngoto 9\nstep 2562047h\nwhy \(UInt64.max)\nevents \(Int.max)\n"
    let result = try workbench.orrery("study raft/steady?limits.events=50@1", input: script)
    #expect(result.code == 0)
    #expect(result.output.contains("the run ends here") && result.output.contains("limit of 1000h"))
  }

  @Test(arguments: [("--for 10ms", "--for is over"), ("--run-timeout 10ms", "than --run-timeout")])
  func `a time limit ends the set-up`(limit: String, reason: String) throws {
    try makeEndlessScenario()
    let result = try workbench.orrery("fuzz endless.json5 \(limit)")
    #expect(result.code == 2 && result.errors.contains(reason))
  }

  @Test(arguments: ["fuzz endless.json5", "shrink endless.json5@1"])
  func `the first signal ends the set-up`(line: String) throws {
    try makeEndlessScenario()
    let command = try workbench.start(line)
    try command.wait {
      let status = try String(
        contentsOfFile: "/proc/\(command.process.processIdentifier)/status", encoding: .utf8)
      let handled = status.firstMatch(of: /SigCgt:\s*(\w+)/).flatMap { UInt64($0.1, radix: 16) }
      return (handled ?? 0) & 1 << (SIGTERM - 1) != 0
    }
    kill(command.process.processIdentifier, SIGTERM)
    let result = try command.result()
    #expect(result.code == 143 && result.errors.contains("stopping"))
  }

  @Test func `a campaign without time for a run or for its canary is no pass`() throws {
    for option in ["", " --canary"] {
      let result = try workbench.orrery("fuzz raft/steady --for 1ns --junit a.xml" + option)
      #expect(result.code == 2 && result.errors.contains("time"))
    }
  }
}

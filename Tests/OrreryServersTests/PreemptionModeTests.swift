import Scenarios
import Supervisor
import Testing
import Text

@testable import OrreryServers

struct PreemptionModeTests {
  private func plan(
    _ option: String = "", role: String = "", faults: String = ""
  ) throws -> BreakpointPlan {
    let text = """
      { orrery: 1, name: "s", summary: "s", clients: { count: 1, command: ["c"] },
        system: { protocol: "programs", roles: { db: 1 },
          options: { programs: { db: { command: ["d"], \(role) } }, \(option) } },
        phases: { chaos: "1s", quiet: "1s" }, faults: { \(faults) } }
      """
    return try ServerOptions(of: Scenario(SourceText(text, file: "s"))).plan.breakpoints
  }

  @Test(arguments: [
    ("preemption: 'off'", false, false), ("preemption: false", false, false),
    ("preemption: 'starvation'", false, true), ("", false, true),
    ("preemption: 'full'", true, true), ("preemption: true", true, true),
    ("preemption: 'swarm'", true, true),
  ])
  func `each state has a name`(option: String, stalls: Bool, starves: Bool) throws {
    let plan = try plan(option)
    #expect(plan.preempts == stalls && plan.slowNodes.isEmpty != starves)
  }

  @Test(arguments: [("'inherit'", false), ("true", false), ("'exempt'", true), ("false", true)])
  func `a role can be exempt`(value: String, isExempt: Bool) throws {
    #expect(try plan(role: "preemption: \(value)").steadyNodes == (isExempt ? [0] : []))
  }

  @Test func `a named value overrides the default of a preset`() throws {
    #expect(try plan(faults: "preset: 'production'").preempts)
    #expect(try !plan("preemption: 'starvation'", faults: "preset: 'production'").preempts)
  }

  @Test(arguments: ["'on'", "'exempt'", "1"])
  func `another value is refused with the names`(value: String) {
    let error = #expect(throws: ScenarioError.self) { try plan("preemption: \(value)") }
    #expect(error?.hint?.contains("starvation") == true || error?.hint?.contains("off") == true)
  }
}

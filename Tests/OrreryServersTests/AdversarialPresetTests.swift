import Determinism
import OrreryDrivers
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Testing
import Text

@testable import OrreryServers

struct AdversarialPresetTests {
  private func scenario(
    faults: String = "", protocol name: String = "programs", servers: Int = 3, option: String = ""
  ) throws -> Scenario {
    try Scenario(
      SourceText(
        """
        { orrery: 1, name: "s", summary: "s", clients: { workload: "set", command: ["c"], rate: 7 },
          system: { protocol: "\(name)", roles: { db: \(servers) },
            options: { programs: { db: { command: ["d"] } }, \(option) } },
          faults: { preset: "adversarial", \(faults) } }
        """, file: "s"))
  }

  @Test func aCapsuleKeepsTheDefaultsOfThePreset() throws {
    let settings = try scenario().draft(for: 1, placed: []).settings
    for setting in [
      #"clients.pacing="bursts""#, "clients.rate=7", "system.options.failpoints=true",
      #"system.options.settle="10s""#, #"faults.nemesis="scripted""#,
    ] { #expect(settings.contains(setting)) }
    #expect(!settings.contains { $0.hasPrefix("faults.preset") })
  }

  @Test(arguments: [
    (3, "", 200...300), (1, "", 1_000...1_000), (3, "preemption: true", 1_000...1_000),
    (3, "failpoints: true", 1_000...1_000),
  ])
  func oneBootInFourOfSeveralServersHasTheCostlyInstruments(
    servers: Int, option: String, expected: ClosedRange<Int>
  ) throws {
    let options = try ServerOptions(of: scenario(servers: servers, option: option))
    let lean = (0..<1_000).map { options.instrumented(forBoot: $0 * 4).plan.breakpoints.leanNodes }
    #expect(expected.contains(lean.count(where: \.isEmpty)))
    #expect(lean.allSatisfy { $0.isEmpty || $0 == 0..<servers })
  }

  @Test func onlyAKindWithItsOwnRateIsDrawn() throws {
    let read = try scenario(faults: #"pause: { every: "1s" }, clog: false, max_down: 1"#)
    let plan = read.profile.plan(for: read.cluster, within: .seconds(30), by: Randomness(seed: 1))
    #expect(Set(plan.entries.map(\.fault.kind)) == [.pause])
    #expect(read.profile.kindsOfNemesis?.contains(.clog) == false)
    #expect(try !read.profile.restartsAll && scenario().profile.restartsAll)
  }

  @Test func aBuiltInSystemIsRefused() {
    let error = #expect(throws: ScenarioError.self) { try scenario(protocol: "raft") }
    #expect(error.map { "\($0)" }?.contains("is for real servers") == true)
  }

  @Test func trafficShowsEachNewLeader() {
    let servers = (0..<3).map { NodeID($0) }
    var traffic = LeaderEstimator(serverCount: 3)
    for (leader, followers) in [(1, [0, 2]), (2, [0]), (0, [1, 2])] {
      for follower in Array(repeating: followers, count: 30).joined() {
        _ = traffic.count(bytes: 90, from: servers[leader], to: servers[follower])
        _ = traffic.count(bytes: 30, from: servers[follower], to: servers[leader])
      }
      #expect(traffic.ranking(servers)[0] == servers[leader])
    }
  }

  @Test(arguments: 3...7) func theQuorumIsABareMajority(count: Int) {
    let assignment = TargetAssignment(
      (0..<count).map { NodeID($0) }, by: Randomness(seed: 1).draw(.swarm))
    #expect(assignment[.leader] + assignment[.quorum] + assignment[.rest] == assignment[.all])
    #expect(2 * (assignment[.quorum].count + 1) > count && 2 * assignment[.quorum].count <= count)
  }

  @Test func aFaultEndsASlowPace() throws {
    let pacer = try #require(Pacer(.bursts, seed: 1, chaos: .seconds(25), serverCount: 3))
    let client = NodeID(3)
    let gaps = (0..<100).map { _ in pacer.gap(of: client, atFullRate: .milliseconds(10)) }
    #expect(gaps == gaps.sorted() && gaps[0] == .milliseconds(10) && gaps[99] == .seconds(1))
    #expect(pacer.follow(activeFaults: [], hasHealed: false).isEmpty)
    #expect(pacer.follow(activeFaults: [0], hasHealed: false) == [client])
    #expect(pacer.gap(of: client, atFullRate: .milliseconds(10)) == .milliseconds(10))
  }
}

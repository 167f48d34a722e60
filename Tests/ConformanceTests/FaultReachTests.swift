import Determinism
import ProtocolKit
import Scenarios
import Testing
import Text

@testable import Simulation

/// What is said about the reach of a fault agrees with the plans that seeds draw.
@Suite struct FaultReachTests {
  @Test(arguments: ["raft/swarm", "raft/failures-swarm", "replication/swarm", "log-broker/swarm"])
  func `no plan hits a role that is called exempt`(name: String) throws {
    let scenario = try Repository.scenario("\(name).json5")
    for budget in [DownBudget.minority, .atMost(0), .atMost(1)] {
      var profile = scenario.profile
      let cluster = scenario.cluster
      (profile.maxDown, profile.isSwarm) = (budget, false)
      for entry in profile.entries {
        var alone = profile
        alone.entries = [entry]
        let hit = (UInt64(0)..<20).flatMap {
          alone.plan(for: cluster, within: .seconds(10), by: Randomness(seed: $0)).entries
        }.flatMap(\.fault.victims)
        for role in cluster.roles
        where role.name != ClusterShape.clientRole && !role.nodes.isEmpty && !hit.isEmpty {
          let isExempt = profile.obstacle(to: entry, at: role, in: cluster) != nil
          #expect(
            isExempt == !role.nodes.contains(where: hit.contains),
            "\(entry.parameters.kind) at \(role.name)")
        }
      }
    }
  }

  @Test func `the kinds that max_down bounds are those that take a node down`() throws {
    let scenario = try Repository.scenario("fencing/redlock-swarm.json5")
    var seen: Set<FaultKind> = []
    let rhythm = FaultProfile.Rhythm(
      every: .seconds(1), shortest: .seconds(1), longest: .seconds(1))
    let said: [FaultKind: KeyValuePairs<String, ParameterValue>] = [
      .command: ["command": .names(["true"])], .throttle: ["bytes_per_second": .integer(1)],
    ]
    let ofHosts = FaultKind.allCases.filter(\.needsHosts).map {
      FaultProfile.Entry(
        parameters: FaultParameters($0, with: said[$0]), rhythm: rhythm,
        victims: scenario.cluster.servers)
    }
    for entry in scenario.profile.entries + ofHosts {
      var profile = FaultProfile()
      (profile.entries, profile.maxDown) = ([entry], .atMost(5))
      let plan = profile.plan(for: scenario.cluster, within: .seconds(30), by: Randomness(seed: 1))
      let fault = try #require(plan.entries.first).fault
      if fault.behaviour.nodeDown != nil { seen.insert(fault.kind) }
    }
    #expect(seen == Set(FaultKind.allCases.filter { $0.has(.countsAsDown) }))
  }
}

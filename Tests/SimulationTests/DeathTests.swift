import Determinism
import ProtocolKit
import Simulation
import Testing

/// A node that fails permanently.
@Suite struct DeathTests {
  private let death = FaultPlan.Entry(.death(DeathFault(node: NodeID(0))), from: 5_000, to: 5_000)

  @Test(arguments: [Fault.crash(0), .pause(0), .powerLoss(0), .crash(1)])
  func `neither the heal nor the end of another fault restarts it`(other: Fault) throws {
    let faults = [death, FaultPlan.Entry(other, from: 2_000, to: 9_000)]
    let world = try World(.everything, faults: faults, quiet: .milliseconds(20)).finished()
    #expect(world.probe(of: NodeID(0)) == nil)
    #expect(world.probe(of: NodeID(1)) != nil)
  }

  @Test(arguments: [(1, 1), (5, 2)])
  func `random deaths spare a majority of servers and half of the clients`(budget: Int, most: Int) {
    let rhythm = FaultProfile.Rhythm(every: .milliseconds(5), shortest: .zero, longest: .zero)
    let kinds = [FaultParameters(.death), FaultParameters(.crash)]
    let profile = FaultProfile(kinds, rhythm, victims: Array(0..<8), maxDown: budget)
    let cluster = ClusterShape(serverCount: 5, clientCount: 3)
    for seed in UInt64(1)...20 {
      let plan = profile.plan(for: cluster, within: .seconds(1), by: Randomness(seed: seed))
      let dead = plan.entries.filter { $0.fault.kind == .death }.flatMap(\.fault.victims)
      #expect(Set(dead).count == dead.count, "seed \(seed)")
      #expect(dead.count(where: cluster.servers.contains) == most, "seed \(seed)")
      #expect(dead.count(where: cluster.clients.contains) == 1, "seed \(seed)")
      let contract = FaultContract(maxDown: .atMost(budget), driftMost: 0, kinds: [.death, .crash])
      #expect(contract.firstBreach(in: plan, of: cluster, until: .start + .seconds(1)) == nil)
    }
  }
}

import Determinism
import ProtocolKit
import Testing

@testable import Sharding

/// The rules that no known bug breaks alone.
struct ShardingRuleTests: ShardingFixtures {
  @Test func `uneven, needless and uncalled-for maps are found`() {
    var shared = configuration(groups: 3)
    shared.initialGroups = 2
    let rule = { (map: ShardMap) in
      var ghost = PlacementGhost(shared)
      return broken { try ghost.publish(map, filled: SlotSet(), at: .start) }
    }
    let joined = shared.map(after: shared.firstMap, for: [0, 1, 2])
    var (uneven, swapped) = (joined, joined)
    uneven.partitions[0].owner = 2
    (swapped.partitions[0].owner, swapped.partitions[1].owner) = (1, 0)
    #expect(rule(joined) == nil)
    #expect(rule(uneven) == "shard-map-valid")
    #expect(rule(swapped) == "shard-fewest-moves")
    #expect(rule(shared.map(after: shared.firstMap, for: [0, 1])) == "shard-change-with-cause")
  }

  /// No group both gains and loses here: the new one takes two partitions where one evens the load.
  @Test func `one move more than needed is found`() {
    var shared = configuration(groups: 3)
    (shared.initialGroups, shared.partitions) = (2, 4)
    var map = shared.map(after: shared.firstMap, for: [0, 1, 2])
    for (place, owner) in [0, 1, 2, 2].enumerated() { map.partitions[place].owner = owner }
    var ghost = PlacementGhost(shared)
    #expect(broken { try ghost.publish(map, filled: .all, at: .start) } == "shard-fewest-moves")
  }

  @Test func `a ring without the tokens of a new member is found`() {
    let shared = configuration(.consistentHash)
    var (ghost, map) = (PlacementGhost(shared), shared.firstMap)
    (map.epoch, map.members) = (1, [0, 1])
    #expect(broken { try ghost.publish(map, filled: .all, at: .start) } == "shard-map-valid")
  }

  @Test(arguments: [(99, "shard-change-with-cause"), (100, nil)] as [(Int64, String?)])
  func `a step of the script waits for its time`(clock: Int64, rule: String?) {
    var shared = configuration()
    shared.script = [ScriptedChange(time: LocalTime(nanoseconds: 100), add: [1], remove: [])]
    var (ghost, map) = (PlacementGhost(shared), shared.map(after: shared.firstMap, for: [0, 1]))
    map.steps = 1
    ghost.observe(clock: LocalTime(nanoseconds: clock))
    #expect(broken { try ghost.publish(map, filled: .all, at: .start) } == rule)
  }

  @Test func `a map too far ahead of a group is found`() {
    var ghost = PlacementGhost(configuration())
    #expect(broken { try ghost.judgeLead(of: ShardMap(epoch: 5), over: [4, 2]) } == nil)
    let rule = broken { try ghost.judgeLead(of: ShardMap(epoch: 5), over: [4, 1]) }
    #expect(rule == "shard-pending-maps")
  }

  @Test func `a group without maps or rows exercises no rule`() throws {
    let shared = configuration()
    var ghost = GroupGhost(shared.layout, shares: shared.firstMap.shares(among: 2))
    let store = ShardStore(group: 0, configuration: shared)
    try ghost.compare(store.ownership, of: 0)
    try ghost.compare(contentsOf: store, of: 0)
    #expect(ghost.exercised.allSatisfy { $0 == 0 })
  }

  @Test(
    arguments: [(800, nil, false), (99, nil, true), (800, 2, true), (800, 3, false)]
      as [(Int64, Int?, Bool)])
  func `liveness is waived without a quorum or without time`(
    halfQuiet: Int64, dead: Int?, isWaived: Bool
  ) {
    var shared = configuration()
    shared.changesEnd = shared.chaosEnd + .milliseconds(halfQuiet)
    var rules = ShardingRules(configuration: ShardedCluster.Configuration(shared), nodeCount: 4)
    if let dead { rules.observeDeath(of: NodeID(dead)) }
    let waived = ["shard-changes-done", "shard-migrations-finish", "shard-operations-finish"]
    #expect(rules.caveats.waivers.map(\.rule) == (isWaived ? waived : []))
  }

  @Test func `a range that never splits is found`() {
    var ghost = PlacementGhost(configuration(.range))
    let later = Instant.start + .seconds(1)
    #expect(broken { try ghost.judgeEnd(filled: .all, since: later) } == "shard-changes-done")
  }

  @Test func `serving before the install, and a migration that never ends, are found`() throws {
    let shared = configuration()
    var placement = PlacementGhost(shared)
    var ghost = GroupGhost(shared.layout, shares: placement.shares[0])
    let map = shared.map(after: shared.firstMap, for: [0, 1])
    try placement.publish(map, filled: SlotSet(), at: .start)
    for group in 0...1 { try ghost.commit(.adopt(map), in: group, under: placement, at: .start) }
    let early = Ownership(map: map, serving: placement.shares[1][1])
    #expect(broken { try ghost.compare(early, of: 1) } == "shard-installed-before-serving")
    let stuck = broken { try ghost.judgeEnd(under: placement, deadline: .start) }
    #expect(stuck == "shard-migrations-finish")
  }

  @Test func `a group that serves the slots of another is found`() {
    let shared = configuration()
    var ghost = GroupGhost(shared.layout, shares: shared.firstMap.shares(among: 2))
    let ownership = Ownership(map: shared.firstMap, serving: .all)
    #expect(broken { try ghost.compare(ownership, of: 0) } == nil)
    #expect(broken { try ghost.compare(ownership, of: 1) } == "shard-single-owner")
    let rule = { (group: Int) in
      broken { try ghost.judge(.rows([], in: .all), by: NodeID(1), of: group, applying: 0..<0) }
    }
    #expect(rule(0) == nil)
    #expect(rule(1) == "shard-owner-serves")
  }

  @Test func `a lost write and a reply that no entry gave are found`() throws {
    let shared = configuration()
    let placement = PlacementGhost(shared)
    var ghost = GroupGhost(shared.layout, shares: placement.shares[0])
    var store = ShardStore(group: 0, configuration: shared)
    try ghost.commit(.write(write(1)), in: 0, under: placement, at: .start)
    #expect(broken { try ghost.compare(contentsOf: store, of: 0) } == "shard-rows-match")
    _ = store.apply(.write(write(1)))
    #expect(broken { try ghost.compare(contentsOf: store, of: 0) } == nil)
    let rule = { (outcome: Outcome) in
      broken { try ghost.judge(.outcome(outcome), by: NodeID(1), of: 0, applying: 0..<1) }
    }
    #expect(rule(.applied) == nil)
    #expect(rule(.mismatch) == "shard-exactly-once")
  }

  @Test func `an index update that is dropped or never delivered is found`() throws {
    let shared = configuration(index: .global)
    let placement = PlacementGhost(shared)
    var ghost = GroupGhost(shared.layout, shares: placement.shares[0])
    try ghost.commit(.write(write(1)), in: 0, under: placement, at: .start)
    let update = try #require(ghost.reference.outbox.values.first)
    let early = broken { try ghost.commit(.indexed(update), in: 0, under: placement, at: .start) }
    #expect(early == "shard-index-acknowledged")
    let stuck = broken { try ghost.judgeEnd(under: placement, deadline: .start) }
    #expect(stuck == "shard-index-converges")
  }

  @Test func `a stale read, an invented outcome and an unanswered operation are found`() {
    var reference = ReferenceStore(Layout())
    _ = reference.apply(write(1), at: .start)
    let rule = { (operation: Operation, response: GroupResponse?) in
      var ghost = ResultGhost()
      ghost.begin(operation, by: NodeID(3), tick: reference.tick, at: .start)
      return broken {
        if let response { try ghost.end(with: response, by: NodeID(3), in: reference, at: .start) }
        try ghost.judgeEnd(deadline: .start)
      }
    }
    #expect(rule(.command(.write(write(1))), .outcome(.applied)) == nil)
    #expect(rule(.command(.write(write(2))), .outcome(.applied)) == "shard-write-committed")
    #expect(rule(.query(.key(0)), .rows([], in: .all)) == "shard-read-current")
    #expect(rule(.query(.key(0)), nil) == "shard-operations-finish")
  }
}

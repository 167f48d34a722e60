import Determinism
import ProtocolKit
import Testing

@testable import Sharding

struct ShardPlacementTests: ShardingFixtures {
  @Test(arguments: Partitioning.allCases)
  func `every scheme gives a fifth group a share`(scheme: Partitioning) throws {
    var shared = configuration(scheme, groups: 5)
    (shared.initialGroups, shared.splitSize) = (4, 40)
    var ghost = PlacementGhost(shared)
    while let map = shared.map(splitting: ghost.maps[ghost.maps.count - 1], filled: .all) {
      try ghost.publish(map, filled: .all, at: .start)
    }
    let map = shared.map(after: ghost.maps[ghost.maps.count - 1], for: Array(0..<5))
    try ghost.publish(map, filled: .all, at: .start)
    #expect((25...80).contains(map.shares(among: 5)[4].count))
  }

  @Test func `a range splits at the median of its filled slots`() throws {
    let shared = configuration(.range)
    let filled = [3, 4, 9, 10, 200, 250].reduce(SlotSet()) { $0 | SlotSet($1) }
    let map = try #require(shared.map(splitting: shared.firstMap, filled: filled))
    #expect(map.partitions.map(\.start) == [0, 10])
    #expect(shared.map(splitting: map, filled: filled) == nil)
  }

  /// There are four tokens to a slot; if the lowest group won, the last four would get almost nothing.
  @Test func `colliding tokens favour no group`() {
    var shared = configuration(.consistentHash, groups: 16)
    (shared.initialGroups, shared.virtualNodes) = (16, 64)
    let shares = shared.firstMap.shares(among: 16).map(\.count)
    #expect((48...80).contains(shares.suffix(4).reduce(0, +)))
  }

  @Test(arguments: [0, 2, 3, 4, 9])
  func `the history keeps the maps that a group may need, also in a snapshot`(epoch: Int) throws {
    let shared = configuration()
    var (history, restored) = (MapHistory(shared), MapHistory(shared))
    for step in 0..<epoch {
      let outdated = history.latest
      _ = history.apply(shared.map(after: outdated, for: step % 2 == 0 ? [1] : [0]))
      _ = history.apply(shared.map(after: outdated, for: [0, 1]))
    }
    #expect(history.maps.map(\.epoch) == Array(max(0, epoch - 3)...epoch))
    #expect(history.latest.members == [epoch % 2])
    for map in try #require(history.summary) { _ = restored.apply(map) }
    #expect(restored.maps == history.maps)
  }
}

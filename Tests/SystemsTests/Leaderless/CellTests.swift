import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Leaderless

/// Merging what replicas hold: the order and the number of times must not matter.
struct CellTests {
  /// Replicas that write and hear of each other at random, each under a name of its own.
  private func replicas(seed: UInt64, _ rules: ConflictRules) -> [Cell] {
    var dice = Dice(seed: seed)
    var cells = [Cell](repeating: Cell(), count: 3)
    var made = [UInt64](repeating: 0, count: 3)
    for step in 0..<12 {
      let place = dice.below(3)
      if dice.chance(percent: 50) {
        cells[place].merge(cells[dice.below(3)], by: rules)
        continue
      }
      made[place] += 1
      let actor = ActorID(UInt64(place) + 1)
      let version = Version(
        dot: Dot(actor, counter: made[place]),
        time: HybridTime(wall: LocalTime(nanoseconds: Int64(dice.below(4))), actor: actor),
        contents: [Int64(step)])
      let seen = dice.chance(percent: 70) ? cells[dice.below(3)].known : VersionVector()
      cells[place].put(version, seen: seen, by: rules)
    }
    return cells
  }

  @Test(arguments: Cell.Conflicts.allCases)
  func `merging is commutative, associative and idempotent`(_ conflicts: Cell.Conflicts) {
    let rules = ConflictRules(conflicts: conflicts)
    func merged(_ left: Cell, _ right: Cell) -> Cell {
      var cell = left
      cell.merge(right, by: rules)
      return cell
    }
    for seed in UInt64(0)..<2_000 {
      let cells = replicas(seed: seed, rules)
      let (a, b, c) = (cells[0], cells[1], cells[2])
      #expect(merged(a, b) == merged(b, a), "seed \(seed)")
      #expect(merged(merged(a, b), c) == merged(a, merged(b, c)), "seed \(seed)")
      #expect(merged(merged(a, b), b) == merged(a, b), "seed \(seed)")
    }
  }

  @Test func `cells survive their bytes`() throws {
    for seed in UInt64(0)..<50 {
      for cell in replicas(seed: seed, ConflictRules()) {
        var writer = ByteWriter()
        cell.encode(into: &writer)
        var reader = ByteReader(writer.bytes)
        #expect(try Cell(from: &reader) == cell)
        #expect(reader.isAtEnd)
      }
    }
  }
}

/// Where keys live.
struct RingTests {
  private let servers = (0..<6).map { NodeID($0) }

  @Test func `replicas of a key are in distinct domains`() {
    let domains = [[0, 1], [2, 3], [4, 5]].map { $0.map { NodeID($0) } }
    let ring = Ring(servers: servers, domains: domains, count: 3, places: 8)
    for key in UInt64(0)..<200 {
      let replicas = ring.replicas(of: key)
      #expect(Set(replicas.map { $0.index / 2 }).count == 3)
      #expect((replicas + ring.standIns(of: key)).sorted() == servers)
    }
  }

  @Test func `a server that leaves moves only its own keys`() {
    let before = Ring(servers: servers, domains: [], count: 1, places: 32)
    let after = Ring(servers: Array(servers.dropLast()), domains: [], count: 1, places: 32)
    var counts = [Int](repeating: 0, count: 6)
    for key in UInt64(0)..<600 {
      let replica = before.replicas(of: key)[0]
      counts[replica.denseIndex] += 1
      if replica != servers[5] { #expect(after.replicas(of: key) == [replica]) }
    }
    #expect(counts.allSatisfy { (40...180).contains($0) }, "\(counts)")
  }
}

import Determinism
import LogBroker
import ProtocolKit
import TestKit
import Testing

@testable import DerivedData

/// Key 0 is written at position 2 and deleted at 5; key 1 is written at 3 and 6.
private let source = {
  var source = SourceHistory(keys: 2, partitions: 1)
  for (key, position, value) in [(0, 2, 10), (1, 3, 11), (0, 5, nil), (1, 6, 12)]
    as [(UInt64, UInt64, Int64?)]
  {
    source.commit(RowVersion(key, version: position, value: value), at: .start)
  }
  return source
}()

/// The rule that some steps violate.
func pipelineVerdict(_ steps: (inout Promises) throws -> Void) -> String? {
  var promises = Promises()
  do {
    try steps(&promises)
    return nil
  } catch {
    return (error as? InvariantViolation)?.property ?? "\(error)"
  }
}

private func event(
  _ kind: ChangeEvent.Kind, _ key: UInt64, at version: UInt64, _ value: Int64? = nil
) -> [TopicRecord] {
  ChangeEvent(kind: kind, epoch: 0, row: RowVersion(key, version: version, value: value)).records(
    in: 0)
}

/// Each rule of the topic fires, and repeats break none.
struct TopicGhostTests {
  private let first = event(.change, 0, at: 2, 10)
  private let second = event(.change, 1, at: 3, 11)
  private let delete = event(.change, 0, at: 5)

  private func judged(_ records: [TopicRecord]) -> String? {
    pipelineVerdict { promises in
      var ghost = TopicGhost(partitions: 1, isOrdered: true)
      for record in records + event(.begin, 0, at: 6) {
        try ghost.judge(record, at: 0, by: source, &promises)
      }
      try ghost.judgeEnd(by: source, &promises)
    }
  }

  @Test func `changes may repeat, and may not be skipped or invented`() {
    #expect(judged(first + second + first + second + delete) == nil)
    #expect(judged(first + delete) == "cdc-no-gap")
    #expect(judged(event(.change, 0, at: 2, 99)) == "cdc-committed-only")
    #expect(judged(event(.change, 0, at: 4, 10)) == "cdc-committed-only")
  }

  @Test func `a snapshot covers the changes before it, and must be exact`() {
    #expect(judged(event(.begin, 0, at: 4) + event(.read, 0, at: 4, 10) + delete) == nil)
    #expect(judged(event(.begin, 0, at: 2) + delete) == "cdc-no-gap")
    #expect(judged(event(.begin, 0, at: 5) + event(.read, 0, at: 5, 10)) == "cdc-exact-snapshot")
  }

  @Test func `a tombstone follows a delete, and nothing else`() {
    #expect(judged(first + second + delete.dropLast()) == "cdc-tombstones")
    #expect(judged(first + delete.dropFirst()) == "cdc-tombstones")
    #expect(judged(first + second + delete + delete.dropFirst()) == "cdc-tombstones")
    #expect(judged(first + second + delete.dropLast() + delete) == "cdc-tombstones")
  }

  @Test func `a dead publisher's tombstone may arrive within its successor's delete`() {
    let row = RowVersion(0, version: 5, value: nil)
    let repeated = ChangeEvent(kind: .change, epoch: 1, row: row).records(in: 0)
    let late: [TopicRecord] = [delete[0], repeated[0], delete[1]] + first + [repeated[1]]
    #expect(judged(first + second + late) == nil)
  }
}

/// Each rule of stores and clients fires.
struct StoreGhostTests {
  private func judged(_ states: [Int64?]..., isLookAside: Bool = false) -> String? {
    pipelineVerdict { promises in
      var ghost = StoreGhost(n1, kind: .cache, isLookAside: isLookAside, of: source)
      for values in states {
        var rows = SortedMap<UInt64, RowVersion>()
        for (key, value) in zip(UInt64(0)..., values) {
          rows[key] = RowVersion(key, version: 0, value: value)
        }
        try ghost.show(rows, at: .start, by: source, &promises)
      }
      try ghost.judgeEnd(by: source, &promises)
    }
  }

  @Test func `a view moves through prefixes to the end`() {
    #expect(judged([10, nil], [nil, 11], [nil, 12]) == nil)
    #expect(judged([10, 12]) == "view-prefix")
    #expect(judged([nil, 12], [nil, 11]) == "view-monotonic")
    #expect(judged([99, nil]) == "view-committed-only")
    #expect(judged([nil, 11]) == "view-converges")
    #expect(judged() == "view-converges")
  }

  @Test func `a cache-aside cache may lack rows and mix their ages`() {
    #expect(judged([10, 12], [], isLookAside: true) == nil)
    #expect(judged([nil, 12], [], [nil, 11], isLookAside: true) == "cache-monotonic")
    #expect(judged([10], isLookAside: true) == "cache-converges")
  }

  @Test(arguments: [1, 2] as [UInt64])
  func `a failover may lose only what no store has shown`(kept: UInt64) {
    let found = pipelineVerdict { promises in
      var (ghost, rows) = (
        StoreGhost(n1, kind: .index, of: source), SortedMap<UInt64, RowVersion>()
      )
      rows[0] = RowVersion(0, version: 2, value: 10)
      try ghost.show(rows, at: .start, by: source, &promises)
      try ghost.lose(after: kept, of: source, &promises)
    }
    #expect(found == (kept == 1 ? "view-committed-only" : nil))
  }

  @Test(arguments: [ApplicationDeed.failedWrite, .failedRead(from: n2)], [false, true])
  func `operations may fail only before the heal`(deed: ApplicationDeed, isHealed: Bool) {
    let found = pipelineVerdict { promises in
      var ghost = ClientGhost()
      if isHealed { ghost.observeHeal() }
      for step in Int64(1)...3 {
        let instant = Instant.start + .milliseconds(step * 100)
        try ghost.observe(deed, by: n1, at: instant, isStoreDown: false, of: source, &promises)
      }
      try ghost.judgeService(patience: .milliseconds(200), &promises)
    }
    #expect(found == (isHealed ? "service-resumes" : nil))
  }

  @Test func `a waived breach is reported as a loss, unless the rule is enforced`() {
    for enforced in [[], [PipelineRule.converges]] {
      var promises = Promises(enforcing: enforced)
      promises.waive([.converges], by: "a setting")
      let ghost = StoreGhost(n1, kind: .index, of: source)
      let passes = (try? ghost.judgeEnd(by: source, &promises)) != nil
      #expect(passes == enforced.isEmpty)
      #expect(promises.caveats.losses.count == (passes ? 1 : 0))
      #expect(promises.caveats.waivers.map(\.rule) == (passes ? ["view-converges"] : []))
    }
  }
}

/// Incremental maintenance agrees with a computation from the rows.
struct ProjectionTests {
  @Test(arguments: StoreKind.allCases)
  func `any sequence of writes and deletes leaves exact answers`(kind: StoreKind) {
    let randomness = Randomness(seed: 7)
    var projection = Projection(kind, defects: [])
    for step in UInt64(1)...300 {
      let draw = { (purpose: UInt64) in randomness.draw(.nodeChoice, purpose, step) }
      let value = draw(0).below(4) == 0 ? nil : Int64(draw(1).below(50))
      projection.set(RowVersion(draw(2).below(7), version: step, value: value))
      #expect(projection == Projection(kind, defects: [], rows: Array(projection.rows.values)))
    }
  }
}

/// The rules of stores that the application writes to fire.
struct PushGhostTests {
  @Test(arguments: [(0, "store-replies-durable"), (1, "in-doubt-resolves")] as [(UInt64, String)])
  func `a vote needs a sync, and a prepared write a decision`(synced: UInt64, rule: String) {
    let found = pipelineVerdict { promises in
      var state = PushedState()
      _ = state.admit(7, of: n2)
      state.prepared[7] = RowVersion(0, version: 0, value: 7)
      var checkpoint = try Checkpoint(
        initially: PushedState(), recovery: Recovery(records: [], incarnation: 0))
      var (effects, ghost) = (Effects<PipelineMessage>(isNarrated: false), PushGhost())
      checkpoint.store(state, &effects)
      ghost.observeSend(of: .vote(write: 7, isYes: true), to: n2)
      try ghost.observe(
        checkpoint, state: state, showing: [], at: n1, synced: JournalPosition(synced), &promises)
      try ghost.judgeEnd(&promises)
    }
    #expect(found == rule)
  }

  @Test(arguments: [false, true])
  func `a write commits only while the store has it prepared`(isPrepared: Bool) {
    let found = pipelineVerdict { promises in
      var (state, ghost) = (PushedState(), PushGhost())
      if isPrepared { state.prepared[7] = RowVersion(0, version: 0, value: 7) }
      var checkpoint = try Checkpoint(initially: PushedState(), recovery: .firstStart)
      var effects = Effects<PipelineMessage>(isNarrated: false)
      checkpoint.store(state, &effects)
      try ghost.observe(checkpoint, state: state, showing: [], at: n1, synced: .start, &promises)
      try ghost.judge(decision: [1], of: 7, &promises)
    }
    #expect(found == (isPrepared ? nil : "two-phase-atomic"))
  }
}

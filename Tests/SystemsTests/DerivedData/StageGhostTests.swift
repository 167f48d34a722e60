import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import DerivedData

/// The rules about single stages fire, whether or not a crash or a reader would have shown the mistake.
struct StageGhostTests {
  private let row = RowVersion(0, version: 1, value: 7)

  @Test(
    arguments: [
      (0, nil, nil), (1, 4, nil), (0, 4, "checkpoint-recovered"), (1, nil, "checkpoint-recovered"),
    ]
      as [(UInt64, UInt64?, String?)])
  func `a restart finds what the journal has kept`(kept: UInt64, chunk: UInt64?, rule: String?) {
    let found = pipelineVerdict { promises in
      var checkpoint = try Checkpoint(initially: ConnectorProgress(), recovery: .firstStart)
      var (effects, ghost) = (Effects<PipelineMessage>(isNarrated: false), PublisherGhost().journal)
      checkpoint.store(ConnectorProgress(nextChunk: 4), &effects)
      for next in [4, chunk] {
        _ = try ghost.observe(
          checkpoint, state: ConnectorProgress(nextChunk: next), at: n1,
          synced: .start, &promises)
        ghost.observeCrash(journalEnd: JournalPosition(kept))
      }
    }
    #expect(found == rule)
  }

  @Test(arguments: [5, 6] as [UInt64])
  func `a new slot is within the log`(slot: UInt64) {
    let found = pipelineVerdict { promises in
      let checkpoint = try Checkpoint(initially: ConnectorProgress(), recovery: .firstStart)
      var ghost = PublisherGhost()
      _ = try ghost.observe(
        checkpoint, state: ConnectorProgress(), at: n1, synced: .start, head: 5, &promises)
      try ghost.judge(slot: slot, &promises)
    }
    #expect(found == (slot == 5 ? nil : "cdc-slot-follows-offset"))
  }

  @Test(arguments: [false, true])
  func `an outbox row is deleted after it is published`(isPublished: Bool) {
    let found = pipelineVerdict { promises in
      var ghost = PublisherGhost()
      try ghost.judge(outbox: Tables.outbox.lowerBound, values: row.outboxValues, &promises)
      if isPublished { ghost.observe(published: row) }
      try ghost.judge(outbox: Tables.outbox.lowerBound, values: [], &promises)
    }
    #expect(found == (isPublished ? nil : "publish-before-forget"))
  }

  @Test func `the fold of a partition ignores a crashed publisher, and can go back`() {
    var (events, fold) = (ChunkedLog<TopicGhost.Entry>(), PartitionFold())
    events.append((0, ChangeEvent(kind: .change, epoch: 1, row: row)))
    events.append(
      (1, ChangeEvent(kind: .change, epoch: 0, row: RowVersion(0, version: 2, value: 8))))
    fold.move(to: 2, in: events)
    #expect(fold[0] == row)
    fold.move(to: 0, in: events)
    #expect(fold[0].value == nil)
  }
}

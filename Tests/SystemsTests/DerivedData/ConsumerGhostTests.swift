import Determinism
import LogBroker
import ProtocolKit
import TestKit
import Testing

@testable import DerivedData

/// The rules of stores that consume the topic fire.
struct ConsumerGhostTests {
  private let row = RowVersion(0, version: 2, value: 10)
  private let source = SourceHistory(keys: 1, partitions: 1)

  /// An empty snapshot at position 1, and then a change.
  private var events: [ChangeEvent] {
    let marker = RowVersion(0, version: 1, value: nil)
    return [(ChangeEvent.Kind.begin, marker), (.end, marker), (.change, row)].map {
      ChangeEvent(kind: $0, epoch: 0, row: $1)
    }
  }

  /// Moves a ghost behind the first so many events, and returns a view there that has applied so many.
  private func move(
    _ ghost: inout ConsumerGhost, to offset: Int, applying count: Int
  ) throws -> Materialization {
    var (topic, unjudged) = (TopicGhost(partitions: 1, isOrdered: false), Promises())
    unjudged.waive(PipelineRule.allCases, by: "the test")
    for (place, event) in events.enumerated() {
      try topic.judge(event.record(in: 0), at: UInt64(place), by: source, &unjudged)
    }
    var reader = ByteReader([UInt8(offset), 0])
    var image = Materialization.Image(partitions: 1, isPolled: false)
    image.partitions[0].position = try LogReader.Position(from: &reader)
    var view = Materialization(image, as: .cache, defects: [])
    for event in events.prefix(count) { _ = view.apply(event, of: 0) }
    ghost.follow(view.partitions, in: topic)
    return view
  }

  @Test(
    arguments: [
      ([(2, 2), (3, 3)], nil), ([(3, 2)], "view-folds-topic"), ([(2, 3)], "view-folds-topic"),
      ([(1, 1)], "view-caught-up"), ([(3, 3), (2, 2)], "view-caught-up"),
    ] as [([(Int, Int)], String?)])
  func `a view serves the fold of ever later offsets, after a snapshot`(
    states: [(offset: Int, applied: Int)], rule: String?
  ) {
    let found = pipelineVerdict { promises in
      var ghost = ConsumerGhost(n1, partitions: 1, isPolled: false)
      for (offset, applied) in states {
        let view = try move(&ghost, to: offset, applying: applied)
        try ghost.judge(view, isServed: true, of: source, &promises)
      }
    }
    #expect(found == rule)
  }

  @Test(arguments: [2, 3])
  func `a cache hit is no older than the changes that were consumed`(offset: Int) {
    let found = pipelineVerdict { promises in
      var ghost = ConsumerGhost(n1, partitions: 1, isPolled: false)
      _ = try move(&ghost, to: offset, applying: 0)
      try ghost.judge(hit: RowVersion(0, version: 1, value: nil), of: source, &promises)
    }
    #expect(found == (offset == 3 ? "cache-invalidated" : nil))
  }
}

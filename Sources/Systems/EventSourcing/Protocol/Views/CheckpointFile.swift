import Determinism
import LogBroker
import ProtocolKit

/// A view with the offsets that it reflects; they are one journal record, so a crash cannot separate them.
struct ViewCheckpoint: Hashable, Sendable {
  var model: ReadModel
  var positions: [LogReader.Position]
}

extension ViewCheckpoint: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(model: try ReadModel(from: &reader), positions: try reader.readList())
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(model, positions)
  }
}

/// A projector's journal: only the latest checkpoint stays, because older ones may hold erased emails.
struct CheckpointFile: Sendable {
  /// Nil until the first write of this life, which also removes what earlier lives left.
  private var written: ViewCheckpoint?
  private var compaction: JournalCompaction = JournalCompaction()

  /// Writes a checkpoint, unless it is the last one again or that one is not durable yet.
  mutating func write(_ checkpoint: ViewCheckpoint, _ effects: inout Effects<ShopMessage>) -> Bool {
    guard checkpoint != written, !compaction.isUnderWay else { return false }
    written = checkpoint
    let old = effects.journalEnd
    effects.append(checkpoint)
    compaction.supersede(through: old, &effects)
    effects.syncJournal()
    Self.showRequests(&effects)
    return true
  }

  mutating func synced(_ position: JournalPosition, _ effects: inout Effects<ShopMessage>) {
    compaction.synced(position, &effects)
    Self.showRequests(&effects)
  }

  /// Lets the rules see the bytes that go to the disk and the records that leave it.
  private static func showRequests(_ effects: inout Effects<ShopMessage>) {
    for request in effects.requests.journal {
      effects.observe(.journal(request, end: effects.journalEnd))
    }
  }
}

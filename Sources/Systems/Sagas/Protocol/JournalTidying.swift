import Determinism
import ProtocolKit

/// Keeps a journal short: once most of it is superfluous, what counts is written again and the rest goes.
struct JournalTidying: Sendable {
  /// How many records may be superfluous.
  private static let slack: UInt64 = 64

  /// The place before the first record that is kept.
  private var begin: JournalPosition
  private var compaction = JournalCompaction()
  /// After how many new records it rewrites in any case; zero for never.
  private let interval: UInt64
  /// Where the last rewrite of this life ends.
  private var rewritten: JournalPosition

  init(_ recovery: Recovery, every interval: UInt64) {
    self.interval = interval
    begin = JournalPosition((recovery.records.first?.position.count ?? 1) - 1)
    rewritten = begin
  }

  /// Whether it is time to write what counts again, given how many records that takes.
  func isDue(for count: Int, at end: JournalPosition) -> Bool {
    guard !compaction.isUnderWay else { return false }
    return end.count - begin.count > 2 * UInt64(count) + Self.slack
      || interval > 0 && end.count - rewritten.count >= interval
  }

  /// Writes what counts again.
  mutating func rewrite<Message>(
    _ records: [some BinaryCodable], _ effects: inout Effects<Message>
  ) {
    begin = effects.journalEnd
    for record in records { effects.append(record) }
    rewritten = effects.journalEnd
    effects.syncJournal()
    compaction.supersede(through: begin, &effects)
  }

  /// Forgets what was rewritten as soon as the new copies are on the disk.
  mutating func synced<Message>(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    compaction.synced(position, &effects)
  }
}

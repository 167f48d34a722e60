/// Forgets the old part of a journal as soon as the copy that replaces it is on the disk.
///
/// Not before: a loss of power would take the copy, and the old part would be gone already.
public struct JournalCompaction: Sendable {
  /// The last record of the old part, and the last of its copy.
  private(set) var superseded: (through: JournalPosition, once: JournalPosition)?

  /// Creates one with nothing to forget.
  public init() {}

  /// Whether a copy waits for the disk.
  public var isUnderWay: Bool { superseded != nil }

  /// Says that all up to a position has just been written anew, up to where the journal ends now.
  public mutating func supersede<Message>(
    through old: JournalPosition, _ effects: inout Effects<Message>
  ) {
    superseded = (through: old, once: effects.journalEnd)
  }

  /// Learns up to where the journal is on the disk.
  public mutating func synced<Message>(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    guard let old = superseded, old.once <= position else { return }
    effects.compactJournal(through: old.through)
    superseded = nil
  }
}

/// What rules remember of one node's journal until it is durable: writes, or whatever rests on them.
///
/// An entry leaves in one of two ways: `takeDurable` hands it out once a sync has covered it, or a crash takes it.
public struct DurableGhost<Entry: Sendable>: Sendable {
  /// The entries that a loss of power could still take, oldest first.
  public private(set) var pending: [(entry: Entry, position: JournalPosition)] = []

  /// Creates the ghost of a journal with nothing to sync.
  public init() {}

  /// Whether a loss of power would take nothing.
  @inline(__always)
  public var isSynced: Bool { pending.isEmpty }

  /// Notes an entry that is durable once the journal is synced through a position.
  public mutating func write(_ entry: Entry, at position: JournalPosition) {
    pending.append((entry, position))
  }

  /// Removes and returns the oldest entry if a sync has covered it; call it until it returns nil.
  @inline(__always)
  public mutating func takeDurable(through synced: JournalPosition) -> Entry? {
    guard !pending.isEmpty, pending[0].position <= synced else { return nil }
    return pending.removeFirst().entry
  }

  /// Forgets the entries behind the new end of the journal, after a crash or a truncation.
  ///
  /// The others stay pending: they have survived the process, but may not survive a loss of power.
  public mutating func crash(journalEnd: JournalPosition) {
    pending.removeAll { $0.position > journalEnd }
  }

  /// Forgets all entries, because the disk is lost.
  public mutating func wipe() { pending = [] }
}

extension DurableGhost: Equatable where Entry: Equatable {
  /// Whether the same entries wait for the same positions.
  public static func == (left: Self, right: Self) -> Bool {
    left.pending.elementsEqual(right.pending, by: ==)
  }
}

extension DurableGhost: Hashable where Entry: Hashable {
  /// Hashes the entries and their positions.
  public func hash(into hasher: inout Hasher) {
    hasher.combine(pending.count)
    for (entry, position) in pending {
      hasher.combine(entry)
      hasher.combine(position)
    }
  }
}

import Determinism
import ProtocolKit

/// What an observer remembers of a ledger.
struct LedgerGhost: Sendable {
  /// What the metadata store has on its disk.
  var ledger: Ledger?
  /// How many entries its writer has called confirmed.
  var confirmed: EntryNumber = .zero
  /// The entries that its writer has sent.
  var entries: [Entry] = []
  /// Who has ever had each entry on a disk; what was promised does not outlive that.
  var keepers: SortedMap<EntryNumber, NodeSet> = SortedMap()
  /// Who has ever had a fence on a disk.
  var fenced: NodeSet = NodeSet()
  /// Who has told a recovery that it lacks each entry.
  var deniers: SortedMap<EntryNumber, NodeSet> = SortedMap()
}

/// What an observer remembers of a client's present life.
struct LedgerClientGhost: Sendable {
  /// The last change that it asked of the metadata store.
  var proposal: Ledger?
  /// Since when a writer has been after the log; nil while it rests.
  var busySince: Instant?
  /// How much of the log a reader has polled, and when.
  var polled: (length: UInt64, at: Instant) = (0, .start)
  var isDead: Bool = false
}

/// A bookie's journal, and the requests that it has not answered.
struct BookieGhost: Sendable {
  /// What the journal holds of a ledger, and where.
  struct Shelf: Sendable {
    var entries: SortedMap<EntryNumber, (entry: Entry, at: JournalPosition)> = SortedMap()
    var fence: JournalPosition?
    var confirmed: EntryNumber = .zero
  }

  /// A request, with what the journal held when it arrived.
  struct Question: Sendable {
    let request: BookieRequest
    let client: NodeID
    let hadEntry: Bool
    let wasFenced: Bool
    let confirmed: EntryNumber
  }

  private(set) var journal: ChunkedLog<(record: BookieRecord, at: JournalPosition)> = []
  private(set) var shelves: SortedMap<LedgerID, Shelf> = SortedMap()
  /// How many records the ghosts of ledgers know to be on the disk.
  var syncedCount: Int = 0
  var questions: [Question] = []

  mutating func append(_ record: BookieRecord, at position: JournalPosition) {
    journal.append((record, position))
    switch record {
    case .formatted: break
    case .entry(let ledger, let entry):
      let confirmed = max(shelves[ledger]?.confirmed ?? .zero, entry.confirmed)
      shelves[ledger, default: Shelf()].entries[entry.number] = (entry, position)
      shelves[ledger, default: Shelf()].confirmed = confirmed
    case .fenced(let ledger): shelves[ledger, default: Shelf()].fence = position
    }
  }

  /// Forgets what did not survive; O(journal), like the restart itself.
  mutating func restart(from end: JournalPosition) {
    let kept = journal.prefix { $0.at <= end }
    (journal, shelves, questions) = ([], SortedMap(), [])
    for (record, position) in kept { append(record, at: position) }
    syncedCount = min(syncedCount, journal.count)
  }

  mutating func receive(_ request: BookieRequest, from client: NodeID) {
    let shelf = shelves[request.ledger] ?? Shelf()
    var hadEntry = false
    if case .read(let number, _) = request.body { hadEntry = shelf.entries.contains(key: number) }
    questions.append(
      Question(
        request: request, client: client, hadEntry: hadEntry, wasFenced: shelf.fence != nil,
        confirmed: shelf.confirmed))
  }

  /// Whether an answer is the true one, and rests only on synced records.
  func supports(_ answer: BookieReply.Body, to question: Question, synced: JournalPosition) -> Bool
  {
    let shelf = shelves[question.request.ledger] ?? Shelf()
    let isFenced = shelf.fence.map { $0 <= synced } ?? false
    let has = { (entry: Entry) in
      shelf.entries[entry.number].map { $0.entry == entry && $0.at <= synced } ?? false
    }
    switch (question.request.body, answer) {
    case (.add(let entry, let isSaving), .added(let number)):
      return number == entry.number && has(entry) && (isSaving || !question.wasFenced)
    case (.add(_, let isSaving), .fenced): return !isSaving && isFenced
    case (.read(let number, let isFencing), .entry(let entry)):
      return entry.number == number && has(entry) && (isFenced || !isFencing)
    case (.read(let number, let isFencing), .missing(let missing)):
      return missing == number && !question.hadEntry && (isFenced || !isFencing)
    case (.confirmed(let isFencing), .confirmed(let confirmed)):
      return confirmed == question.confirmed && (isFenced || !isFencing)
    case (.add, _), (.read, _), (.confirmed, _): return false
    }
  }

  /// Whether a bookie's memory is what the journal says.
  func matches(_ recovered: SortedMap<LedgerID, Bookie.Shelf>) -> Bool {
    recovered.keys == shelves.keys
      && zip(recovered.values, shelves.values).allSatisfy { own, stored in
        own.isFenced == (stored.fence != nil)
          && own.entries.values.elementsEqual(stored.entries.values.map(\.entry))
      }
  }
}

/// The metadata store's journal, and the requests that it has not answered.
struct MetadataGhost: Sendable {
  /// A request, with the end of the list and of the journal once it has been carried out.
  struct Question: Sendable {
    let request: MetadataRequest
    let client: NodeID
    var end: (count: Int, last: Ledger?, position: JournalPosition)
  }

  private(set) var journal: ChunkedLog<(ledger: Ledger, at: JournalPosition)> = []
  /// The last version of each ledger in the journal.
  private(set) var ledgers: [Ledger] = []
  /// How many records the ghosts of ledgers know to be on the disk.
  var syncedCount: Int = 0
  var questions: [Question] = []
  /// The change of the present step, if its compare-and-set must succeed and it is not recorded yet.
  var owed: (change: Ledger, client: NodeID)?

  var end: JournalPosition { journal.last?.at ?? .start }

  func version(of id: LedgerID) -> Ledger? {
    Int(id.number) < ledgers.count ? ledgers[Int(id.number)] : nil
  }

  /// Whether the compare-and-set of a change succeeds.
  func admits(_ change: Ledger) -> Bool {
    guard let old = version(of: change.id) else {
      return Int(change.id.number) == ledgers.count && change.version == 0
    }
    return change.version == old.version + 1
  }

  mutating func receive(_ request: MetadataRequest, from client: NodeID) {
    questions.append(
      Question(request: request, client: client, end: (ledgers.count, ledgers.last, end)))
    if let change = request.change, admits(change) { owed = (change, client) }
  }

  mutating func append(_ ledger: Ledger, at position: JournalPosition) {
    journal.append((ledger, position))
    let place = Int(ledger.id.number)
    if place < ledgers.count { ledgers[place] = ledger } else { ledgers.append(ledger) }
    if owed?.change == ledger { owed = nil }
    guard let asked = questions.indices.last else { return }
    questions[asked].end = (ledgers.count, ledgers.last, position)
  }

  /// Forgets what did not survive; O(journal), like the restart itself.
  mutating func restart(from end: JournalPosition) {
    let kept = journal.prefix { $0.at <= end }
    (journal, ledgers, questions) = ([], [], [])
    for (ledger, position) in kept { append(ledger, at: position) }
    syncedCount = min(syncedCount, journal.count)
  }
}

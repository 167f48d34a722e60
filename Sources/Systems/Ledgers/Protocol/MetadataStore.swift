import Determinism
import ProtocolKit

/// Keeps what ledgers are made of, and changes one only for who knows its last version.
///
/// BookKeeper has ZooKeeper for it. This is one server with a journal: how one is replicated is shown by
/// `coordination`.
struct MetadataStore: StateMachine {
  typealias Message = LedgerMessage
  typealias Configuration = LedgerConfiguration
  typealias Timer = NoTimer

  private(set) var ledgers: [Ledger] = []
  private var gate = PromiseGate<Message>()

  init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    var ledgers: [Ledger] = []
    try recovery.replay(Ledger.self) { ledger, _ in
      Self.enter(ledger, in: &ledgers) ? nil : "a ledger or its next version"
    }
    self.ledgers = ledgers
  }

  mutating func start(_ effects: inout Effects<Message>) {
    guard effects.journalEnd > .start else { return }
    // What an earlier life wrote may not have been on the disk when it ended.
    effects.syncJournal()
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard case .ask(let request) = message else { return }
    if let change = request.change, Self.enter(change, in: &ledgers) {
      let position = effects.append(change)
      effects.syncJournal()
      effects.note("the metadata store records that \(about: change.id)\(change)")
      effects.observe(.decided(change, at: position))
    }
    let told = request.first.map { Array(ledgers.dropFirst(Int($0.number))) } ?? ledgers
    gate.promise(
      .told(MetadataReply(id: request.id, ledgers: told, first: request.first)), to: sender,
      &effects)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    gate.open(through: position, &effects)
  }

  /// Enters a new ledger behind all others, or the next version of one; returns whether it was either.
  private static func enter(_ ledger: Ledger, in ledgers: inout [Ledger]) -> Bool {
    let place = Int(ledger.id.number)
    if place == ledgers.count, ledger.version == 0 {
      ledgers.append(ledger)
      return true
    }
    guard place < ledgers.count, ledgers[place].version + 1 == ledger.version else { return false }
    ledgers[place] = ledger
    return true
  }
}

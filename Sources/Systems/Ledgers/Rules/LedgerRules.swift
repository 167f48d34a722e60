import Determinism
import ProtocolKit

/// The rules of ledgers.
enum LedgerRule: Int, RuleName {
  case complete, final, kept

  var rule: Rule {
    switch self {
    case .complete:
      Rule(
        "closed-with-all", "a closed ledger has every entry that was ever confirmed",
        because:
          "Its author was told by enough bookies that the entry is kept, and told its user. Whoever closed "
          + "the ledger did not find it, and nobody will look again.")
    case .final:
      Rule(
        "closed-for-ever", "what a closed ledger has never changes",
        because:
          "Readers go on with the next ledger at its end. One that ends elsewhere later gives two readers "
          + "two logs.")
    case .kept:
      Rule(
        "kept-by-enough",
        "an entry that is confirmed or in a closed ledger was on the disks of ack_quorum of its bookies",
        because:
          "Whoever closes the ledger asks so many of the bookies that the metadata name, that one of them "
          + "must have the entry; and one broken disk must not be the end of it.")
    }
  }
}

/// What must hold of ledgers, by what authors confirm and what the metadata say.
struct LedgerRules: Invariants, RuleKeeper {
  typealias Machine = LedgerCluster

  /// What there is to know of a ledger from outside.
  private struct Ghost {
    /// What the metadata say of it.
    var ledger: Ledger?
    /// How many entries authors have called confirmed.
    var confirmed = EntryNumber.zero
    /// Who has ever had each entry on a disk; what was promised does not outlive that.
    var keepers = SortedMap<EntryNumber, NodeSet>()
  }

  private var ghosts = SortedMap<LedgerID, Ghost>()
  private let ackQuorum: Int
  var counts = RuleCounts<LedgerRule>()

  /// Deeds tell all.
  static var watchesMachines: Bool { false }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    ackQuorum = configuration.first.ackQuorum
  }

  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {}

  mutating func observe(_ deed: LedgerDeed, by node: NodeID) throws(InvariantViolation) {
    switch deed {
    case .kept(let ledger, let entry):
      ghosts[ledger, default: Ghost()].keepers[entry, default: NodeSet()].insert(node)
    case .confirmed(let ledger, let entry):
      try judge(entry.number, of: ledger)
      ghosts[ledger, default: Ghost()].confirmed = entry.number.next
      try judgeEnd(of: ledger)
    case .decided(let ledger):
      let known = ghosts[ledger.id]?.ledger?.end
      try require(
        .final, that: known == nil || known == ledger.end, otherwise: "a closed ledger was changed",
        detail: "\(ledger.id) had \(known?.number ?? 0) entries, and now \(ledger)")
      ghosts[ledger.id, default: Ghost()].ledger = ledger
      guard known == nil, let end = ledger.end else { return }
      try judgeEnd(of: ledger.id)
      for number in 0..<end.number { try judge(EntryNumber(number), of: ledger.id) }
    }
  }

  private mutating func judgeEnd(of ledger: LedgerID) throws(InvariantViolation) {
    guard let ghost = ghosts[ledger], let end = ghost.ledger?.end else { return }
    try require(
      .complete, that: ghost.confirmed <= end,
      otherwise: "a ledger was closed without an entry that was confirmed",
      detail:
        "\(ledger) was closed with \(end.number) entries, and \(ghost.confirmed.number) were confirmed"
    )
  }

  private mutating func judge(
    _ entry: EntryNumber, of ledger: LedgerID
  ) throws(InvariantViolation) {
    guard let ghost = ghosts[ledger], let bookies = ghost.ledger?.bookies(of: entry) else { return }
    let keepers = bookies.filter { ghost.keepers[entry]?.contains($0) ?? false }
    try require(
      .kept, that: keepers.count >= ackQuorum, otherwise: "too few bookies ever had an entry",
      detail:
        "entry \(entry.number) of \(ledger) was kept by \(keepers.count) of its \(bookies.count) bookies"
    )
  }
}

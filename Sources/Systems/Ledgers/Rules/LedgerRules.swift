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
        because: """
          Recovery may close a ledger only before an entry that can never reach its ack quorum: \
          enough bookies must be fenced and truly lack it. Otherwise an acknowledged write is \
          lost.
          """)
    case .final:
      Rule(
        "closed-for-ever", "a closed ledger never changes",
        because: """
          Readers move on to the next ledger at its last entry. If that changes later, two \
          readers see different logs.
          """)
    case .kept:
      Rule(
        "kept-by-enough",
        "a confirmed or recovered entry was stored by an ack quorum of its ensemble",
        because: """
          Recovery and readers ask only the ensemble in the metadata. An entry that too few of \
          those bookies have can be missed, or lost with one disk.
          """)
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
        detail: "\(ledger.id) was closed with \(known?.number ?? 0) entries, but now \(ledger)")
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
        "\(ledger.words(end)) was confirmed to its writer, but the ledger was closed without it"
    )
  }

  private mutating func judge(
    _ entry: EntryNumber, of ledger: LedgerID
  ) throws(InvariantViolation) {
    guard let ghost = ghosts[ledger], let bookies = ghost.ledger?.bookies(of: entry) else { return }
    let ackQuorum = ackQuorum
    let keepers = bookies.filter { ghost.keepers[entry]?.contains($0) ?? false }
    try require(
      .kept, that: keepers.count >= ackQuorum, otherwise: "too few bookies ever had an entry",
      detail:
        """
        \(ledger.words(entry)) is confirmed, but only \(keepers.count) of the \
        \(bookies.count) bookies in its metadata ever stored it; the ack quorum is \
        \(ackQuorum)
        """
    )
  }
}

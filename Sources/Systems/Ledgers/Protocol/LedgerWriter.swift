import Determinism
import ProtocolKit

/// The author of a ledger, for as long as no client closes it.
///
/// Bookies do not know of each other. The author counts who has what, and does without silent bookies: but
/// what others have in its place counts only when the metadata say so, where the next author looks.
struct LedgerWriter: Sendable {
  /// An entry that too few bookies have confirmed.
  private struct Pending: Sendable {
    let entry: Entry
    var keepers: [NodeID] = []
  }

  private(set) var ledger: Ledger
  private let configuration: LedgerConfiguration
  /// What it wants the metadata to say.
  private(set) var change: Ledger?
  private var pending: [Pending] = []
  private var next = EntryNumber.zero

  init(of ledger: Ledger, configuration: LedgerConfiguration) {
    (self.ledger, self.configuration) = (ledger, configuration)
  }

  /// How many entries are confirmed.
  var confirmed: EntryNumber { pending.first?.entry.number ?? next }

  /// Adds an entry.
  mutating func add(_ value: Int64) {
    pending.append(Pending(entry: Entry(number: next, value: value, confirmed: confirmed)))
    next = next.next
  }

  /// Wants no more entries, so that no other client has to find out where the ledger ends.
  mutating func close() {
    guard change == nil, pending.isEmpty else { return }
    change = ledger.changed { $0.state = .closed(next) }
  }

  /// Who keeps entries from now on, whether the metadata know or not.
  private var bookies: [NodeID] { (change ?? ledger).bookies }

  /// The ensemble that it counts acknowledgements from, and whether the metadata have it.
  var ensembleInWords: String {
    let (own, stored) = (bookies.map(\.description), ledger.bookies.map(\.description))
    let remark = own == stored ? "" : "; the metadata still name \(Sentence.list(stored))"
    return "the ensemble \(Sentence.list(own))\(remark)"
  }

  /// What it asks of bookies that have not answered.
  var questions: [(BookieRequest.Body, to: NodeID)] {
    pending.flatMap { pending in
      bookies.filter { !pending.keepers.contains($0) }
        .map { (.add(pending.entry, saving: false), to: $0) }
    }
  }

  /// Hears that a bookie has an entry; returns those that are confirmed since then.
  mutating func hear(_ number: EntryNumber, from bookie: NodeID) -> [Entry] {
    guard let place = pending.firstIndex(where: { $0.entry.number == number }),
      !pending[place].keepers.contains(bookie)
    else { return [] }
    pending[place].keepers.append(bookie)
    return confirm()
  }

  /// Confirms entries in their order.
  private mutating func confirm() -> [Entry] {
    // While the metadata name others, no reader would look for the entries where they are.
    let isKnown = change == nil || configuration.defects.contains(.deferredChange)
    var confirmed: [Entry] = []
    while isKnown, let first = pending.first,
      first.keepers.count(where: bookies.contains) >= configuration.ackQuorum
    {
      confirmed.append(first.entry)
      pending.removeFirst()
    }
    return confirmed
  }

  /// Does without those who have not answered for so long, if there are others.
  mutating func replaceTheSilent(_ draw: Draw) {
    guard change == nil, let oldest = pending.first else { return }
    let silent = ledger.bookies.filter { !oldest.keepers.contains($0) }
    let others = configuration.bookies.nodes.filter { !ledger.bookies.contains($0) }
    guard let gone = silent.first, !others.isEmpty else { return }
    let heir = others[Int(draw.below(UInt64(others.count)))]
    let bookies = ledger.bookies.map { $0 == gone ? heir : $0 }
    change = ledger.changed { ledger in
      ledger.fragments.removeAll { $0.first >= confirmed }
      ledger.fragments.append(.init(first: confirmed, bookies: bookies))
    }
  }

  /// Learns that the metadata say what it wanted; returns what is confirmed by that.
  mutating func enter() -> [Entry] {
    guard let change else { return [] }
    (ledger, self.change) = (change, nil)
    return confirm()
  }
}

import Determinism
import ProtocolKit

/// Views show the latest ledgers: earlier ones are closed.
private let shownLedgers: Int = 3

extension Bookie: StateViewProvider {
  /// The commit mark stands at the last add confirmed (LAC) that the bookie has seen.
  var stateView: StateView {
    let logs = zip(shelves.keys, shelves.values).suffix(shownLedgers).map { ledger, shelf in
      let numbers = shelf.entries.keys
      let lac = Int(shelf.confirmed.number) - 1
      return StateView.Log(
        ledger.description, status: "\(shelf.isFenced ? "fenced" : "not fenced"), LAC \(lac)",
        indices: Int(numbers.first?.number ?? 0)..<Int(numbers.last?.next.number ?? 0),
        committed: lac
      ) { shelf.entries[EntryNumber(UInt64($0))].map { StateView.Entry("\($0.value)") } }
    }
    return StateView(role: "bookie", facts: [("ledgers", "\(shelves.count)")], logs: logs)
  }
}

extension MetadataStore: StateViewProvider {
  var stateView: StateView {
    let facts = ledgers.suffix(shownLedgers).map { ledger -> StateView.Fact in
      let state =
        switch ledger.state {
        case .open: "open"
        case .inRecovery: "in recovery"
        case .closed(let end): "closed, last entry \(Int(end.number) - 1)"
        }
      let ensemble = ledger.bookies.map(\.description).joined(separator: " ")
      return (ledger.id.description, "\(state), ensemble \(ensemble)")
    }
    return StateView(role: "metadata store", facts: facts)
  }
}

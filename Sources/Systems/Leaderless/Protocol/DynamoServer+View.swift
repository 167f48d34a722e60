import Determinism
import ProtocolKit

extension DynamoServer: StateViewProvider {
  /// A row with several values has siblings.
  var stateView: StateView {
    let rows = store.holdings.lazy.prefix(12).map { key, holding -> StateView.Fact in
      let values = holding.cell.contents
      let text = values.suffix(4).map(\.description).joined(separator: ", ")
      let rest = values.count > 4 ? "\(values.count - 4) more, " : ""
      return ("key \(key)", holding.cell.isDeleted ? "tombstone" : rest + text)
    }
    return StateView(
      role: "replica", facts: [("hints", "\(store.hints.count)"), ("requests", "\(tasks.count)")],
      rows: Array(rows))
  }
}

import Determinism
import ProtocolKit

extension Participant: StateViewProvider {
  var stateView: StateView {
    StateView(
      role: "participant",
      facts: [("active", active.keys.viewText), ("in doubt", log.state.inDoubt.keys.viewText)],
      rows: log.state.balances.lazy.prefix(12).map { ("account \($0.key)", "\($0.value)") })
  }
}

extension Coordinator: StateViewProvider {
  var stateView: StateView {
    StateView(
      role: "coordinator",
      facts: [("undecided", open.keys.viewText), ("awaiting acks", awaited.keys.viewText)])
  }
}

extension ContiguousArray<TransactionID> {
  fileprivate var viewText: String {
    isEmpty ? "none" : map { "\($0)" }.joined(separator: " ")
  }
}

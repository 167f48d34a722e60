import Checking
import Determinism
public import Histories

extension HistoryFile {
  /// The isolation checker for the history's micro-operations; nil if it is not one of transactions.
  public var transactionWorkload: String? {
    if let packed { return packed.hasAppends ? "list-append" : "rw-register" }
    if [.dbcop, .awdit, .plume].contains(format) { return "rw-sessions" }
    var (hasReads, hasWrites, readsLists) = (false, false, false)
    let takesAll =
      history.operations.contains { $0.invocation.function != "txn" }
      && history.consistsOfTransactions
    for operation in history.operations where takesAll || operation.invocation.function == "txn" {
      for step in operation.invocation.input.elements ?? [] {
        let name = step.elements?.first?.word
        if name == "append" { return "list-append" }
        (hasReads, hasWrites) = (hasReads || name == "r", hasWrites || name == "w")
      }
      guard !hasWrites else { continue }
      for step in operation.output?.elements ?? [] {
        if case .list? = step.elements?.last { readsLists = true }
      }
    }
    guard hasReads || hasWrites else { return nil }
    return readsLists && !hasWrites ? "list-append" : "rw-register"
  }
}

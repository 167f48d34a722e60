import Determinism
import Exploration
import Histories
import SystemKit
import Workloads

/// What counters are promised where reads may lag: that nothing is missing in the end, or counted twice.
enum FinalCount {
  /// The judge as a system declares it.
  static let declaration = System.Judge(
    "final-count", summary: "Once increments stop, each counter equals their sum.")

  /// The judge for a workload that counts; `settling` is how long replicas may differ after the last
  /// addition.
  static func judge(isPromised: Bool, settling: Nanoseconds) -> HistoryJudge {
    HistoryJudge(declaration, by: "counter", needsWholeRun: true, isPromised: isPromised) {
      let operations = additionsAndLateReads(of: $0, settling: settling)
      return ($0.selecting(operations), operations)
    }
  }

  private static func additionsAndLateReads(
    of history: History, settling: Nanoseconds
  ) -> [OperationID] {
    let isRead = { (operation: Operation) in operation.invocation.function == "read" }
    let ends = history.operations.filter { !isRead($0) }
      .compactMap { $0.completionTime ?? $0.invocationTime }
    guard let last = ends.max() else { return [] }
    return history.operations.indices.filter { place in
      let operation = history.operations[place]
      return !isRead(operation) || operation.invocationTime ?? .start > last + settling
    }.map { OperationID($0) }
  }
}

import Determinism
import Checking
package import Exploration
package import Histories

extension Operation {
  /// The functions that add a value to a collection: a set, a queue, or a queue of jobs.
  package static let addingFunctions: [String] = ["add", "enqueue", "submit"]

  /// The value that the operation writes: a job, an element of a collection, or the new value of a register.
  package var written: Value {
    guard invocation.function != "submit" else { return invocation.key }
    return if case .list(let parts) = invocation.input { parts.last ?? .none } else {
      invocation.input
    }
  }
}

extension RunRecord {
  /// The write that the impossible operation should have seen: the last to its key that was acknowledged before it.
  package var missedWrite: OperationID? {
    guard let culprit = evidence?.explanation?.operation else { return nil }
    let (all, late) = (history.operations, history.operations[culprit.position])
    return all.indices.last { index in
      guard case .ok = all[index].completion else { return false }
      return all[index].invocation.key == late.invocation.key && all[index].written != .none
        && all[index].completedAt ?? .max < late.invokedAt
    }.map(OperationID.init)
  }
}

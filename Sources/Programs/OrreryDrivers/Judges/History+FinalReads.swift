import Determinism
package import Exploration
package import Histories
package import SystemKit

extension History {
  /// The history of a set, with the final read that has the fewest acknowledged elements invoked last.
  ///
  /// `set-full` calls an element lost only if the read that was invoked last misses it. The final reads begin
  /// at one instant, so their order is arbitrary, and must not decide whether a node's loss is noticed.
  @Sendable package static func worstFinalReadLast(in history: History) -> HistoryJudge.View {
    let all = history.operations
    var acknowledged = Array(repeating: false, count: all.count)
    for operation in all where operation.hasSucceeded {
      if case .integer(let element) = operation.invocation.input {
        acknowledged[Int(element)] = true
      }
    }
    let isAcknowledged = { (value: Value) -> Bool in
      guard case .integer(let element) = value else { return false }
      return acknowledged.indices.contains(Int(element)) && acknowledged[Int(element)]
    }
    let sizes = all.indices.compactMap { place -> (place: Int, size: Int)? in
      guard all[place].invocationTime == all.last?.invocationTime,
        case .ok(.list(let elements)) = all[place].completion
      else { return nil }
      return (place, elements.count(where: isAcknowledged))
    }
    var origins = Array(all.indices)
    if let worst = sizes.reversed().min(by: { $0.size < $1.size }), let last = sizes.last {
      origins.swapAt(worst.place, last.place)
    }
    return (history.permuted(by: origins), origins.map(OperationID.init))
  }

  /// Lets the invocation at each place be that of another operation; completions stay where they are.
  private func permuted(by origins: [Int]) -> History {
    let events = origins.enumerated().flatMap { place, origin in
      [(event: operations[place].invokedAt, place: place, isEnd: false)]
        + (operations[origin].completedAt.map { [(event: $0, place: place, isEnd: true)] } ?? [])
    }
    var history = History()
    for (_, place, isEnd) in events.sorted(by: { $0.event < $1.event }) {
      let operation = operations[origins[place]]
      if isEnd {
        history.complete(OperationID(place), as: operation.completion, at: operation.completionTime)
      } else {
        _ = history.invoke(operation.invocation, at: operation.invocationTime)
      }
    }
    return history
  }
}

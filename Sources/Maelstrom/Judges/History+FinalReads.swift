import Checking
import Determinism
import Exploration
import Histories
import SystemKit

extension History {
  /// The history of a set, with the final read that has the fewest acknowledged elements invoked last.
  ///
  /// `set-full` calls an element lost only if the read that was invoked last misses it. The final reads begin
  /// at one instant, so their order is arbitrary, and must not decide whether a node's loss is noticed.
  @Sendable static func worstFinalReadLast(in history: History) -> HistoryJudge.View {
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

extension Directory {
  /// Names the node that has lost an element; leaves the verdict open if a node was never read at the end.
  @Sendable func judgeFinalReads(in assessment: inout Assessment, of history: History) {
    let node = { (operation: Operation) in self.node(of: Int(operation.invocation.process.number)) }
    if let anomaly = assessment.anomalies.first, anomaly.name == "lost",
      let known = anomaly.operations.first, let miss = anomaly.operations.last
    {
      let name = node(history.operations[miss.position])
      assessment.anomalies[0].operations = [known, miss]
      assessment.anomalies[0].text.replace("the final read", with: "the final read of \(name)")
    }
    let reads = history.operations.filter {
      $0.invocationTime == history.operations.last?.invocationTime
    }
    let answered = reads.filter(\.hasSucceeded).map(node)
    let silent = nodes.filter { reads.map(node).contains($0) && !answered.contains($0) }
    guard assessment.outcome == .valid, !silent.isEmpty else { return }
    assessment.outcome = .unknown(advice: "\(Sentence.list(silent)) did not answer the final read")
  }
}

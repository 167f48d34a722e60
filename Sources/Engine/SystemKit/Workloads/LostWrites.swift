import Checking
import Determinism
public import Exploration
import Histories
import Workloads

/// Finds an acknowledged change that a key's final state lacks.
///
/// The last read of a key is its final state only in a database that converges, and once changes have settled.
struct LostWrites {
  let data: DataType
  /// How long after the last change replicas may still differ.
  let settling: Nanoseconds

  /// The judge that only looks for losses; nil for data whose final state shows none.
  var judge: HistoryJudge? {
    guard data != .accounts else { return nil }
    return HistoryJudge("no-lost-write", needsWholeRun: true, isPromised: false) { history in
      let anomaly = anomaly(in: history)
      return Assessment(anomaly == nil ? .valid : .invalid, anomalies: anomaly.map { [$0] } ?? [])
    }.optional.detectingLoss(as: ["lost"])
  }

  func anomaly(in history: History) -> Anomaly? {
    var keys = SortedMap<Int64, [Int]>()
    for (index, operation) in history.operations.enumerated() {
      if case .integer(let key) = operation.invocation.key { keys[key, default: []].append(index) }
    }
    for (key, indices) in keys {
      let operations = indices.map { history.operations[$0] }
      guard let read = finalRead(among: operations),
        case .ok(let value) = operations[read].completion,
        let (text, writes) = loss(
          in: value, after: operations.filter { $0.invocation.function != "read" })
      else { continue }
      let places = writes.compactMap { operations.firstIndex(of: $0) } + [read]
      // All increments of a counter are alike.
      let values =
        data == .counter ? [] : writes.map { Subject("value", name: $0.invocation.input) }
      return Anomaly(
        "lost", operations: places.map { OperationID(indices[$0]) }, text: "key \(key): \(text)",
        about: values.isEmpty ? [Subject("key", name: key)] : values)
    }
    return nil
  }

  private func finalRead(among operations: [Operation]) -> Int? {
    let changes = operations.filter { $0.invocation.function != "read" }
    guard let last = changes.compactMap({ $0.completionTime ?? $0.invocationTime }).max() else {
      return nil
    }
    return operations.lastIndex { operation in
      operation.invocation.function == "read" && operation.isAcknowledged
        && operation.invocationTime.map { $0 >= last + settling } ?? false
    }
  }

  /// What is gone, with its write and the one that has taken its place.
  private func loss(in final: Value, after changes: [Operation]) -> (String, [Operation])? {
    let acknowledged = changes.filter(\.isAcknowledged)
    switch data {
    case .register:
      // Only a plain write is certain to have replaced what had completed before it began.
      guard changes.allSatisfy({ $0.invocation.function == "write" }), let last = acknowledged.last
      else { return nil }
      let source = changes.first { $0.invocation.input == final }
      let isOlder = source.map { $0.isAcknowledged && $0.completedAt ?? .max < last.invokedAt }
      guard isOlder ?? (final == .none) else { return nil }
      let text =
        "the acknowledged write of \(last.invocation.input) is gone, and the final value is "
        + (source == nil ? "none" : "the earlier \(final)")
      return (text, [last] + (source.map { [$0] } ?? []))
    case .list, .set:
      guard !changes.contains(where: { $0.invocation.function == "delete" }) else { return nil }
      let kept: Set<Value> = if case .list(let elements) = final { Set(elements) } else { [] }
      return acknowledged.first { !kept.contains($0.invocation.input) }
        .map { ("the acknowledged element \($0.invocation.input) is gone", [$0]) }
    case .counter:
      guard case .integer(let count) = final, count < acknowledged.count else { return nil }
      let text = "the counter ends at \(count) after \(acknowledged.count) acknowledged increments"
      return (text, Array(acknowledged.prefix(1)))
    case .accounts: return nil
    }
  }
}

extension Operation {
  fileprivate var isAcknowledged: Bool { if case .ok = completion { true } else { false } }
}

extension [HistoryJudge] {
  /// The same judges where conflicts are settled by dropping a value, so that a set really loses what it lacks.
  public func losingElements(if isLossy: Bool) -> [HistoryJudge] {
    map {
      isLossy && $0.property == Guarantee.noLostElement.rawValue
        ? $0.detectingLoss(as: ["lost"]) : $0
    }
  }
}

import Determinism
import Histories

/// Contradictions about collections that need no search, and name the element that they are about.
///
/// Leaving operations out of an invalid history soon leaves a read of a thousand elements of which
/// none was added, which is invalid, too, but for another reason. So the element comes first: what
/// was added and is missing, what is there although no operation added it, what was taken twice.
struct PlainContradiction {
  private static let putting: Set = [
    "add", "insert", "append", "enqueue", "enq", "push", "put",
  ]
  private static let taking: Set = ["dequeue", "deq", "pop", "poll", "take"]
  private static let removing: Set = ["remove", "delete"]

  private let history: History
  private let culprit: OperationID

  /// The contradiction in which an operation is involved, if it is one of these.
  ///
  /// Only for collections in which elements stay until they are removed. Cost: O(n) for n operations
  /// and elements.
  static func find(_ culprit: OperationID, in history: History) -> Conflict? {
    let finder = PlainContradiction(history: history, culprit: culprit)
    let operation = history.operations[culprit.position]
    guard case .ok(let output) = operation.completion else { return nil }
    if taking.contains(operation.invocation.function), output != .none {
      return finder.wrongTake(of: output)
    }
    guard operation.invocation.function == "read", operation.invocation.input == .none,
      let elements = output.elements
    else { return nil }
    return finder.wrongRead(of: elements)
  }

  private var blamed: Operation { history.operations[culprit.position] }
  private var end: Int { blamed.completedAt ?? .max }

  /// The operations on the same object that may have happened, with some of these functions.
  private func all(_ functions: Set<String>) -> [(id: OperationID, operation: Operation)] {
    let key = blamed.invocation.key
    return history.operations.indices.compactMap { position in
      let operation = history.operations[position]
      guard operation.completion != .fail, operation.completion != .ok(.boolean(false)),
        operation.invocation.key == key, functions.contains(operation.invocation.function)
      else { return nil }
      return (OperationID(position), operation)
    }
  }

  private func wrongTake(of element: Value) -> Conflict? {
    let puts = all(Self.putting).filter { $0.operation.invocation.input == element }
    let takes = all(Self.taking).filter { $0.operation.completion == .ok(element) }
    guard let put = puts.first else {
      return Conflict(
        operations: [culprit], reason: "\(element.excerpt) was taken, but nobody put it in")
    }
    if put.operation.invokedAt > end {
      return Conflict(
        operations: [culprit, put.id],
        reason: "\(element.excerpt) was taken before anyone put it in")
    }
    guard puts.count == 1, let other = takes.first(where: { $0.id != culprit }) else { return nil }
    return Conflict(
      operations: [other.id, culprit].sorted(),
      reason: "\(element.excerpt) was taken twice, but put in only once")
  }

  private func wrongRead(of elements: [Value]) -> Conflict? {
    let read = Set(elements)
    let removals = Set(all(Self.removing).map(\.operation.invocation.input))
    let puts = all(Self.putting)
    let missing = puts.filter { _, operation in
      let element = operation.invocation.input
      guard case .ok = operation.completion, let added = operation.completedAt else { return false }
      return added < blamed.invokedAt && !read.contains(element) && !removals.contains(element)
    }
    if let first = missing.first {
      let more = missing.count > 1 ? ", and \(missing.count - 1) more" : ""
      return Conflict(
        operations: [first.id, culprit],
        reason:
          "\(first.operation.invocation.input.excerpt) was added, but the read misses it\(more)")
    }
    let added = Set(
      puts.filter { $0.operation.invokedAt < end }.map(\.operation.invocation.input))
    let strange = elements.filter { !added.contains($0) }
    guard let first = strange.first else { return nil }
    let more = strange.count > 1 ? ", like \(strange.count - 1) more" : ""
    let later = puts.first { $0.operation.invocation.input == first }
    return Conflict(
      operations: [culprit] + (later.map { [$0.id] } ?? []),
      reason:
        "\(first.excerpt) was read \(later == nil ? "but never" : "before it was") added\(more)")
  }
}

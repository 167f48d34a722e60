import Determinism
import Exploration
import Histories
import SystemKit

/// What an operation on a log means to a checker that knows other things than logs.
struct Translation {
  let invocation: Invocation
  let completion: Completion

  /// Says it about the same process; what is read from a completed operation has completed as well.
  init(
    _ function: String, by operation: Operation, key: Value = .none, input: Value = .none,
    completion: Completion? = nil
  ) {
    invocation = Invocation(
      process: operation.invocation.process, function: function, key: key, input: input)
    self.completion = completion ?? operation.completion
  }
}

extension History {
  /// What the operations mean, at the times of the operations, and which each was part of.
  ///
  /// The closure that translates an operation hears whether it is the last of its kind.
  func translated(
    _ translate: (Operation, _ isLast: Bool) -> [Translation]
  ) -> HistoryJudge.View {
    var events: [(place: Int, time: Instant?, id: OperationID, translations: [Translation])] = []
    var last = SortedMap<String, Int>()
    for (position, operation) in operations.enumerated() {
      last[operation.invocation.function] = position
    }
    for (position, operation) in operations.enumerated() {
      let translations = translate(operation, last[operation.invocation.function] == position)
      guard !translations.isEmpty else { continue }
      let id = OperationID(position)
      events.append((operation.invokedAt, operation.invocationTime, id, translations))
      if let end = operation.completedAt {
        events.append((end, operation.completionTime, id, translations))
      }
    }
    var (translated, origins) = (History(), [OperationID]())
    var open = SortedMap<OperationID, [OperationID]>()
    for (_, time, id, translations) in events.sorted(by: { $0.place < $1.place }) {
      if let begun = open[id] {
        for (part, translation) in zip(begun, translations) {
          translated.complete(part, as: translation.completion, at: time)
        }
      } else {
        open[id] = translations.map { translated.invoke($0.invocation, at: time) }
        origins += translations.map { _ in id }
      }
    }
    return (translated, origins)
  }
}

extension Value {
  /// The elements of a list; anything else has none.
  var items: [Value] { if case .list(let elements) = self { elements } else { [] } }
}

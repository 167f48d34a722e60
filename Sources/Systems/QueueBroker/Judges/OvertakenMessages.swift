import Checking
import Determinism
import Histories

/// Looks for a message that was done after one that had been published later.
///
/// The one was confirmed before the other was published, and the other was done first. Of a message that is done
/// several times the first time counts.
/// O(n log n).
struct OvertakenMessages {
  /// An operation that succeeded, with the places of its events in the history.
  private struct Span {
    let operation: OperationID
    let begin: Int
    let end: Int
  }

  private struct Message {
    let number: Int64
    let published: Span
    let done: Span
  }

  private let messages: [Message]

  init(in history: History) {
    var published = SortedMap<Int64, Span>()
    var done = SortedMap<Int64, Span>()
    for (position, operation) in history.operations.enumerated() {
      guard case .ok(let output) = operation.completion, let end = operation.completedAt else {
        continue
      }
      let span = Span(operation: OperationID(position), begin: operation.invokedAt, end: end)
      if case .integer(let message) = operation.invocation.input {
        published[message] = span
      } else if case .integer(let message) = output, end < done[message]?.end ?? .max {
        done[message] = span
      }
    }
    messages = published.compactMap { number, span in
      done[number].map { Message(number: number, published: span, done: $0) }
    }
  }

  /// A message that was overtaken, or nil; one that no consumer had begun by then is the clearer witness.
  func anomaly() -> Anomaly? { anomaly(before: \.begin) ?? anomaly(before: \.end) }

  /// The first message that was done before an earlier one had reached a point of its processing.
  private func anomaly(before point: KeyPath<Span, Int>) -> Anomaly? {
    let confirmed = messages.sorted { $0.published.end < $1.published.end }
    var count = 0
    var last: Message?
    for message in messages.sorted(by: { $0.published.begin < $1.published.begin }) {
      while count < confirmed.count, confirmed[count].published.end < message.published.begin {
        if confirmed[count].done[keyPath: point] > last?.done[keyPath: point] ?? -1 {
          last = confirmed[count]
        }
        count += 1
      }
      guard let last, last.done[keyPath: point] > message.done.end else { continue }
      let spans = [last.published, last.done, message.published, message.done]
      return Anomaly(
        "overtaken", operations: spans.map(\.operation).sorted(),
        text:
          "message \(message.number) was processed before message \(last.number), which was published earlier",
        about: [message, last].map { Subject("value", name: $0.number) })
    }
    return nil
  }
}

import Determinism
import OrreryCapture
import ProtocolKit

/// The Kafka record that a failed assertion names, with each consumer that fetched it and what that did with it.
struct ConsumedRecord {
  /// A consumer's request to store the record in another server.
  struct Write {
    let request: CapturedMessage
    /// The last reply before it that brought the record to that consumer.
    let delivery: CapturedMessage
    /// The request that made it take effect, which is itself or its commit; nil if it had no effect.
    let completion: CapturedMessage?
  }

  /// A shorter word of an assertion may occur in any record.
  private static let shortestName: Int = 5

  /// The replies to `Fetch` that brought it to a consumer, in order.
  let deliveries: [CapturedMessage]
  let writes: [Write]

  /// The writes that took effect, in the order in which they did.
  var effectiveWrites: [(write: Write, moment: Moment)] {
    writes.compactMap { write in write.completion?.received.map { (write, $0) } }
      .sorted { $0.1 < $1.1 }
  }

  /// Takes the first ID of an assertion, or else the name of its clue, that a consumer has fetched.
  init?(of assertion: String, or clue: TestClue?, in run: CapturedRun, until end: Moment) {
    let fetched: [CapturedMessage] = run.capture.messages.filter {
      $0.request?.operation == "Fetch" && $0.received ?? end < end
        && run.role(of: $0.sender) != run.role(of: $0.recipient)
    }
    let words: [Substring] = assertion.split { !$0.isLetter && !$0.isNumber && !"-_".contains($0) }
    var names: [(CapturedMessage) -> Bool] =
      words.filter { $0.count >= Self.shortestName && $0.contains(where: \.isNumber) }.map { word in
        { $0.bytes.has(word: Array(word.utf8)) }
      }
    if let clue { names.append { clue.name.isIn($0.text) } }
    guard let isIn = names.first(where: { fetched.contains(where: $0) }) else { return nil }
    let deliveries: [CapturedMessage] = fetched.filter(isIn)
    self.deliveries = deliveries
    writes = run.capture.messages.compactMap { request in
      guard request.isRequest, request.sent < end, request.meaning.effect.mayWrite,
        let delivery = deliveries.last(where: {
          $0.recipient == request.sender && $0.received ?? end < request.sent
        }),
        run.role(of: request.recipient) != run.role(of: delivery.sender), isIn(request)
      else { return nil }
      return Write(request: request, delivery: delivery, completion: run.completion(of: request))
    }
  }
}

extension ArraySlice<UInt8> {
  /// Whether a word occurs, and is not the start of a longer number.
  fileprivate func has(word: [UInt8]) -> Bool {
    place(of: word) { self[($0 + word.count)...].first?.isDigit != true } != nil
  }
}

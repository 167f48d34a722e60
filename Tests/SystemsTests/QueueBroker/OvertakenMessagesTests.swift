import Checking
import Histories
import Testing

@testable import QueueBroker

/// Which messages were overtaken, by what clients saw.
struct OvertakenMessagesTests {
  /// What clients did, one event after the other: `+1` begins to publish message 1, `1` confirms it, `-` begins to
  /// wait for a message, and `-1` does message 1.
  private func overtaken(_ events: String) -> String? {
    var history = History()
    var puts: [Int64: OperationID] = [:]
    var waiting: [OperationID] = []
    for event in events.split(separator: " ") {
      let process = ProcessID(Int64(history.operations.count))
      let number = Int64(event.filter(\.isNumber)) ?? 0
      switch event.first {
      case "+":
        puts[number] = history.invoke(
          Invocation(process: process, function: "enqueue", input: .integer(number)))
      case "-" where event == "-":
        waiting.append(history.invoke(Invocation(process: process, function: "dequeue")))
      case "-": history.complete(waiting.removeFirst(), as: .ok(.integer(number)))
      default: puts[number].map { history.complete($0, as: .ok(.none)) }
      }
    }
    return OvertakenMessages(in: history).anomaly()?.text
  }

  @Test func `messages that are done in their order overtake nobody`() {
    #expect(overtaken("+1 1 +2 2 - -1 - -2") == nil)
  }

  @Test func `a message is done before one that was published earlier`() {
    #expect(
      overtaken("+1 1 +2 2 - -2 - -1")
        == "message 2 was processed before message 1, which was published earlier")
  }

  @Test func `what is published at the same time has no order`() {
    #expect(overtaken("+1 +2 1 2 - -2 - -1") == nil)
  }

  @Test func `consumers that work side by side must finish in order`() {
    #expect(overtaken("+1 1 +2 2 - - -2 -1") != nil)
  }

  @Test func `of a message that is done twice the first time counts`() {
    #expect(overtaken("+1 1 +2 2 - -1 - -2 - -1") == nil)
  }
}

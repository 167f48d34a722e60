import Checking
import Histories
import ProtocolKit
import Testing

@testable import MultiLeader

/// How shared documents are judged.
struct EditingCheckerTests {
  private func history(_ steps: [(function: String, key: Int64, result: Value)]) -> History {
    var history = History()
    for (place, step) in steps.enumerated() {
      let id = history.invoke(
        Invocation(
          process: ProcessID(Int64(place)), function: step.function, key: .integer(step.key)))
      history.complete(id, as: .ok(step.result))
    }
    return history
  }

  private func anomaly(inText words: [Int64]) -> String? {
    let letters = words.map { Value.integer($0 * 16) }
    return EditingWorkload.checkWords(history([("read", 0, .list(letters))])).anomalies.first?.name
  }

  @Test func `words may be parted, but not mixed`() {
    #expect(anomaly(inText: [1, 1, 2, 2, 2, 1, 3]) == nil)
    #expect(anomaly(inText: [1, 2, 1, 2, 1, 3, 2]) == "mixed-words")
  }

  @Test func `a room belongs to one person`() {
    let once = history([("book", 1, .none), ("book", 2, .none), ("read", 1, .none)])
    #expect(EditingWorkload.checkRooms(once).anomalies.isEmpty)
    let twice = history([("book", 1, .none), ("book", 1, .none)])
    #expect(EditingWorkload.checkRooms(twice).anomalies.first?.name == "double-booking")
  }
}

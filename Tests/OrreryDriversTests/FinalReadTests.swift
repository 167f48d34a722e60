import Determinism
import Histories
import Testing

@testable import OrreryDrivers

@Suite struct FinalReadTests {
  @Test(arguments: 0..<3)
  func `the final read that misses an element is judged last, wherever it was`(worst: Int) {
    var history = History()
    let (early, late) = (Instant.start, Instant.start + .seconds(10))
    let add = history.invoke(
      Invocation(process: ProcessID(0), function: "add", input: .integer(0)), at: early)
    history.complete(add, as: .ok(.none), at: early)
    let reads = (0..<3).map {
      history.invoke(Invocation(process: ProcessID($0), function: "read"), at: late)
    }
    for (place, read) in reads.enumerated() {
      // Elements that nobody acknowledged do not make up for it.
      let elements: [Int64] = place == worst ? [1, 2] : [0]
      history.complete(read, as: .ok(.list(elements.map(Value.integer))), at: late)
    }
    let view = History.worstFinalReadLast(in: history)
    #expect(view.origins.last == reads[worst])
    for (operation, origin) in zip(view.history.operations, view.origins) {
      let original = history.operations[origin.position]
      #expect(operation.invocation == original.invocation)
      #expect(operation.completion == original.completion)
      #expect(operation.completedAt == original.completedAt)
    }
  }
}

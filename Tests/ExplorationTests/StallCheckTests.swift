import Exploration
import Testing

@Suite struct StallCheckTests {
  private func check(needing needed: [Int], budget: Int = 100) -> StallCheck<Int> {
    var left = budget
    return StallCheck(of: Array(0..<40), orderedBy: <) { allowed in
      left -= 1
      return left < 0 ? nil : (allowed, needed.allSatisfy(allowed.contains))
    }
  }

  @Test(arguments: [[0], [39], [3, 31]])
  func `exactly the needed stalls are kept`(needed: [Int]) {
    let check = check(needing: needed)
    #expect(check.kept == needed && check.isNeeded)
  }

  @Test func `a failure without stalls needs none`() {
    let check = check(needing: [])
    #expect(check.kept.isEmpty && !check.isNeeded && check.runs == 1)
  }

  @Test func `a search that is cut short calls no stall needed`() {
    let check = check(needing: [39], budget: 3)
    #expect(check.kept.contains(39) && !check.isNeeded && check.runs == 3)
  }
}

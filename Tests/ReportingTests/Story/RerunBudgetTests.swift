import Testing

@testable import OrreryServerStories

@Suite struct RerunBudgetTests {
  @Test(arguments: [
    (0, 12, 100), (20_000, 12, 100), (100_000, 12, 20), (1_000_000, 2, 2), (1_000_001, 0, 0),
  ])
  func `a run with more system calls gets fewer reruns`(calls: Int, faults: Int, stalls: Int) {
    let budget = RerunBudget.usual.limited(forCallsPerRun: calls)
    #expect(budget.faultReruns == faults && budget.stallReruns == stalls)
  }

  @Test func `reruns stop when their count is spent`() {
    var (reruns, made) = (StoryReruns(), 0)
    reruns.omittingFaults = { _ in
      made += 1
      return true
    }
    let limited = reruns.limited(to: .usual)
    #expect((0..<20).compactMap { _ in limited.omittingFaults([]) }.count == 12)
    #expect(reruns.limited(to: .none).omittingFaults([]) == nil)
    #expect(made == 12)
  }
}

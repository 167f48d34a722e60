import Exploration
import Testing

/// Runs are shared by rarely reached marks.
@Suite struct MarkBalanceTests {
  private func shares(_ runs: [[[String]]], usual: [Int]) -> [Int] {
    var balance = MarkBalance(scenarios: runs.count)
    for (scenario, marks) in runs.enumerated() {
      for run in marks { balance.add(run, of: scenario) }
    }
    return balance.shares(beyond: usual)
  }

  @Test func `the only scenario that reaches a mark gets the further turns`() {
    let common = [["elected"], ["elected"]]
    let rare = [["elected"], ["elected", "snapshot-installed"]]
    #expect(shares([common, common, rare], usual: [6, 6, 1]) == [6, 6, 14])
  }

  @Test func `scenarios that reach the same marks stay level`() {
    #expect(shares([[["a"]], [["a"]], [["a"]]], usual: [1, 1, 1]) == [2, 2, 2])
  }

  @Test func `two rare marks share the turns`() {
    #expect(shares([[["a"]], [["b"]], [[]]], usual: [1, 5, 2]) == [7, 7, 2])
  }

  @Test func `without marks the shares stay as they are`() {
    #expect(shares([[[]], [[]]], usual: [6, 1]) == [6, 1])
  }
}

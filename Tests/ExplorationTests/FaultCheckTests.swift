import Testing

@testable import Exploration

@Suite struct FaultCheckTests {
  /// Every third entry strikes nothing.
  private static let all = Array(0..<30)
  private static let struck = all.filter { !$0.isMultiple(of: 3) }

  private func check(needing needed: [Int], suspects: [Int], budget: Int = 9) -> FaultCheck {
    var left = budget
    return FaultCheck(all: Self.all, struck: Self.struck, suspects: suspects) { omitted in
      left -= 1
      return left < 0 ? nil : !needed.contains(where: omitted.contains)
    }
  }

  @Test(arguments: struck)
  func `the needed fault is found whatever is suspected`(needed: Int) {
    for suspect in Self.struck {
      let check = check(needing: [needed], suspects: [suspect], budget: suspect == needed ? 3 : 8)
      #expect(check.deciding == needed && check.isNeeded && check.isEnoughAlone == true)
    }
  }

  @Test func `of two needed faults the later decides, and is not enough alone`() {
    let check = check(needing: [4, 10], suspects: [])
    #expect(check.deciding == 10 && check.isEnoughAlone == false)
  }

  @Test func `a failure without faults blames none`() {
    let check = check(needing: [], suspects: [1])
    #expect(check.needsNoFault && check.deciding == nil)
  }

  @Test func `a search that is cut short claims nothing`() {
    let check = check(needing: [4], suspects: [20], budget: 2)
    #expect(check.deciding == nil && !check.isNeeded && !check.needsNoFault)
  }
}

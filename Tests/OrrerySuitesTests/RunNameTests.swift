import Determinism
import Exploration
import OrreryServers
import Supervisor
import Testing

@testable import OrrerySuites

struct RunNameTests {
  @Test func `a name reads back as it was written`() {
    var name: RunName = RunName(showing: "F-71fcc25b")
    #expect(RunName(name.text) == name && name.text == "F-71fcc25b")
    (name.varied, name.faultedTests) = ([.order, .schedule], [])
    name.stalls = [FixedStall(key: 0x71_1f55_e87e, length: Nanoseconds(1_500_001))]
    name.tests = ["a", "m > b"].map(RunName.code)
    #expect(RunName(name.text) == name)
    (name.varied, name.faultedTests) = ([], [RunName.code(of: "a")])
    #expect(RunName(name.text) == name)
  }

  @Test(arguments: [
    "", "0x3", "F-71fc", "F-71fcc25b-", "F-71fcc25b-v", "F-71fcc25b-v20000", "F-71fcc25b-v1-v2",
    "F-71fcc25b-s1_4ms", "F-71fcc25b-v0-s1", "F-71fcc25b-t../../", "F-71fcc25b-f1", "F-71fcc25b-x",
  ])
  func `a damaged name is refused`(text: String) { #expect(RunName(text) == nil) }

  @Test func `the name of an order has just its two tests`() throws {
    let cause: FailureCause = try #require(FakeSuite(.polluter(3), seed: 1).search()?.cause)
    let codes: [String] = ["t3", "t0"].map(RunName.code)
    #expect(cause.runName == "\(FakeSuite.signature)-v1-t\(codes[0])-t\(codes[1])")
  }

  @Test func `a neighbour is sought among a fixed number of seeds`() throws {
    let draws: MachineDraws = try #require(FakeSuite.draws)
    let name: RunName = RunName(showing: FakeSuite.signature)
    let rare: Reruns = Reruns(on: FakeSuite(.stall(.seconds(1)), seed: 1, width: 3))
    #expect(name.neighbour(of: 2, drawnBy: draws, by: rare) == nil)
    #expect(rare.count == RunName.neighbours)
    let found: UInt64 = try #require(name.neighbour(of: 8, drawnBy: draws, by: rare))
    #expect(found > 8 && draws.round(of: found).isOverloaded)
  }
}

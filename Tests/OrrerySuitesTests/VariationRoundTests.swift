import Supervisor
import Testing

@testable import OrrerySuites

struct VariationRoundTests {
  private let ofMachine = Variation.allCases.filter { !$0.isRandomSource && !$0.isOfCampaign }

  private func turn(of variation: Variation, in seed: UInt64) -> UInt64? {
    VariationRound(of: seed, runsPerBoot: 1).turn(of: variation)
  }

  @Test func `seed 1 has the usual machine, and each variation its own seeds among the next seven`()
  {
    let seeds = ofMachine.map { variation in
      (UInt64(1)...8).filter { turn(of: variation, in: $0) != nil }
    }
    #expect(seeds.allSatisfy { $0.count >= 2 && !$0.contains(1) })
    #expect(Set(seeds).count == ofMachine.count)
  }

  @Test func `the turns of a variation count its seeds, so that no value is left out`() {
    for variation in ofMachine {
      let turns = (UInt64(1)...200).compactMap { turn(of: variation, in: $0) }
      #expect(turns.count >= 50 && turns == Array(0..<UInt64(turns.count)))
    }
  }

  @Test func `a campaign begins with a calm run, whatever its boots`() {
    let seed = VariationRound.calmSeed(near: 0x9e37_79b9)
    #expect([1, 8, 64].allSatisfy { VariationRound(of: seed, runsPerBoot: $0).isCalm })
  }

  @Test
  func `most seeds may share a start, but none of the first eight, and no calm or overloaded one`()
  {
    let rounds = (UInt64(1)...96).map { VariationRound(of: $0, runsPerBoot: 1) }
    let shared = rounds.compactMap(\.sharedSeed)
    #expect(rounds.prefix(8).allSatisfy { $0.sharedSeed == nil })
    #expect(rounds.filter { $0.isCalm || $0.isOverloaded }.allSatisfy { $0.sharedSeed == nil })
    #expect(Set(shared) == [9, 33, 57, 81] && shared.count == 55)
    #expect(rounds.allSatisfy { $0.surveySeed == 1 })
  }

  @Test func `a day is the next edge that comes before the latest date`() throws {
    let usual = try #require(CalendarTime("2027-01-05"))
    let day = { (turn: UInt64, latest: String) in
      CalendarEdges.day(after: usual, until: CalendarTime(latest), turn: turn)?.day.words
    }
    #expect(day(2, "2030-01-01") == "Tuesday 2028-02-29")
    #expect(day(2, "2027-12-01") == "Wednesday 2027-07-07")
    #expect(day(2, "2027-01-06") == nil)
  }
}

import Determinism
import Exploration
import Supervisor
import Testing

@testable import OrrerySuites

/// Each test plants a cause into hundreds of seeded fake suites.
struct CauseSearchTests {
  private static let seeds: Range<UInt64> = 0..<400

  /// Checks the cause of every suite whose campaign has failed, which must be a good part of them.
  private func expect(
    of plant: (UInt64) -> FakeSuite.Plant, atLeast least: Int = 300, medianReruns: Int = .max,
    undecided: @escaping (ChangedRun) -> Bool = { _ in false },
    _ isRight: (_ cause: FailureCause, _ seed: UInt64, _ reruns: Int) -> Bool,
    sourceLocation: SourceLocation = #_sourceLocation
  ) {
    var costs: [Int] = []
    for seed in Self.seeds {
      let suite: FakeSuite = FakeSuite(plant(seed), seed: seed)
      suite.isUndecided = undecided
      guard let (cause, reruns) = suite.search() else { continue }
      costs.append(suite.batches.count)
      guard isRight(cause, seed, reruns) else {
        Issue.record("seed \(seed), \(reruns) reruns: \(cause)", sourceLocation: sourceLocation)
        return
      }
    }
    #expect(costs.count >= least, sourceLocation: sourceLocation)
    let median: Int = costs.sorted().dropFirst(costs.count / 2).first ?? 0
    #expect(median <= medianReruns, sourceLocation: sourceLocation)
  }

  private static func variation(of seed: UInt64) -> Variation {
    [.listings, .date, .timeZone, .processors, .ports, .shortTransfers, .fileTimes][Int(seed % 7)]
  }

  private static func anyPlant(of seed: UInt64) -> FakeSuite.Plant {
    switch seed % 4 {
    case 0: .variation(variation(of: seed))
    case 1: .polluter(Int(1 + seed % 15))
    case 2: .stall(.milliseconds(10))
    default: .chance(.hashSeeds)
    }
  }

  @Test func `a variation is named alone, in few reruns`() {
    expect(of: { .variation(Self.variation(of: $0)) }, medianReruns: 5) { cause, seed, reruns in
      cause.kinds == [Self.variation(of: seed).rawValue] && !cause.isBeyondTolerance && reruns <= 16
    }
  }

  @Test func `the test that breaks a later one is named`() {
    expect(of: { .polluter(Int(1 + $0 % 15)) }, medianReruns: 6) { cause, seed, _ in
      cause.kinds == ["order"] && cause.text == "it runs after t\(1 + seed % 15)"
    }
  }

  @Test func `the earlier test that is missing is named`() {
    expect(of: { .setup(Int(1 + $0 % 15)) }, medianReruns: 8) { cause, seed, _ in
      cause.text == "it runs before t\(1 + seed % 15), which it depends on"
    }
  }

  @Test func `the parallel test is named, and no innocent one`() {
    let causes: [(cause: FailureCause, rival: String)] = Self.seeds.compactMap { seed in
      FakeSuite(.rival(Int(1 + seed % 14)), seed: seed).search().map {
        ($0.cause, "t\(1 + seed % 14)")
      }
    }
    #expect(causes.allSatisfy { [nil, $0.rival].contains($0.cause.test) })
    let named: Int = causes.count { $0.cause.kinds == [FailureCause.rivalKind] }
    #expect(causes.count >= 300 && named * 10 >= causes.count * 9)
  }

  @Test func `a failure that every rerun draws anew is put down to the hash seed`() {
    let causes: [FailureCause] = Self.seeds.compactMap {
      FakeSuite(.mapOrder, seed: $0).search()?.cause
    }
    let named: Int = causes.count { $0.kinds == ["hash-seeds"] }
    #expect(causes.count >= 300 && named * 100 >= causes.count * 85)
  }

  @Test func `a cause is told after the first failing run`() {
    // Seed 1 is calm, and seed 4 the first in another time zone.
    #expect(FakeSuite(.variation(.timeZone), seed: 0).campaign().runsBeforeCause == 4)
  }

  @Test(arguments: [3, 8])
  func `failures that share a cause cost two more reruns in all`(victims: Int) {
    let suites: [FakeSuite] = (0..<2).map { _ in FakeSuite(.variation(.timeZone), seed: 0) }
    suites[1].victims = victims
    let (one, many) = (suites[0].campaign(), suites[1].campaign())
    #expect(many.causes.count == victims && many.reruns == one.reruns + 2)
    #expect(many.causes.values.allSatisfy { $0.kinds == ["time-zone"] && $0.runName != nil })
  }

  @Test func `a stall is named with its place and its shortest round length`() {
    expect(of: { _ in .stall(.milliseconds(10)) }, medianReruns: 5) { cause, _, _ in
      cause.text == "a stall of 10 ms at place 5" && !cause.isBeyondTolerance
    }
  }

  @Test(arguments: [Variation.hashSeeds, .randomBytes, .addresses])
  func `a source of randomness is told from the others`(source: Variation) {
    expect(of: { _ in .chance(source) }) { cause, _, _ in cause.kinds == [source.rawValue] }
  }

  @Test func `a failure that only overload shows is load, and gets no search`() {
    expect(of: { _ in .stall(.seconds(1)) }, atLeast: 250) { cause, _, reruns in
      cause.isBeyondTolerance && cause.text.hasPrefix("load") && reruns == 1
    }
  }

  @Test func `a failure is neither flaky nor load if its run within the tolerance is undecided`() {
    expect(of: { _ in .stall(.seconds(1)) }, atLeast: 250, undecided: { _ in true }) {
      cause, _, _ in
      cause.isUndecided == true && !cause.isBeyondTolerance
    }
  }

  @Test func `nothing is called needed because reruns without it were undecided`() {
    expect(of: Self.anyPlant, undecided: { _ in true }) { cause, _, _ in
      !cause.isBeyondTolerance && (cause.kinds.isEmpty || cause.text.contains("undecided"))
    }
  }

  @Test func `the cause and the count of reruns do not depend on the number of workers`() {
    var batches: [Int] = [0, 0]
    for seed in Self.seeds {
      let suites: [FakeSuite] = [1, 4].map {
        FakeSuite(Self.anyPlant(of: seed), seed: seed, width: $0)
      }
      let (alone, together) = (suites[0].search(), suites[1].search())
      #expect(alone?.cause == together?.cause && alone?.reruns == together?.reruns, "seed \(seed)")
      for (index, suite) in suites.enumerated() {
        let runs: [ChangedRun] = suite.batches.flatMap(\.self)
        #expect(Set(runs).count == runs.count, "seed \(seed) has made a run twice")
        batches[index] += suite.batches.count
      }
    }
    #expect(batches[1] < batches[0])
  }

  @Test func `a search that is cut off names no wrong kind of cause`() {
    for seed in Self.seeds {
      let suites: [FakeSuite] = (0..<2).map { _ in FakeSuite(Self.anyPlant(of: seed), seed: seed) }
      suites[1].batchesLeft = Int(1 + seed / 4 % 10)
      guard let whole = suites[0].search()?.cause, let part = suites[1].search()?.cause else {
        continue
      }
      #expect(part.kinds.isEmpty || part.kinds == whole.kinds, "seed \(seed): \(part)")
      #expect(!part.kinds.isEmpty || part.text.contains("the time for reruns was over"))
    }
  }
}

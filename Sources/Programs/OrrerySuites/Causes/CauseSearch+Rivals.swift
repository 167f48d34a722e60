import Determinism
import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor

/// Finds the parallel test beside which a test fails.
///
/// A selection gives the threads other stalls, so no single rerun can tell. The two tests run together in several
/// seeds, and the test alone in the same ones. A race within the test would fail as often in both.
extension CauseSearch {
  /// A pair is given up if it passes in so many seeds, and gets at most so many.
  private static let (seedsToFail, mostSeeds): (Int, Int) = (8, 16)
  /// A rival is named after so many failures, or after the lesser number if the seeds are used up.
  private static let (enoughFailures, leastFailures): (Int, Int) = (3, 2)

  mutating func causeInRival() -> FailureCause? {
    guard let test = failure.unit, let report = lab.reruns.report(of: failing[0]) else {
      return nil
    }
    // The runners make as many tests at once as there are processors.
    let needed: [Variation] = failing[0].choice.varied.filter { $0 == .processors }
    let allowed: [Variation] = Variation.randomSources + needed
    let seeds: [ChangedRun] =
      [lab.run(of: failing[0].seed, within: allowed).with { $0.choice.allowsOverload = false }]
      + otherRuns(Self.mostSeeds - 1, within: allowed, having: needed)
    for rival in report.test(of: failure)?.rivals ?? [] {
      let pairs: [ChangedRun] = seeds.map {
        $0.with { $0.choice.tests = [rival.test.selector, test.selector] }
      }
      let shown: [Int] = failures(among: pairs)
      guard let last = shown.last else { continue }
      let alone: [ChangedRun] = seeds[...last].map(isolated)
      if attempt(anyOf: alone) { return nil }
      trial = pairs[shown[0]]
      guard shown.count >= Self.leastFailures, !alone.contains(where: lacksAnswer) else {
        return nil
      }
      return cause(beside: rival, failingIn: shown.map { pairs[$0] })
    }
    return nil
  }

  /// The indices of the first runs that show the failure.
  private func failures(among runs: [ChangedRun]) -> [Int] {
    var shown: [Int] = []
    for index in runs.indices
    where shown.count < Self.enoughFailures && (index < Self.seedsToFail || !shown.isEmpty) {
      if shows(runs[index], before: Array(runs[(index + 1)...])) == true { shown.append(index) }
    }
    return shown
  }

  /// Looks for a single stall in the run that has the fewest, which shows where the tests meet.
  private mutating func cause(beside rival: Rivalry.Rival, failingIn runs: [ChangedRun])
    -> FailureCause
  {
    let reports: [RerunReport] = runs.map { lab.reruns.report(of: $0) ?? .undecided }
    let index: Int = runs.indices.min { reports[$0].stalls.count < reports[$1].stalls.count } ?? 0
    trial = runs[index]
    let suspects: [Suspect<FixedStall>] = suspectStalls(in: reports[index], ofAllTests: true)
    _ = culprit(among: suspects) { kept in
      runs[index].with { ($0.choice.stalls, $0.choice.allowsOverload) = (kept, true) }
    }
    let shared: String? =
      reports[index].test(of: failure)?.rivals.first?.sharedFunction ?? rival.sharedFunction
    let place: String? = stalls.count == 1 ? stalls[0].place : nil
    var cause: FailureCause = described(
      "it runs at the same time as \(rival.test.name)"
        + (shared.map { "; both call `\($0)`" } ?? "")
        + (place.map { "; one stall \($0) is enough" } ?? ""), as: [FailureCause.rivalKind])
    cause.test = rival.test.name
    return cause
  }
}

/// Whatever makes changed runs: the worker processes of a command, or a fake in tests.
package protocol RerunPool: AnyObject {
  /// How many runs it can make at once.
  var width: Int { get }

  /// Makes up to `width` runs, and returns their reports in the same order; nil if there is no time for them.
  func make(_ runs: [ChangedRun]) -> [RerunReport]?
}

/// The one service through which changed runs of a suite are made: in batches, each only once, and within a budget.
///
/// A caller asks for one run, and names those that it will probably ask for next. Idle workers make these in advance,
/// but a run is charged and shown to the caller only when it asks. So no result depends on the number of workers.
package final class Reruns {
  /// Why a run was refused.
  enum Shortage { case budget, time }

  /// Why the present search cannot be finished; nil until it has been refused a run.
  private(set) var shortage: Shortage?
  /// How many runs have been charged.
  private(set) var count: Int = 0

  private let pool: any RerunPool
  /// How many more runs the present search may have.
  private var allowance: Int = .max
  private var charged: [ChangedRun: RerunReport] = [:]
  private var madeInAdvance: [ChangedRun: RerunReport] = [:]

  package init(on pool: any RerunPool) { self.pool = pool }

  var isExhausted: Bool { shortage != nil }
  /// How many further runs are worth naming beside the one that is asked for.
  var lookahead: Int { pool.width - 1 }

  /// Begins a search that may have some new runs; the reports of earlier ones cost it nothing.
  func beginSearch(allowing count: Int) { (allowance, shortage) = (count, nil) }

  /// The report of a run; nil if the budget or the time is used up.
  func report(of run: ChangedRun, before next: [ChangedRun] = []) -> RerunReport? {
    if let known = charged[run] { return known }
    if allowance == 0, shortage == nil { shortage = .budget }
    guard shortage == nil else { return nil }
    if madeInAdvance[run] == nil { make(run, before: next) }
    guard let report = madeInAdvance.removeValue(forKey: run) else {
      shortage = .time
      return nil
    }
    (charged[run], allowance, count) = (report, allowance - 1, count + 1)
    return report
  }

  /// The first of some runs whose report meets a condition; the later ones cost nothing.
  func first(of runs: [ChangedRun], where holds: (RerunReport) -> Bool) -> ChangedRun? {
    let index: Int? = runs.indices.first { index in
      report(of: runs[index], before: Array(runs[(index + 1)...])).map(holds) == true
    }
    return index.map { runs[$0] }
  }

  /// Takes in a run that was made for another purpose, as if an idle worker had made it in advance.
  func offer(_ report: RerunReport, of run: ChangedRun) {
    if charged[run] == nil { madeInAdvance[run] = report }
  }

  /// Takes the report of one run for that of another, which is known to be the same run.
  func equate(_ run: ChangedRun, with other: ChangedRun) { charged[run] = charged[other] }

  private func make(_ run: ChangedRun, before next: [ChangedRun]) {
    var batch: [ChangedRun] = [run]
    for other in next where batch.count < min(pool.width, allowance) {
      if charged[other] == nil, madeInAdvance[other] == nil, !batch.contains(other) {
        batch.append(other)
      }
    }
    for (made, report) in zip(batch, pool.make(batch) ?? []) { madeInAdvance[made] = report }
  }
}

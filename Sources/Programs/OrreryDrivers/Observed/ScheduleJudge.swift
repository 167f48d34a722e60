import Checking
import Determinism
import Histories
import SystemKit

extension System.Judge {
  static let scheduleRuns: Self = Self(
    "schedule-runs", summary: "a periodic job goes on firing, and skips only what a fault excuses")
  static let scheduleRunsOnce: Self = Self(
    "schedule-runs-once", summary: "a periodic job fires once for each scheduled time")
}

/// Decides the properties of `scheduled-jobs`.
///
/// A run is calm before its first fault and after its deadline. In between only the scheduler's guarantee
/// holds, and only until a wall clock steps.
struct ScheduleJudge {
  private typealias Report = Observations.Report
  /// A report with its place in the schedule in milliseconds: its scheduled time, or else its true time.
  private typealias Firing = (slot: Int64, report: Report)

  private let seen: Observations
  private let workload: ObservedWorkload
  private let hasScheduledTimes: Bool
  /// In the order of their slots, and then of the run.
  private let firings: [Firing]

  init(of history: History, under workload: ObservedWorkload) {
    let seen: Observations = Observations(history, expecting: "fire 1700000002")
    let hasTimes: Bool = seen.reports.allSatisfy { $0.number != nil }
    let all: [Firing] = seen.reports.map { (report) -> Firing in
      let scheduled: Int64? = hasTimes ? report.number : nil
      return (scheduled ?? report.time.count / 1_000_000, report)
    }
    firings = all.sorted { ($0.slot, $0.report.operation) < ($1.slot, $1.report.operation) }
    (self.seen, self.workload, hasScheduledTimes) = (seen, workload, hasTimes)
  }

  var safety: Assessment { seen.assess([duplicate ?? excess], doubting: doubt) }

  var liveness: Assessment {
    seen.assess(absences: [stall, hasScheduledTimes ? skippedTime : longGap], doubting: doubt)
  }

  private var period: Int64 { workload.every.count / 1_000_000 }
  private var periodWords: String { "its period is \(workload.every.inMilliseconds) (every)" }

  private var doubt: String? {
    guard !hasScheduledTimes,
      workload.guarantee != .atMostOnce || seen.reports.contains(where: { $0.number != nil })
    else { return nil }
    return "\(workload.guarantee.rawValue) cannot be judged unless each firing tells its "
      + "scheduled time, as in \"fire 1700000002\""
  }

  private var calmSpans: [Range<Nanoseconds>] {
    guard let end = seen.ending else { return [] }
    guard let fault = end.firstFault else { return [Nanoseconds.zero..<end.time] }
    return [Nanoseconds.zero..<fault, end.deadline..<end.time]
  }

  private var calmFirings: [[Firing]] {
    calmSpans.map { span in firings.filter { span.contains($0.report.time) } }
  }

  /// Whether no fault excuses what two firings show, unless the guarantee is the one that allows it.
  private func isJudged(_ pair: [Report], unless waiver: ObservedWorkload.Guarantee) -> Bool {
    if calmSpans.contains(where: { span in pair.allSatisfy { span.contains($0.time) } }) {
      return true
    }
    guard workload.guarantee != waiver else { return false }
    return seen.clockSteps.first.map { step in pair.allSatisfy { $0.time < step.time } } ?? true
  }

  /// How many periods lie between two firings, to the nearest.
  private func periods(from first: Firing, to last: Firing) -> Int {
    Int((last.slot - first.slot + period / 2) / period)
  }

  private var duplicate: Anomaly? {
    guard hasScheduledTimes else { return nil }
    for (one, next) in zip(firings, firings.dropFirst())
    where one.slot == next.slot && isJudged([one.report, next.report], unless: .atLeastOnce) {
      let text: String =
        "the job fired for \(Self.words(for: one)) \(one.report.words), and again \(next.report.words)"
      return Anomaly("duplicated", shownBy: [one.report, next.report], text: text)
    }
    return nil
  }

  /// Two timers for one job need not agree on its scheduled times.
  private var excess: Anomaly? {
    for calm in calmFirings {
      guard let first = calm.first, let last = calm.last,
        calm.count > periods(from: first, to: last) * 3 / 2 + 2
      else { continue }
      let text: String =
        "the job fired \(calm.count) times from \(first.report.time.inMilliseconds) to "
        + "\(last.report.time.inMilliseconds); \(periodWords)"
      return Anomaly("too-often", shownBy: calm.prefix(4).map { $0.report }, text: text)
    }
    return nil
  }

  private var skippedTime: Anomaly? {
    // A firing that a later one has overtaken may still come.
    let horizon: Nanoseconds = (seen.ending?.time ?? .zero) - workload.every * 2
    for (one, next) in zip(firings, firings.dropFirst())
    where periods(from: one, to: next) > 1 && next.report.time < horizon
      && isJudged([one.report, next.report], unless: .atMostOnce)
    {
      let text: String =
        "the job fired for \(Self.words(for: one)) \(one.report.words) and for "
        + "\(Self.words(for: next)) \(next.report.words), but for no time between; \(periodWords)"
      return Anomaly("missed", shownBy: [one.report, next.report], text: text)
    }
    return nil
  }

  /// Without scheduled times, only the count tells a firing that is missed from one that is late.
  private var longGap: Anomaly? {
    for calm in calmFirings {
      guard let first = calm.first, let last = calm.last,
        calm.count <= periods(from: first, to: last)
      else { continue }
      for (one, next) in zip(calm, calm.dropFirst()) where next.slot - one.slot > period * 19 / 10 {
        let text: String =
          "the job fired \(one.report.words), and next \(next.report.words); \(periodWords)"
        return Anomaly("missed", shownBy: [one.report, next.report], text: text)
      }
    }
    return nil
  }

  private var stall: Anomaly? {
    guard let end = seen.ending, let last = seen.reports.last else { return nil }
    let count: Int = seen.reports.count { $0.time >= end.deadline }
    guard count < 2 || end.time - last.time > workload.longestSilence else { return nil }
    var text: String =
      "the job last fired \(last.words), and \(count == 1 ? "once" : "\(count) times") from the "
      + "deadline at \(end.deadline.inMilliseconds) until \(end.time.inMilliseconds); \(periodWords)"
    var operations: [OperationID] = [last.operation, end.operation]
    let step: Report? = seen.clockSteps.first {
      $0.time >= last.time - workload.every && $0.time - Nanoseconds($0.number ?? 0) > end.deadline
    }
    if let step, let jump = step.number, jump < 0, !workload.waitsForClock {
      text +=
        "; the wall clock stepped back by \(Nanoseconds(-jump).inMilliseconds) \(step.words), "
        + "and clients.clock_back: \"wait\" would allow a rest of that length"
      operations.append(step.operation)
    }
    return Anomaly("stalled", operations: operations.sorted(), text: text)
  }

  private static func words(for firing: Firing) -> String {
    "the time \(firing.slot % 1_000 == 0 ? firing.slot / 1_000 : firing.slot)"
  }
}

import Checking
import Determinism
import Exploration
import Histories
import ProtocolKit
import SystemKit

extension System.Judge {
  static let jobs: Self = Self(
    "jobs-run", summary: "every accepted job is done within its deadline, and no other job runs")
  static let jobDuplicates: Self = Self(
    "jobs-run-once", summary: "no job is done twice; check.duplicates asks for it")
}

extension HistoryJudge {
  static func jobs(under options: WorkloadOptions) -> HistoryJudge {
    HistoryJudge(System.Judge.jobs.name, needsWholeRun: true) { history in
      JobJudge(records: JobRecords(history), options: options).assessment
    }
    .detecting(.loss, as: ["lost"], unless: ["stalled"]).writing(by: ["submit"])
  }

  /// Most job queues run a job at least once, so a second run fails only where a scenario says so.
  static var jobDuplicates: HistoryJudge {
    HistoryJudge(System.Judge.jobDuplicates.name, needsWholeRun: true, isPromised: false) {
      history in
      let records: JobRecords = JobRecords(history)
      let repeated: [Job] = records.jobs.filter { $0.reports.count(where: \.isDone) > 1 }
      if let anomaly = Anomaly("duplicated", of: repeated, saying: { _ in "" }) {
        return Assessment(.invalid, anomalies: [anomaly])
      }
      return Assessment(records.doubt.map { .unknown(advice: $0) } ?? .valid)
    }
    .waived(by: "at-least-once delivery").optional.detecting(.duplication, as: ["duplicated"])
    .writing(by: ["submit"])
  }
}

extension JobRecords {
  /// Why the workers' reports show nothing about the jobs that they do not name.
  fileprivate var doubt: String? {
    if let unreadable {
      return "\(unreadable) to $ORRERY_JOBS, in place of a line like \"done 17\""
    }
    guard jobs.contains(where: \.isAccepted) else { return "no job was accepted" }
    guard !jobs.contains(where: { $0.finished != nil }) else { return nil }
    return "no job was done; if the workers run, let each job append a line like \"done 17\", "
      + "with its line break, to the file $ORRERY_JOBS"
  }
}

/// Decides `jobs-run`.
private struct JobJudge {
  /// So many last jobs that all stay undone show a worker that has stopped, and not single losses.
  private static let fewestStalled: Int = 5

  let records: JobRecords
  let options: WorkloadOptions

  /// The deadline does not run while a worker is in its grace period, or may be backing off.
  private var heal: Nanoseconds { max(options.heal, records.lastStop) }

  var assessment: Assessment {
    let accepted: [Job] = records.jobs.filter(\.isAccepted)
      .sorted { ($0.ready, $0.number) < ($1.ready, $1.number) }
    let unexpected: [Job] = records.jobs.filter {
      $0.isInvented || $0.submission?.completion == .fail && !$0.reports.isEmpty
    }
    var anomalies: [Anomaly?] = [Anomaly("unexpected", of: unexpected, saying: Self.adviceOnCode)]
    var doubt: String? = records.doubt
    if doubt == nil {
      let overdue: [Job] = accepted.filter { job in job.finished.map { $0 > due(job) } ?? false }
      let undone: [Job] = accepted.filter { $0.finished == nil }
      doubt = excuse(for: undone)
      if doubt == nil { anomalies.append(anomaly(ofUndone: undone, among: accepted)) }
      anomalies.append(
        Anomaly("late", of: overdue.filter { !isBehindBacklog($0) }, saying: deadlineWords))
      doubt = doubt ?? overdue.first.map { "\($0.biography), behind a backlog; \(Self.easing)" }
    }
    let found: [Anomaly] = anomalies.compactMap(\.self)
    guard found.isEmpty else { return Assessment(.invalid, anomalies: found) }
    return Assessment(doubt.map { .unknown(advice: $0) } ?? .valid)
  }

  private static let easing: String = "lower clients.rate or clients.work, or lengthen the deadline"

  private static func adviceOnCode(_ job: Job) -> String {
    job.isInvented ? "" : "; a driver that cannot be sure of a refusal must answer with code 13"
  }

  /// When a job must be done that could start at some time.
  private func due(_ job: Job, from start: Nanoseconds? = nil) -> Nanoseconds {
    let wait: Nanoseconds = options.maxWait ?? options.deadline
    return max(heal + options.deadline, (start ?? job.ready) + wait) + job.work
  }

  /// Whether it was done only after the run had given up on it, and had set the wall clocks ahead.
  private func hasComeBack(_ job: Job) -> Bool {
    guard let end = job.finished, let givenUp = records.givenUp else { return false }
    return end > givenUp.time
  }

  private func deadlineWords(_ job: Job) -> String {
    let isAfterRecovery: Bool = due(job) > heal + options.deadline + job.work
    let key: String = isAfterRecovery && options.maxWait != nil ? "max_wait" : "deadline"
    return "; it was due at \(due(job).inMilliseconds) (\(key))"
      + (hasComeBack(job) ? ", and came back only after Orrery had set the clocks a day ahead" : "")
  }

  /// Whether it was done in time after the last of the older jobs, for which it may have had to wait.
  private func isBehindBacklog(_ job: Job) -> Bool {
    guard let end = job.finished, !hasComeBack(job) else { return false }
    return records.jobs.contains { other in
      guard other.number != job.number, other.ready <= job.ready, let time = other.finished else {
        return false
      }
      return time < end && end <= due(job, from: time)
    }
  }

  /// Why jobs that are not done need not be lost.
  private func excuse(for undone: [Job]) -> String? {
    guard let last = undone.max(by: { due($0) < due($1) }) else { return nil }
    let head: String = "\(last.biography), and was not done when the run ended"
    guard let (time, excuse) = records.givenUp else { return head }
    if let excuse { return "\(head); \(excuse)" }
    return time > due(last) ? nil : "\(head), before its deadline; lengthen ready_within"
  }

  private func anomaly(ofUndone undone: [Job], among accepted: [Job]) -> Anomaly? {
    let end: String = (records.givenUp?.time ?? .zero).inMilliseconds
    let last: [Job] = accepted.reversed().prefix { $0.finished == nil }.reversed()
    let healed: Int = accepted.count { $0.ready > options.heal }
    guard !last.isEmpty, last.count >= min(healed, Self.fewestStalled) else {
      return Anomaly("lost", of: undone) { job in
        ", and had not \(job.reports.isEmpty ? "started" : "finished") by \(end)"
      }
    }
    return Anomaly("stalled", of: last) { _ in
      ", and by \(end) neither it nor any later job was done"
    }
  }
}

extension Anomaly {
  /// Tells of the first of some jobs, and names the others; nil if there is none.
  fileprivate init?(_ name: String, of jobs: [Job], saying rest: (Job) -> String) {
    guard let job = jobs.first else { return nil }
    let others: ArraySlice<Job> = jobs.dropFirst()
    let mostListed: Int = 5
    let listed: [String] = others.prefix(mostListed).map { "\($0.number)" }
    let names: [String] =
      listed + (others.count > mostListed ? ["\(others.count - mostListed) more"] : [])
    let likewise: String =
      names.isEmpty ? "" : "; likewise job\(names.count > 1 ? "s" : "") \(Sentence.list(names))"
    self.init(
      name, key: .integer(job.number), operations: job.operations,
      text: job.biography + rest(job) + likewise, about: [Subject("key", name: job.number)])
    otherData = listed.isEmpty ? nil : listed
  }
}

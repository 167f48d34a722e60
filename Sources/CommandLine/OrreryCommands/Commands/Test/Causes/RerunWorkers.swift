import Exploration
import OrreryCapture
import OrreryPlatform
import OrrerySuites
import OrreryWorkers
import Reporting
import Simulation
import Supervisor
import Terminal

/// Makes the changed runs of a suite in worker processes, so that one which hangs or dies is only undecided.
final class RerunWorkers: RerunPool {
  let width: Int
  /// When no further run may begin; nil for never.
  var deadline: Date?
  /// The number of batches that are made whatever the deadline says.
  var certainBatches: Int = 0

  private let file: ScenarioFile
  private let label: String
  private let context: CommandContext
  private var pool: ProcessWorkers
  /// The workers so far, each of which is started when a batch first needs it.
  private var members: [Int] = []
  private var count: Int = 0
  /// Whether a batch was given up, so that its answers may still come.
  private var isBroken: Bool = false

  /// `label` says in the progress line what the runs are for.
  init(of file: ScenarioFile, jobs: Int, labelled label: String, in context: CommandContext) {
    (self.file, width, self.label, self.context) = (file, jobs, label, context)
    pool = ProcessWorkers([file], interruption: .ignored)
  }

  func make(_ runs: [ChangedRun]) -> [RerunReport]? {
    guard !isBroken, !Interrupt.isRequested,
      certainBatches > 0 || deadline.map({ Date() < $0 }) != false
    else { return nil }
    certainBatches = max(0, certainBatches - 1)
    defer { count += runs.count }
    do throws(CommandFailure) {
      return try RunProgress.during("\(label), rerun \(count + 1)", of: file, in: context) {
        () throws(CommandFailure) in try reports(of: runs)
      }
    } catch {
      StandardError.write(error.text)
      isBroken = true
      return nil
    }
  }

  /// Ends the workers, and waits until they are gone; a later batch starts new ones.
  func finish() {
    if isBroken { pool.stop() } else { members.forEach { pool.dismiss($0) } }
    while !members.isEmpty, !isBroken, let events = try? pool.wait() {
      for event in events {
        switch event {
        case .left(let worker), .died(let worker, _): members.removeAll { $0 == worker }
        case .answered: preconditionFailure("every batch was waited for")
        }
      }
    }
  }

  private func reports(of runs: [ChangedRun]) throws(CommandFailure) -> [RerunReport] {
    while members.count < runs.count { members.append(try pool.start()) }
    for (run, member) in zip(runs, members) {
      let matter: Question.Matter = .changedRun(encoded: StableJSON.line(run))
      pool.ask(Question(matter, scenario: 0, seed: run.seed), of: member)
    }
    var reports: [RerunReport?] = runs.map { _ in nil }
    while reports.contains(where: { $0 == nil }) {
      let events: [WorkerEvent] = try pool.wait()
      guard !Interrupt.isRequested else { throw WorkLimits.cutOff("a rerun") }
      for event in events {
        guard let (place, report) = try receive(event), place < runs.count else { continue }
        reports[place] = report
      }
    }
    return reports.compactMap(\.self)
  }

  /// The report that an event brings, with its worker's place; a worker that has died is replaced.
  private func receive(_ event: WorkerEvent) throws(CommandFailure) -> (Int, RerunReport)? {
    switch event {
    case .answered(let worker, let answer):
      // The pool answers otherwise for a run that has exceeded its limits.
      let report: RerunReport? =
        if case .changedRun(let text) = answer {
          StableJSON.read(text, as: RerunReport.self)
        } else { nil }
      return members.firstIndex(of: worker).map { ($0, report ?? .undecided) }
    case .died(let worker, _):
      guard let place = members.firstIndex(of: worker) else { return nil }
      members[place] = try pool.start()
      return (place, .undecided)
    case .left: preconditionFailure("a worker left that nobody had dismissed")
    }
  }

  /// Makes a changed run in a worker; nil for any other question.
  static func answer(_ question: Question, in file: ScenarioFile) -> Answer? {
    guard case .changedRun(let text) = question.matter,
      let run = StableJSON.read(text, as: ChangedRun.self)
    else { return nil }
    let capture: RunCapture = RunCapture(limit: 0)
    let log: TestUseLog = TestUseLog()
    let experiment: Experiment = file.running {
      ($0.choice, $0.testUses) = (run.choice, log)
      if run.hasPlannedFaults { $0.recording = ServerRecording(capturing: false, details: capture) }
    }.experiment
    let record: RunRecord = experiment.run(seed: run.seed)
    let calm: Outcome? =
      run.hasPlannedFaults
      ? nil
      : experiment.simulation?(run.seed).outcome(
        of: record, without: Array(record.plan.entries.indices))
    var report: RerunReport = RerunReport(calm ?? record.outcome, capture: capture)
    if run.choice.laps != nil { report.noteLaps(log.uses, in: record.outcome) }
    return .changedRun(encoded: StableJSON.line(report))
  }
}

import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
import Simulation
import Supervisor

/// The workload `jobs`: it records the workers' reports, and waits for the last jobs.
///
/// It only decides when the run ends; a checker judges the history.
///
/// A queue may hand an unfinished job out again after hours, and simulating those would take too long. So before such a
/// job counts as lost, all wall clocks are set ahead, and the workers get some more time.
final class JobTracker {
  /// More than the usual visibility timeouts, of which SQS allows 12 hours.
  private static let wallLead: Nanoseconds = .seconds(24 * 3_600)
  /// How long a queue may take to notice the new time; Celery looks for overdue jobs every 100 s.
  fileprivate static let sweepTime: Nanoseconds = .seconds(120)

  private let workload: WorkloadOptions
  private let cluster: Cluster
  /// From when each unfinished job may run, by the clock of its client.
  private var unfinished: SortedMap<Int64, LocalTime> = SortedMap()
  /// A job may be done before its client learns that it was accepted.
  private var finished: SortedMap<Int64, Bool> = SortedMap()
  /// How many were done at the last look, and since when.
  private var lastChange: (count: Int, time: LocalTime)?
  /// When the wait ended with unfinished jobs for which the workers have no excuse.
  private var givenUp: LocalTime?

  init(of workload: WorkloadOptions, in cluster: Cluster) {
    self.workload = workload
    self.cluster = cluster
  }

  /// Whether the wait for the last jobs has begun, which it does with all servers ready.
  var isAwaited: Bool { lastChange != nil }

  func observe(_ completion: Completion, of request: Request, at now: LocalTime) {
    guard case .ok = completion, let order = JobOrder(key: request.key, input: request.input),
      !finished.contains(key: order.number)
    else { return }
    unfinished[order.number] = now + order.delay
  }

  /// For how long no job has been done for the first time, nor come to the end of its delay.
  private func idleTime(at now: LocalTime) -> Nanoseconds {
    if lastChange?.count != finished.count { lastChange = (finished.count, now) }
    return now - unfinished.values.reduce(lastChange?.time ?? now, max)
  }

  /// Puts the lines that a node has appended to `$ORRERY_JOBS` into the history.
  func record(_ reports: [String], of node: HostedNode, with effects: inout Effects<Frame>) {
    let lastStop: Int64 = max(node.faults.lastShutdown, node.rollout.lastEnd)
    if cluster.heal.hasHappened, lastStop == cluster.programTime(effects.now) {
      record(.stopEnds, of: node, with: &effects)
    }
    for line in reports {
      guard let (event, key, input) = JobEvent.read(line, of: "\(node.id)") else { continue }
      if event == .done, case .integer(let job) = key {
        unfinished[job] = nil
        finished[job] = true
      }
      let shown: Value = JSON.scalar(input).masking(cluster.options.plan.secrets).value
      record(event, of: node, key: key, input: shown, with: &effects)
    }
  }

  private func record(
    _ event: JobEvent, of node: HostedNode, key: Value = .none, input: Value = .none,
    with effects: inout Effects<Frame>
  ) {
    node.record(event.rawValue, key: key, input: input, with: &effects)
  }

  /// Called as the run ends, where one more operation splits no outage.
  func recordAftermath(on node: HostedNode, with effects: inout Effects<Frame>) {
    let end: LocalTime = cluster.aftermath.end
    guard end > cluster.options.heal else { return }
    record(.aftermath, of: node, key: .integer(end.nanoseconds), with: &effects)
  }

  /// Polled once the clients are done; false while the run must go on for its jobs.
  func endWait(
    on node: HostedNode, delayedBy delay: Nanoseconds, with effects: inout Effects<Frame>
  ) -> Bool {
    let idle: Nanoseconds = idleTime(at: effects.now)
    let patience: Nanoseconds = cluster.options.patience
    let isLate: Bool =
      effects.now - cluster.options.end - delay >= workload.timeForJobs(patience: patience)
    // A second copy of the last job may be running.
    if unfinished.isEmpty { return isLate || idle >= workload.work + NodeTimer.pollInterval * 2 }
    let isIdle: Bool =
      min(idle, effects.now - cluster.aftermath.end) >= workload.longestIdleTime(patience: patience)
    guard isIdle || isLate else { return false }
    let backlog: String = "the workers were still busy, so lower clients.rate or clients.work"
    let excuse: String? = cluster.excuseForSilence ?? (isIdle ? nil : backlog)
    record(.giveUp, of: node, input: excuse.map(Value.text) ?? .none, with: &effects)
    if excuse == nil, !finished.isEmpty { givenUp = effects.now }
    return true
  }

  /// Sets the wall clocks ahead if jobs would count as lost; true if the run must go on for that.
  func awaitRedelivery(with effects: inout Effects<Frame>) -> Bool {
    guard givenUp != nil else { return false }
    effects.note(
      "all wall clocks are set a day ahead, to see whether the unfinished jobs come back")
    cluster.wallLead = Self.wallLead
    return true
  }

  /// Polled after `awaitRedelivery`; jobs that come back one by one prolong the wait, up to a limit.
  func isRedeliveryOver(at now: LocalTime) -> Bool {
    guard let givenUp, !unfinished.isEmpty else { return true }
    return min(idleTime(at: now), now - givenUp) >= Self.sweepTime + workload.work
      || now - givenUp >= workload.timeForRedelivery
  }
}

extension WorkloadOptions {
  /// How long an unfinished job is waited for while no other is done; past the deadline, to tell late from lost.
  fileprivate func longestIdleTime(patience: Nanoseconds) -> Nanoseconds {
    max(deadline, maxWait ?? .zero) + work + patience
  }

  /// The longest wait for jobs after the wall clocks were set ahead.
  var timeForRedelivery: Nanoseconds {
    workload == .jobs ? (JobTracker.sweepTime + work) * 3 : .zero
  }

  /// How long after the last submission the run may wait for jobs, with room for a backlog.
  func timeForJobs(patience: Nanoseconds) -> Nanoseconds {
    workload == .jobs ? patience + delay + longestIdleTime(patience: patience) * 3 : .zero
  }
}

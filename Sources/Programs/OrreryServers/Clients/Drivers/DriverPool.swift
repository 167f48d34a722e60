import Determinism
import OrreryDrivers
import ProtocolKit
import Simulation

/// The drivers of a run: the workload that they share, and how they end the run.
///
/// Without a final phase they work on after the faults have healed, which shows what those have lost. With
/// one they rest for a quiet phase, and then repeat their final reads until they succeed. In both cases each
/// client first works until it has been served, and all of them until every kind of operation has succeeded.
final class DriverPool: ClientGroup {
  let cluster: Cluster
  let workload: WorkloadOptions
  var generator: any Workload
  let progress: WorkloadProgress
  /// Nil unless the workload is `jobs`.
  let jobs: JobTracker?
  var dequeues: DequeueBudget
  let finalRule: ServerRule = .servesAgain
  let absentRules: [ServerRule] = [.testPasses]
  /// Nil until the final reads are over, and if no driver offers local reads.
  private(set) var comparison: ReplicaComparison?
  private var all: [Driver] = []
  private var sizes: ValueSizes
  private lazy var finalReads: FinalReads = FinalReads(of: self)
  /// How far the wait for drivers that were overdue at the heal has reached beyond the quiet phase.
  private var delay: Nanoseconds = .zero
  /// How much of that is time for further tries of a kind of operation that has only failed since the heal.
  private(set) var extraTime: Nanoseconds = .zero

  init(running workload: WorkloadOptions, in cluster: Cluster) {
    self.cluster = cluster
    self.workload = workload
    progress = WorkloadProgress(of: workload)
    generator = workload.makeWorkload(nodeCount: cluster.options.servers.count)
    // The cluster's randomness is still that of the boot, which several runs may share.
    sizes = ValueSizes(
      for: workload, by: Randomness(seed: cluster.seed).draw(.nodeChoice, 50 << 32))
    dequeues = DequeueBudget(by: Randomness(seed: cluster.seed).draw(.nodeChoice, 57 << 32))
    jobs = workload.workload == .jobs ? JobTracker(of: workload, in: cluster) : nil
    cluster.pacer = Pacer(
      workload.pacing, seed: cluster.seed, chaos: cluster.options.chaos,
      serverCount: cluster.options.cluster.serverCount)
    all = cluster.nodes.filter(\.isClient).map { Driver(on: $0, in: self) }
  }

  private var options: ServerOptions { cluster.options }

  var members: [any Client] { all }
  /// Those that no fault has taken for good.
  var drivers: [Driver] { all.filter { !$0.node.isGone } }
  var workers: [Worker] { drivers.map { $0.worker } }
  /// The members of the role that the clients use, unless a fault has taken them for good.
  var replicas: [HostedNode] {
    cluster.members(ofRole: options.role(of: options.servers[0])).filter { !$0.isGone }
  }

  var outage: ClientOutage? {
    let isOverdue: Bool = drivers.contains {
      $0.overdue(.duringFaults) != nil || $0.overdue(.afterHeal) != nil
    }
    let isWaiting: Bool = workers.contains {
      !$0.isDone && ($0.finalStart != nil || needsEvidence(from: $0))
    }
    return ClientOutage(
      isOverdue: isOverdue, isWaiting: isWaiting, refusals: progress.refusalsAfterHeal)
  }

  func request(of worker: Int, by draw: Draw) -> Request {
    sizes.pad(generator.request(of: worker, by: draw), by: draw.purpose(1 << 32))
  }

  /// Whether a worker leaves out a dequeue; none does after the quiet phase, since a full queue serves no other.
  func withholds(_ request: Request, from worker: Worker, at now: LocalTime) -> Bool {
    dequeues.forbids(request) && cluster.aftermath.firstFault != nil && !worker.hasRecovered
      && now < options.end
  }

  /// When clients may stop; `max_wait` needs jobs that are submitted after the time for recovery.
  var endOfWork: LocalTime {
    workload.maxWait == nil
      ? options.end : max(options.end, cluster.aftermath.end + workload.probingTime)
  }

  /// Without one of its servers a cluster may rightly refuse some kinds, such as writes.
  var owedKinds: [(name: String, refusals: Int)] {
    cluster.verdicts.waiver == nil && !cluster.servers.contains { $0.isGone }
      ? progress.owedKinds : []
  }

  /// Whether `serves-again` and the checkers need more operations of a worker to pass.
  func needsEvidence(from worker: Worker) -> Bool {
    guard workload.interval != nil else { return false }
    return !progress.hasServed || !progress.hasEnoughSuccesses || !owedKinds.isEmpty
      || !worker.hasRecovered && !worker.isExcused
  }

  /// Whether a worker's rest before the final reads has to wait.
  func keepsWorking(_ worker: Worker, at now: LocalTime) -> Bool {
    now < options.end + options.patience + max(cluster.overrun, delay)
      && needsEvidence(from: worker)
  }

  /// The rest before the final reads, and `ready_within`, begin when no request from the faults is under way.
  func noteWait(until now: LocalTime) {
    delay = max(delay, now - options.end)
    if workload.workload.hasFinalPhase { progress.postpone(by: now - options.heal) }
  }

  /// Each worker polls this from the end of the quiet phase on, until all are done and all servers ready.
  func approachEnd(as worker: Worker, with effects: inout Effects<Frame>) {
    effects.setTimer(NodeTimer.end, after: NodeTimer.pollInterval)
    guard cluster.heal.hasHappened else { return }
    let now: LocalTime = effects.now
    if let jobs, cluster.wallLead > .zero {
      if worker === workers.first, jobs.isRedeliveryOver(at: now) { cluster.end(with: &effects) }
      return
    }
    delay = max(delay, endOfWork - options.end)
    cluster.allowForKeepAlive(at: now)
    let areServersDue: Bool = now - options.end >= options.patience + cluster.overrun
    // An overdue driver may hold locks or messages, which the others and the final reads would miss.
    guard drivers.allSatisfy({ $0.overdue(.duringFaults) == nil }) else {
      if areServersDue, jobs == nil { cluster.judgeLateServer(until: options.deadlineWords) }
      return noteWait(until: now)
    }
    guard !cluster.isChanging(at: now) else { return noteWait(until: now) }
    allowMoreTries(at: now)
    if workload.workload.hasFinalPhase, worker.finalStart == nil {
      if !areServersDue, cluster.servers.contains(where: { $0.reassessment.isFailing }) {
        return progress.postpone(by: now - options.end)
      }
      if workers.contains(where: { $0.finalStart == nil && keepsWorking($0, at: now) }) {
        return progress.postpone(by: now - options.heal)
      }
      guard now - options.end >= progress.postponement else { return }
      worker.beginFinalPhase(with: &effects)
    }
    worker.leaveIfDone(at: now)
    let areAllRead: Bool = finalReads.advance(as: worker, with: &effects)
    let areDone: Bool = workers.allSatisfy { $0.isDone }
    let isFinished: Bool = areDone && areAllRead && cluster.lateServer == nil
    guard compareReplicas(as: worker, mayBegin: isFinished, with: &effects) else { return }
    let isLate: Bool =
      now - options.end >= max(progress.postponement + cluster.overrun, delay) + options.patience
    guard isLate || isFinished, cluster.invariants.probes.close() else { return }
    if areDone, !endWaitForJobs(as: worker, with: &effects) { return }
    end(as: worker, with: &effects)
  }

  /// Returns false while the run has to wait for jobs.
  private func endWaitForJobs(as worker: Worker, with effects: inout Effects<Frame>) -> Bool {
    guard let jobs, cluster.lateServer == nil || jobs.isAwaited else { return true }
    // Clocks differ, so one client keeps the time.
    return worker === workers.first
      && jobs.endWait(on: worker.node, delayedBy: max(delay, cluster.overrun), with: &effects)
  }

  /// Moves the deadline on while too few tries have failed for a verdict, as when each waits for a timeout.
  private func allowMoreTries(at now: LocalTime) {
    let needed: Nanoseconds = now + NodeTimer.pollInterval * 2 - options.end - options.patience
    let more: Nanoseconds = needed - max(delay, cluster.overrun)
    guard more > .zero, extraTime < Aftermath.longest, workers.allSatisfy({ $0.finalStart == nil }),
      let refusals = owedKinds.map(\.refusals).max(),
      (1..<ServiceJudge.fewestRefusals).contains(refusals)
    else { return }
    (delay, extraTime) = (needed, extraTime + more)
  }

  /// Begins or follows the comparison of the replicas; false while the run has to wait for that.
  private func compareReplicas(
    as worker: Worker, mayBegin: Bool, with effects: inout Effects<Frame>
  ) -> Bool {
    // A replica may refuse damaged files, and the others may then lack a quorum.
    if comparison == nil, mayBegin, cluster.verdicts.waiver == nil,
      let driver = drivers.first(where: { $0.offersLocalReads && $0.node.state == .ready }),
      case let servers = replicas.filter({ $0.state == .ready }), servers.count > 1
    {
      // Clocks differ, so one client keeps the time.
      guard driver.worker === worker else { return false }
      effects.note("\(driver.node.id) compares the local state of the replicas")
      comparison = ReplicaComparison(
        of: servers.map(\.id), by: driver, in: cluster, at: effects.now)
    }
    if comparison?.driver.worker === worker { comparison?.finishIfDue(at: effects.now) }
    return comparison?.isOver ?? true
  }

  private func end(as worker: Worker, with effects: inout Effects<Frame>) {
    jobs?.recordAftermath(on: worker.node, with: &effects)
    // A server that runs jobs and restarts by itself may be between two lives.
    if jobs?.isAwaited != true { cluster.judgeLateServer(until: options.deadlineWords) }
    if cluster.verdicts.failure == nil {
      ServiceJudge(pool: self, caller: worker, now: effects.now).judge()
    }
    if cluster.verdicts.failure == nil, jobs?.awaitRedelivery(with: &effects) == true { return }
    cluster.end(with: &effects)
  }

  func takeReports(from lines: inout [String]) -> [String] {
    jobs == nil ? [] : lines.takeReports()
  }

  func record(_ reports: [String], of node: HostedNode, with effects: inout Effects<Frame>) {
    jobs?.record(reports, of: node, with: &effects)
  }

  func addFigures(to caveats: inout Caveats) {
    caveats.metrics = [progress.figures.successRate]
    if all.contains(where: \.offersLocalReads), options.servers.count > 1 {
      let claim: Caveats.Claim = Caveats.Claim(
        ReplicaComparison.rule.slug, kind: .owed(max(0, (comparison?.agreeing.count ?? 0) - 1)))
      // A doubt or a violation comes later, and takes its place.
      caveats.claims.insert(claim, at: 0)
    }
    var troubles: ClientTroubles = progress.troubles
    troubles.neverSucceeded = all.filter(\.worker.hasOnlyFailed).map { "\($0.node.id)" }
    let unread: [HostedNode] =
      cluster.ending == .clientsDone ? finalReads.unread + cluster.nodesInDoubt : []
    if !unread.isEmpty {
      troubles.unreadServers = unread.map { "\($0.id)" }
    }
    if troubles != ClientTroubles() { caveats.clients = troubles }
  }
}

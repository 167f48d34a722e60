import Determinism
import OrreryCapture
import OrrerySuites
import ProtocolKit
import Simulation
import Supervisor

/// The nodes of one run, how far that has come, and the records that all of its parts share.
///
/// An `Int64` is a time on the programs' clocks, which begin with the boot; a `LocalTime` begins after it.
final class Cluster {
  /// How a run ends without a violation.
  enum Ending {
    case clientsDone
    /// Its programs have become a snapshot, from which a branch makes the run.
    case frozen
  }

  /// The kind of finding for a server that does not recover.
  static let lateKind: String = "was not ready again"

  let options: ServerOptions
  let seed: UInt64
  let context: RunContext
  let log: ClusterLog
  let verdicts: Verdicts
  let heal: Heal
  let aftermath: Aftermath = Aftermath()
  let terms: TermWatch = TermWatch()
  /// That of the boot's seed until the boot is over.
  private(set) var randomness: Randomness
  /// The servers and then the clients; empty if the hosts could not be made.
  private(set) var nodes: [HostedNode] = []
  /// When the boot ended, if it has succeeded.
  private(set) var started: Int64?
  private(set) var ending: Ending?
  /// How long the boot took, once it is over: the programs' clocks are that far ahead of the world's.
  private var lead: Int64?
  /// The seed of the start that the run shares with others, until that start is over.
  private(set) var sharedSeed: UInt64?
  /// When a node last ran.
  private var latest: Int64 = 0
  private var head: TapeHead?
  /// The time that `allowForKeepAlive` has added to the deadlines.
  private var keepAliveTime: Nanoseconds = .zero
  /// How far all wall clocks have been set ahead after the run was judged, to see whether unfinished jobs come back.
  var wallLead: Nanoseconds = .zero
  /// Nil unless the drivers send their operations in bursts.
  var pacer: Pacer?
  /// The nodes that need a step at once, because of what another has done.
  private var alerted: [NodeID] = []
  /// Nil unless a nemesis watches the run.
  var monitor: ClusterMonitor?
  /// Nil unless the tests are ordinary ones.
  private(set) lazy var episodes: TestEpisodes? = options.ordinaryTests.map {
    TestEpisodes(under: $0, in: self)
  }
  private(set) lazy var invariants: InvariantWatch = InvariantWatch(in: self)
  private(set) lazy var calm: CalmWatch = CalmWatch(in: self)

  init(_ options: ServerOptions, seed: UInt64, bootSeed: UInt64, in context: RunContext) {
    var options: ServerOptions = options
    options.beginLearningSecrets()
    self.context = context
    self.options = options
    self.seed = seed
    (randomness, sharedSeed) = (Randomness(seed: bootSeed), options.machine?.sharedSeed)
    heal = Heal(isSteered: options.control.chaosEndsWithTest)
    let ids: [NodeID] = options.cluster.servers + options.cluster.clients
    log = ClusterLog(of: ids, recording: context.recording, heal: heal)
    verdicts = Verdicts(options, log: log)
    for action in options.actions { reach.expect("action \(action.name)") }
    if let (expected, met) = options.machine?.reach {
      for name in expected { reach.expect(name) }
      for name in met { reach.count(name) }
    }
    options.countInstruments(in: reach)
    let users: [String] = ids.map { options.programs[options.role(of: $0)].user }
    do throws(ProgramFailure) {
      let head: TapeHead = try TapeHead(
        of: options.plan, users: users, seed: bootSeed, in: context)
      self.head = head
      nodes = ids.map { HostedNode($0, on: TapedHost($0.denseIndex, of: head), under: options) }
      log.recording?.hosts = head.hosts
      log.recording?.epoch = options.plan.epoch
      verdicts.nodes = nodes
      Terminator.requireCertificates(in: self)
    } catch {
      var violation: InvariantViolation = ServerRule.starts.broken(
        "a node could not be made", detail: "a node \(error); none of your programs has run")
      violation.isBeyondSimulation = true
      verdicts.record(violation)
    }
  }

  deinit { head?.end() }

  subscript(id: NodeID) -> HostedNode { nodes[id.denseIndex] }

  var servers: ArraySlice<HostedNode> { nodes.prefix(options.cluster.serverCount) }
  var isBooting: Bool { lead == nil }
  var isOver: Bool { verdicts.failure != nil || ending != nil }

  func programTime(_ time: LocalTime) -> Int64 { time.nanoseconds + (lead ?? 0) }

  func localTime(_ time: Int64) -> LocalTime { LocalTime(nanoseconds: time - (lead ?? 0)) }

  /// When the last graceful stop was over, or will be at the latest.
  var endOfStops: LocalTime { localTime(nodes.map { $0.faults.endOfStop }.max() ?? 0) }

  /// How far graceful stops and backoffs reach beyond the quiet phase; `ready_within` begins that much later.
  var overrun: Nanoseconds {
    max(.zero, max(endOfStops, aftermath.end) - options.end) + keepAliveTime
  }

  /// Extends the deadline of a late server that has lost power, by the time for which a peer has not noticed that.
  ///
  /// A peer that was waiting for it learns of the loss only by its keep-alive, and may do nothing for it until then.
  func allowForKeepAlive(at now: LocalTime) {
    guard let late = lateServer, late.hasLostPower else { return }
    let peers: [Int] = servers.filter { $0 !== late }.map(\.id.denseIndex)
    if late.host.hasHalfOpenConnection(from: peers) { late.lastHalfOpen = now }
    guard now + NodeTimer.pollInterval * 2 - options.end >= options.patience + overrun,
      let last = late.lastHalfOpen
    else { return }
    keepAliveTime = max(keepAliveTime, min(last - options.end, Aftermath.usualKeepAlive))
  }

  var hasAlerts: Bool { !alerted.isEmpty }

  func alert(_ node: NodeID) { if !alerted.contains(node) { alerted.append(node) } }

  func takeAlerts() -> [NodeID] {
    defer { alerted = [] }
    return alerted
  }

  /// In a branch, this process may become a snapshot here; the call then never returns.
  func beginStep(at now: Int64) {
    _ = head?.offerSnapshot(isOfBoot: false)
    latest = now
    if let lead { verdicts.now = .start + Nanoseconds(now - lead) }
  }

  /// Describes the run, if somebody has asked how far it has come.
  func offerStatus(at now: Int64, describe: (StatusLine) -> String) {
    head?.look {
      context.feed?.offer {
        var status: ClusterFeed.Status = ClusterFeed.Status(
          time: now, text: describe(StatusLine(cluster: self, now: now)))
        status.lines = log.takeLines(ofSeed: seed, lead: lead)
        return status
      }
    }
  }

  func endBoot(after duration: Int64) {
    lead = duration
    if verdicts.failure == nil {
      started = duration
      if sharedSeed == nil, head?.offerSnapshot(isOfBoot: true) == true { return ending = .frozen }
    }
    randomness = Randomness(seed: sharedSeed ?? seed)
    for node in nodes { node.host.endBoot(drawingFrom: options.runsPerBoot > 1 ? seed : nil) }
    log.endBoot(of: nodes)
    log.recording?.lead = duration
    log.recording?.details?.endBoot(after: duration)
  }

  /// Ends a shared start when the first test begins; the run may become a snapshot here.
  ///
  /// It ends sooner if a node sends or syncs, since the world draws the time of that from the run's own seed.
  func endSharedStart(after step: HostStep) {
    guard sharedSeed != nil, !isOver,
      step.program.hasBegunTests || !step.segments.isEmpty || step.sync != nil
    else { return }
    if head?.offerSnapshot(isOfBoot: true) == true { return ending = .frozen }
    (randomness, sharedSeed) = (Randomness(seed: seed), nil)
    for node in nodes { node.host.endBoot(drawingFrom: seed) }
  }

  /// Whether what waits for the heal may go on.
  var areServersReady: Bool {
    servers.allSatisfy {
      !$0.owesReadiness
        || $0.isUp && !$0.reassessment.isPending && !$0.commands.all.contains(where: \.isDuty)
          && !$0.rollout.isUnderWay
    }
  }

  /// Whether a deployment or a change of members is still under way.
  func isChanging(at now: LocalTime) -> Bool {
    servers.contains { $0.rollout.isUnderWay } || !unsettledNodes(at: now).isEmpty
  }

  /// Judges readiness anew at a heal; returns the nodes that need a step for that.
  func reassessServers() -> [NodeID] {
    // A health check may ask for a peer that is gone for good.
    let isWhole: Bool = !servers.contains { $0.isGone }
    return nodes.filter { node in
      let startsSooner: Bool = node.endBackoff()
      guard !node.isClient else { return startsSooner }
      return (isWhole || !node.program.readiness.hasCheck) && node.reassessment.begin()
        || startsSooner || nodesInDoubt.contains { $0.role == node.role }
    }.map { $0.id }
  }

  /// A server that is not ready; nil once one has refused its files, since the others may be waiting for it.
  var lateServer: HostedNode? {
    guard verdicts.waiver == nil else { return nil }
    let late: [HostedNode] = servers.filter {
      $0.owesReadiness && (!$0.isUp || $0.reassessment.isFailing)
    }
    return late.first { $0.damage != nil } ?? late.first
  }

  /// Blames a server that is not ready although it has had its time, unless its files were damaged.
  func judgeLateServer(until limit: String) {
    guard let late = lateServer else { return }
    let detail: String = "\(late.lack) until \(limit)"
    guard let damage = late.damage else {
      var symptom: Symptom = Symptom(kind: Self.lateKind, detail: detail)
      symptom.facts.isSilence = true
      return verdicts.fail(
        .recovers, with: symptom, at: late,
        hints: StartDiagnosis(node: late, cluster: self).obstacles(at: latest))
    }
    verdicts.waiveRecovery(by: "after \(damage), \(late.id) \(detail)")
  }

  /// Called by the clients when they are done.
  func end(with effects: inout Effects<Frame>) {
    for node in nodes { verdicts.judgeUnendedAssertion(of: node) }
    guard verdicts.failure == nil else { return }
    doubtUnjudgedChecks()
    for node in nodes { node.leaks.sample(at: latest, in: self) }
    ending = .clientsDone
    effects.endRun()
  }

  /// Ends the run after a violation that is no finding, since Orrery's own step of the clocks may have caused it.
  func endAfterWallLead(with effects: inout Effects<Frame>) {
    ending = .clientsDone
    effects.endRun()
  }
}

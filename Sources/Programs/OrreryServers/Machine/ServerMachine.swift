import OrreryTCP
import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
import ProtocolKit
import Simulation
import Supervisor
import Text

enum NodeTimer: UInt64 {
  /// The world begins, or a fault has changed the node.
  case alert
  case wakeUp, failure
  /// Those of a client: its next operation, the timeout of its driver, and the end of the run.
  case operation, timeout, end

  /// How often a client looks at what it waits for.
  static let pollInterval: Nanoseconds = .milliseconds(100)
}

/// The machine of a node with a real program: it connects the node's kernel to the world's links and disk.
///
/// The journal holds no data. A record stands for a write and a sync for an fsync, so that the world's latency,
/// stalls and aimed faults apply to them.
struct ServerMachine: StateMachine {
  typealias Rules = ServerRules
  typealias Timer = NodeTimer

  private let session: ServerSession
  private let id: NodeID
  /// The fsyncs under way, each with its record.
  private var syncs: [(position: JournalPosition, number: Int)] = []
  private var wake: Int64?
  private var hasBegun: Bool = false

  init(id: NodeID, configuration: ServerSession, recovery: Recovery) {
    (self.id, session) = (id, configuration)
  }

  private var cluster: Cluster { session.cluster }
  private var verdicts: Verdicts { session.verdicts }
  private var node: HostedNode { cluster[id] }

  var isLeading: Bool { session.log.isLeader(node) && node.state == .ready }

  func name(of timer: Timer) -> String {
    ["alert", "wake-up", "failure", "operation", "timeout", "end"][Int(timer.rawValue)]
  }

  func start(_ effects: inout Effects<Frame>) {
    if cluster.isBooting, verdicts.failure == nil {
      node.wallOffset = (effects.wallClock - effects.now).count
    }
    // Every node has told its wall clock before the cluster starts.
    effects.setTimer(Timer.alert, after: Nanoseconds(1))
  }

  mutating func receive(_ frame: Frame, from sender: NodeID, _ effects: inout Effects<Frame>) {
    node.client?.observe([frame.segment], hasWritten: false)
    if !frame.segment.payload.isEmpty { node.client?.noteData(from: cluster[sender]) }
    cluster.monitor?.see(frame.segment, from: sender, at: node)
    node.host.receive(frame.segment, at: cluster.programTime(effects.now))
    run(with: &effects)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Frame>) {
    effects.compactJournal(through: position)
    guard let last = syncs.last(where: { $0.position <= position }) else { return }
    syncs.removeAll { $0.position <= position }
    node.host.finishSyncs(through: last.number)
    run(with: &effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Frame>)
    throws(InvariantViolation)
  {
    session.boot()
    if let failure = verdicts.failure {
      guard cluster.wallLead == .zero else { return cluster.endAfterWallLead(with: &effects) }
      throw failure
    }
    guard cluster.ending != .frozen else { return effects.endRun() }
    if timer == .wakeUp { wake = nil }
    if timer == .alert, !hasBegun {
      hasBegun = true
      node.client?.begin(with: &effects)
      session.clients.keepTime(on: node, with: &effects)
    }
    if timer == .end { session.clients.keepTime(on: node, with: &effects) }
    node.client?.timerFired(timer, with: &effects)
    run(with: &effects)
  }

  /// Lets the node do what it can at this instant.
  private mutating func run(with effects: inout Effects<Frame>) {
    let jump: Nanoseconds? = cluster.aftermath.follow(
      wallClock: effects.wallClock, of: id, at: effects.now, isHealed: cluster.heal.hasHappened)
    if let jump { session.clients.record(clockStep: jump, of: node, with: &effects) }
    while !cluster.isOver {
      let now: Int64 = cluster.programTime(effects.now)
      session.network.prepare(node)
      node.reassessment.isSyncing = !syncs.isEmpty
      let wasReady: Bool = node.state == .ready
      let activity: NodeRunner.Activity = session.runner.run(
        node, at: now, wallClock: cluster.programTime(effects.wallClock) + cluster.wallLead.count)
      session.takeNetworkStrikes(of: node)
      session.captureDiskErrors(of: node)
      cluster.calm.follow(node, at: effects.now)
      if !node.isClient { show(activity, hasRecovered: !wasReady && node.state == .ready, at: now) }
      cluster.monitor?.activityMonitor?.see(activity, of: node)
      cluster.episodes?.see(activity, of: node)
      carryOut(activity, at: now, with: &effects)
      let hadAlerts: Bool = cluster.hasAlerts
      let goesOn: Bool = node.client?.act(with: &effects) == true
      if cluster.hasAlerts, !hadAlerts { effects.mark("of a request") }
      cluster.endSharedStart(after: activity.step)
      if cluster.ending == .frozen { return effects.endRun() }
      guard goesOn else { break }
    }
    if verdicts.failure != nil { effects.setTimer(Timer.failure, after: .zero) }
  }

  /// Shows a step of a server to the nemesis, and to what paces the clients.
  private func show(_ activity: NodeRunner.Activity, hasRecovered: Bool, at now: Int64) {
    guard cluster.monitor != nil || cluster.pacer != nil else { return }
    let isElected: Bool =
      node.program.leaderLine.map { text in activity.lines.contains { $0.has(text) } } ?? false
    cluster.monitor?.see(activity, ofServer: node, isElected: isElected, at: now)
    if hasRecovered || isElected { cluster.pacer?.noteChange() }
  }

  /// A structured log line begins with its level and message, and loses its time and caller.
  private static func readable(_ line: String) -> String {
    guard line.hasPrefix("{"), let fields = (try? JSON(parsing: line))?.members,
      let message = fields.first(where: { ["msg", "message"].contains($0.key) })?.value.string
    else { return line.clipped(to: Packet.mostShown) }
    let known: [String] = ["msg", "message", "level", "ts", "time", "timestamp", "caller"]
    let level: String? = fields.first { $0.key == "level" }?.value.string
    let rest: [String] = fields.filter { !known.contains($0.key) }
      .map { "\($0.key)=\($0.value.string ?? $0.value.line)" }
    return ([level, message].compactMap(\.self) + rest).joined(separator: " ").clipped(
      to: Packet.mostShown)
  }

  private mutating func carryOut(
    _ activity: NodeRunner.Activity, at now: Int64, with effects: inout Effects<Frame>
  ) {
    let step: HostStep = activity.step
    for line in activity.lines where effects.isNarrated && !line.allSatisfy(\.isWhitespace) {
      effects.note(Sentence("\(id) logs: \(Self.readable(line))", about: [.logLine]))
    }
    for hit in step.program.failpoints where effects.isNarrated {
      effects.note("\(id) \(hit.deed)")
    }
    session.clients.record(activity.reports, of: node, with: &effects)
    if !step.program.lockCycle.isEmpty, !node.isClient {
      node.tell(exit: "is in a deadlock", with: &effects)
    }
    if let end = activity.end { node.tell(end: end, with: &effects) }
    session.collectStrikes(of: node)
    for text in node.endings { effects.note(Sentence(text, about: [.destruction, id.subject])) }
    node.endings = []
    node.client?.observe(step.segments, hasWritten: step.hasWritten)
    for segment in step.segments {
      effects.send(
        Frame(
          segment: segment, context: session.log.digest.value,
          hidesPayload: !cluster.options.plan.secrets.isEmpty), to: segment.recipient)
    }
    if step.hasWritten || step.sync != nil { effects.append(UInt64(0)) }
    if let number = step.sync {
      syncs.append((effects.journalEnd, number))
      effects.syncJournal()
    }
    if session.log.publishMarks(of: node) || !session.strikes.isEmpty {
      effects.mark("of a program")
    }
    if session.desk.steerer.needsWorld { effects.mark("of a request") }
    guard wake != activity.wake else { return }
    wake = activity.wake
    guard let wake else { return effects.cancelTimer(Timer.wakeUp) }
    effects.setTimer(Timer.wakeUp, after: Nanoseconds(wake - now))
  }
}

import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
import OrreryImages
import ProtocolKit
import Simulation
import Supervisor

/// A node of a real server or client, through all of its lives.
final class HostedNode {
  enum State: Equatable {
    /// Its program is to start at a time of the node's clock.
    case due(at: Int64)
    case starting(since: Int64)
    case ready
    /// A fault keeps it down. In this state and in `due`, a graceful stop may still be under way.
    case stopped
    /// It is a test program that has passed, a job that is done, or a server that has refused damaged files.
    case finished

    var isStarting: Bool { if case .starting = self { true } else { false } }
  }

  let id: NodeID
  /// The place of its role in the cluster.
  let role: Int
  let program: ServerProgram
  /// What Orrery adds to the environment of its programs.
  private(set) var variables: [ServerProgram.Pair]
  let host: TapedHost
  let isClient: Bool
  var state: State = .stopped
  var membership: Membership
  /// The server of a driver that a change of members has moved.
  private(set) var movedServer: NodeID?
  /// When its next program is due, once the delay of that start has been added.
  var delayedStart: Int64?
  var release: Int = 1
  /// The release that the world has last installed; a deployment may have gone beyond it.
  var installedRelease: Int = 1
  var habits: Habits = Habits()
  /// What it was excused, each as the rest of a sentence about it.
  private(set) var waivers: [String] = []
  /// What may have hidden a bug on it, each as the rest of a sentence about it.
  private(set) var unjudged: [String] = []
  /// How often its program has started.
  private(set) var lives: UInt64 = 0
  private(set) var firstStart: Int64?
  /// How many system calls its program has made before it was first ready.
  var callsOfStart: Int = 0
  /// How far its wall clock is off when the world begins.
  var wallOffset: Int64 = 0
  var log: ServerLog = ServerLog()
  /// The marks that the world has not heard of yet.
  var marks: [String] = []
  /// The disk errors that there had been when its program started, and those that the world has counted.
  private(set) var errorsAtStart: Int = 0
  var countedErrors: (full: Int, failed: Int) = (0, 0)
  /// The fault after which its files need not be usable.
  var damage: String?
  /// Whether it has failed for good.
  var isGone: Bool = false
  var hasLostPower: Bool = false
  /// When, after the quiet phase, a peer was last seen to have a connection that this node has forgotten.
  var lastHalfOpen: LocalTime?
  /// How its last program ended by itself, and how many in a row did so before they were ready.
  private var lastExit: (end: ProgramFailure, failedStarts: Int)?
  /// The usual mistake behind the last of those failed starts, as a clause.
  private(set) var causeOfFailedStarts: String?
  /// The last line that it logged before its program last ended by itself.
  private(set) var lastWords: String?
  /// What its program has written of an assertion without ending the line.
  var unendedAssertion: String?
  var isDoneJob: Bool = false
  /// Whether it has ever listened for other nodes or passed a health check; known only without a stated readiness.
  var hasServed: Bool = false
  /// Whether it has ever sent anything to another node.
  var hasSent: Bool = false
  var hasRunTestCommand: Bool = false
  var storms: StormWatch = StormWatch()
  var sanitizers: SanitizerWatch = SanitizerWatch()
  var restartAttempts: RestartAttempts = RestartAttempts()
  var repeatedExits: RepeatedExits = RepeatedExits()
  /// That it was started before a role in its `after_start` was ready, as clauses.
  var earlyStart: String?
  /// What faults have done to it that the world has not heard of yet.
  var strikes: [HostStrike] = []
  /// The indices in the plan of the faults that have had an effect here.
  var struckEntries: [Int] = []
  /// Sentences about how its processes have ended, which the story has not told yet.
  var endings: [String] = []
  /// Nil for a server; the run's `ClientGroup` owns it.
  weak var client: (any Client)?
  /// What may run test commands on a server; the clients own it.
  weak var composer: TestComposer?
  private(set) lazy var health: Health = Health(of: self)
  private(set) lazy var terminator: Terminator? = Terminator(of: self)
  private(set) lazy var reassessment: Reassessment = Reassessment(of: self)
  private(set) lazy var diskTrouble: DiskTrouble = DiskTrouble(of: self)
  private(set) lazy var shortages: Shortages = Shortages(of: self)
  private(set) lazy var leaks: LeakWatch = LeakWatch(of: self)
  private(set) lazy var commands: CommandQueue = CommandQueue(of: self)
  private(set) lazy var faults: ProcessFaults = ProcessFaults(of: self)
  private(set) lazy var pause: NodePause = NodePause(of: self)
  private(set) lazy var rollout: Rollout = Rollout(of: self)

  init(_ id: NodeID, on host: TapedHost, under options: ServerOptions) {
    self.id = id
    self.host = host
    role = options.role(of: id)
    var program: ServerProgram = options.programs[role]
    if let image = host.image { program.adopt(image.settings) }
    self.program = program
    variables = options.variables(of: id)
    membership = Membership(isSpare: options.isSpare(id))
    isClient = id.denseIndex >= options.cluster.serverCount
  }

  /// When its next program starts; nil if none is due, or the last is not gone yet.
  var startTime: Int64? {
    if case .due(let time) = state, !faults.isStopping, !isSpare { time } else { nil }
  }

  /// When it needs a step to start its program, or as a spare to see whether it is wanted.
  func nextStartCheck(after now: Int64) -> Int64? {
    isSpare ? now - now % Membership.pollInterval + Membership.pollInterval : startTime
  }

  /// False for a spare until it has joined, and for a node from the start of its removal.
  var isMember: Bool { membership.standing == .member }

  /// Whether no command has begun to add it; faults change its state all the same.
  var isSpare: Bool { membership.standing == .spare }

  /// Whether it must be ready after the heal.
  var owesReadiness: Bool { !isGone && membership.owesReadiness }

  var diskErrorCount: Int { host.diskErrors.full + host.diskErrors.failed }

  /// What it starts, as the scenario writes it.
  var command: [String] { (release > 1 ? program.upgrade : nil) ?? program.command }

  var stopSignal: StopSignal { program.stopSignal ?? .terminate }

  /// Whether nothing more is expected of its start: it is ready, or a job that is done.
  var isUp: Bool { state == .ready || state == .finished && isDoneJob }

  var hasProgram: Bool { state == .ready || state.isStarting }

  var acceptsCommands: Bool { client?.acceptsCommands ?? (state == .ready) }

  var failsAtEachStart: Bool { lastExit?.failedStarts ?? 0 > 0 }

  /// What it has not done yet, as the rest of a sentence about it.
  var lack: String {
    if let (end, count) = lastExit, count > 0 || !state.isStarting {
      return "\(end)\(count > 1 ? " at the last of \(count) failed starts" : ""), and was not ready"
    }
    return client?.lack ?? health.lack
  }

  /// Lets its program start again, after that has ended by itself.
  func restart(after end: ProgramFailure, at time: Int64, cause: String? = nil) {
    (causeOfFailedStarts, lastWords) = (cause, log.lastLine)
    lastExit = (end, state == .ready ? 0 : (lastExit?.failedStarts ?? 0) + 1)
    state = .due(at: time)
  }

  func becomeReady() {
    state = .ready
    if membership.standing == .added { membership.standing = .member }
    lastExit = nil
    causeOfFailedStarts = nil
    host.capture?.note(.ready, of: id.denseIndex)
  }

  /// Forgets what its last program has logged, unless that may tell why it could not start.
  func beginLife(at now: Int64) {
    diskTrouble.noteStart()
    lives += 1
    state = .starting(since: now)
    firstStart = firstStart ?? now
    errorsAtStart = diskErrorCount
    health.reset()
    reassessment.reset()
    if !failsAtEachStart { log = ServerLog() }
  }

  /// Kills its program, which is not to blame for a line that this cuts off.
  func stop(as state: State) {
    client?.programWillStop()
    host.perform(.killProgram)
    restartAttempts = RestartAttempts()
    faults.forgetProgram()
    self.state = state
    unendedAssertion = nil
  }

  /// Gives a client another server; a program that runs starts again with it.
  func move(to server: HostedNode) {
    movedServer = server.id
    variables = variables.map {
      $0.name == "ORRERY_SERVER" ? ServerProgram.Pair(name: $0.name, text: server.host.name) : $0
    }
    if hasProgram { stop(as: .due(at: 0)) }
  }

  /// Makes the summaries of the run and its campaign name something that is no finding.
  func waive(_ predicate: String) {
    if !waivers.contains(predicate) { waivers.append(predicate) }
  }

  /// Puts a caveat beside the verdict about something that is no finding, but can hide one.
  func leaveUnjudged(_ predicate: String) {
    if !unjudged.contains(predicate) { unjudged.append(predicate) }
  }

  /// Adds a sentence about this node to the story.
  func tell(_ predicate: String) {
    strikes.append(HostStrike(telling: "\(id) \(predicate)", at: id))
  }

  /// Adds a sentence about this node to the story, as an effect of the fault at an index of the plan.
  func tell(_ predicate: String, counting effect: HostEffect, of entry: Int) {
    strikes.append(HostStrike(effect, of: entry, at: id, text: "\(id) \(predicate)"))
  }

  /// Adds a sentence which says that a fault found nothing to act on at this node.
  func tell(miss predicate: String) {
    tell(predicate)
    host.capture?.misses.append("\(id) \(predicate)")
  }

  /// What a finding calls it; the users of `orrery test` have written a command, and no node.
  var title: String { isClient && program.hasRunnerVariables ? "the command" : "\(id)" }

  /// Adds a sentence which says that its program has ended, has deadlocked or has run out of time.
  func tell(exit predicate: String, with effects: inout Effects<Frame>) {
    effects.note("\(id) \(predicate)")
    host.capture?.note(exit: "\(id) \(predicate)", of: id.denseIndex)
  }

  /// Adds a sentence which says how its program has ended, by itself or at a limit of the supervisor.
  func tell(end: ProgramFailure, with effects: inout Effects<Frame>) {
    if end.isExit { tell(exit: "\(end)", with: &effects) } else { effects.note("\(id) \(end)") }
  }

  /// Adds a sentence that the story puts after the log lines of this step.
  func tell(ending predicate: String) { endings.append("\(id) \(predicate)") }
}

import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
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
  let program: ServerProgram
  let host: TapedHost
  let isClient: Bool
  var state: State = .stopped
  var release: Int = 1
  /// How often its program has started.
  private(set) var lives: UInt64 = 0
  private(set) var firstStart: Int64?
  /// How far its wall clock is off when the world begins.
  var wallOffset: Int64 = 0
  var log: ServerLog = ServerLog()
  var hasLoggedReadiness: Bool = false
  /// The marks that the world has not heard of yet.
  var marks: [String] = []
  /// The disk errors that there had been when its program started, and those that the world has counted.
  private(set) var errorsAtStart: Int = 0
  var countedErrors: (full: Int, failed: Int) = (0, 0)
  /// The fault after which its files need not be usable.
  var damage: String?
  /// Whether it has failed for good.
  var isGone: Bool = false
  /// How its last program ended by itself, and how many in a row did so before they were ready.
  private var lastExit: (end: ProgramFailure, failedStarts: Int)?
  /// The usual mistake behind the last of those failed starts, as a clause.
  private(set) var causeOfFailedStarts: String?
  /// What its program has written of an assertion without ending the line.
  var unendedAssertion: String?
  var client: ClientState = ClientState()
  var driver: DriverLink
  var processes: NodeProcesses = NodeProcesses()
  var health: Health = Health()
  /// Whether a container without a stated readiness listened after its first start; nil until that is known.
  var opensPort: Bool?
  var isDoneJob: Bool = false
  var composer: TestComposer?

  init(_ id: NodeID, program: ServerProgram, host: TapedHost, isClient: Bool) {
    var program: ServerProgram = program
    if let image = host.image { program.adopt(image.settings) }
    (self.id, self.program, self.host, self.isClient) = (id, program, host, isClient)
    driver = DriverLink(to: host)
  }

  var diskErrorCount: Int { host.diskErrors.full + host.diskErrors.failed }

  /// What it starts, as the scenario writes it.
  var command: [String] { (release > 1 ? program.upgrade : nil) ?? program.command }

  var stopSignal: StopSignal { program.stopSignal ?? .terminate }

  /// Whether nothing more is expected of its start: it is ready, or a job that is done.
  var isUp: Bool { state == .ready || state == .finished && isDoneJob }

  /// What it has yet to do besides `ready.port` and `ready.log`, as an infinitive.
  var pendingSign: String? {
    if program.readiness.isExit { return "exit" }
    guard !health.hasPassed else { return nil }
    if program.readiness.likelyPorts != nil { return "listen on a port" }
    return program.readiness.hasCheck ? "pass its health check" : nil
  }

  var failsAtEachStart: Bool { lastExit?.failedStarts ?? 0 > 0 }

  /// Whether a server that runs has done what `ready` asks.
  var meetsReadiness: Bool {
    program.readiness.port.map(host.isListening) ?? true
      && (program.readiness.line == nil || hasLoggedReadiness) && pendingSign == nil
  }

  /// What it has not done yet, as the rest of a sentence about it.
  var lack: String {
    if let (end, count) = lastExit, count > 0 || !state.isStarting {
      return "\(end)\(count > 1 ? " at the last of \(count) failed starts" : ""), and was not ready"
    }
    if isClient { return composer?.lack ?? "did not answer init" }
    if let pendingSign {
      return "did not \(pendingSign)" + (health.lastLine.map { " (\($0.clipped(to: 200)))" } ?? "")
    }
    if let port = program.readiness.port, !host.isListening(on: port) {
      return "did not listen on port \(port)"
    }
    return "did not log \"\(program.readiness.line ?? "")\""
  }

  /// Lets its program start again, after that has ended by itself.
  func restart(after end: ProgramFailure, at time: Int64, cause: String? = nil) {
    causeOfFailedStarts = cause
    lastExit = (end, state == .ready ? 0 : (lastExit?.failedStarts ?? 0) + 1)
    state = .due(at: time)
  }

  func becomeReady() { (state, lastExit, causeOfFailedStarts) = (.ready, nil, nil) }

  /// Forgets what its last program has logged, unless that may tell why it could not start.
  func beginLife(at now: Int64) {
    (lives, state, hasLoggedReadiness) = (lives + 1, .starting(since: now), false)
    (errorsAtStart, health) = (diskErrorCount, Health())
    if (lastExit?.failedStarts ?? 0) == 0 { log = ServerLog() }
    (client.isOverdue, client.hasRefusedInit, client.output) = (false, false, TestOutput())
    (client.lostProcess, firstStart) = (nil, firstStart ?? now)
  }

  /// Kills its program, which is not to blame for a line that this cuts off.
  func stop(as state: State) {
    host.stop()
    forgetProcesses()
    (self.state, unendedAssertion) = (state, nil)
  }
}

/// What a client remembers; it outlives its program and a power loss.
struct ClientState {
  /// Jepsen's process number grows by the number of clients after each unknown outcome.
  var generation: Int = 0
  var open: (operation: OperationID, request: Request, isAfterHeal: Bool)?
  /// Whether a driver has the open request, and which life of it.
  var isWaiting: Bool = false
  var life: UInt64 = 0
  /// When its driver was given the last request.
  var askedAt: LocalTime = LocalTime(nanoseconds: 0)
  /// Whether its driver has exceeded the timeout after the heal, and is still waited for.
  var isOverdue: Bool = false
  var hasRefusedInit: Bool = false
  /// How long its first driver took to answer `init`; later ones get twice that, besides the timeout.
  var startTime: Int64 = 0
  /// When its final operations began, and how many there have been.
  var finalStart: LocalTime?
  var finalCount: Int = 0
  var planned: Request?
  /// When a final read that has failed is sent again.
  var retryTime: LocalTime = LocalTime(nanoseconds: 0)
  var lastError: String?
  var isDone: Bool = false
  /// Whether any of its operations has met an error or a timeout, and whether any was served.
  var hasFailed: Bool = false
  var hasSucceeded: Bool = false
  /// When an operation that began after the heal was last served.
  var servedAt: LocalTime?
  /// Whether that shows its recovery, since no error has cast doubt on it.
  var hasRecovered: Bool = false
  /// What a test program has logged, and what it has done since its time began to run out.
  var output: TestOutput = TestOutput()
  var watch: TestWatch?
  /// The kill of one of its processes since it started, as a noun.
  var lostProcess: String?
}

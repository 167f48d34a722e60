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
    /// A fault keeps it down.
    case stopped
    /// It is a test program that has passed, or a server that has refused damaged files.
    case finished

    var isStarting: Bool { if case .starting = self { true } else { false } }
  }

  let id: NodeID
  let program: ServerProgram
  let host: any ServerHost
  let isClient: Bool
  var state: State = .stopped
  var release: Int = 1
  /// How often its program has started.
  private(set) var lives: UInt64 = 0
  /// How far its wall clock is off when the world begins.
  var wallOffset: Int64 = 0
  var log: StandardErrorLog = StandardErrorLog()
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
  var client: ClientState = ClientState()
  var driver: DriverLink

  init(_ id: NodeID, program: ServerProgram, host: any ServerHost, isClient: Bool) {
    (self.id, self.program, self.host, self.isClient) = (id, program, host, isClient)
    driver = DriverLink(to: host)
  }

  var diskErrorCount: Int { host.diskErrors.full + host.diskErrors.failed }

  /// Whether a server that runs has done what `ready` asks.
  var meetsReadiness: Bool {
    program.readyPort.map(host.isListening) ?? true
      && (program.readyLine == nil || hasLoggedReadiness)
  }

  /// What it has not done yet, as the rest of a sentence about it.
  var lack: String {
    if isClient { return "did not answer init" }
    if let port = program.readyPort, !host.isListening(on: port) {
      return "did not listen on port \(port)"
    }
    return "did not log \"\(program.readyLine ?? "")\""
  }

  /// Forgets what its last program has logged, before the next one starts.
  func beginLife(at now: Int64) {
    (lives, state, hasLoggedReadiness) = (lives + 1, .starting(since: now), false)
    (errorsAtStart, log) = (diskErrorCount, StandardErrorLog())
  }

  func stop(as state: State) {
    host.stop()
    self.state = state
  }
}

/// What a client with a driver remembers; it outlives the driver and a power loss.
struct ClientState {
  /// Jepsen's process number grows by the number of clients after each unknown outcome.
  var generation: Int = 0
  var open: (operation: OperationID, request: Request, isAfterHeal: Bool)?
  /// Whether a driver has the open request, and which life of it.
  var isWaiting: Bool = false
  var life: UInt64 = 0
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
}

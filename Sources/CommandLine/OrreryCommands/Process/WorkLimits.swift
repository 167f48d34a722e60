import Terminal
import Determinism
import OrreryPlatform
import Synchronization

/// The limits that bind every phase of a command: set-up, runs and reporting.
struct WorkLimits: Sendable {
  /// For how many seconds after `--for` or a signal the command may still wind up what it has.
  static let grace: TimeInterval = 2
  /// Reading a scenario or telling a story gets this many seconds even if a run gets fewer.
  private static let leastForStep: TimeInterval = 5
  private static let usualMemory = 4 << 30
  /// A thread whose last work was not given up.
  private static let idleThread = Mutex<WorkThread?>(nil)

  /// When `--for` is over.
  var deadline: Date?
  /// What `--run-timeout` says.
  var runTimeout: Nanoseconds?
  /// What `--run-memory` says.
  var runMemory: Int?

  /// How long a worker may take for an answer, in seconds of a `RunClock`.
  var secondsOfRun: TimeInterval { runTimeout?.timeInterval ?? 120 }
  /// How much memory a worker may hold.
  var bytesOfRun: Int { runMemory ?? Self.usualMemory }

  /// Whether no further work should begin.
  var isOver: Bool { Interrupt.isRequested || deadline.map { Date() >= $0 } ?? false }

  /// The seconds until work that is under way is given up; nil without a deadline.
  var secondsLeft: TimeInterval? { deadline.map { $0.timeIntervalSinceNow + Self.grace } }

  /// Why some work was given up after a signal or the deadline.
  static func cutOff(_ work: String) -> CommandFailure {
    Interrupt.exitCode.map { CommandFailure("", code: $0) }
      ?? CommandFailure(
        "\(Program.name): gave up \(work): the time of --for is over\n", code: .inconclusive)
  }

  /// Does work in this process that looks at no clock, and gives it up at a limit or a signal.
  func watch<Value: Sendable>(
    _ name: String, work: @escaping @Sendable () -> Result<Value, CommandFailure>
  ) throws(CommandFailure) -> Value {
    // Without a handler a signal ends the process, and no verb with limits goes without one.
    guard Interrupt.isInstalled else { return try work().get() }
    guard secondsLeft ?? 1 > 0 else { throw Self.cutOff(name) }
    let step = runTimeout.map { max($0.timeInterval, Self.leastForStep) }
    let watched = WatchedWork(
      thread: Self.idleThread.withLock { $0.take() } ?? WorkThread(),
      seconds: secondsLeft, bytes: max(bytesOfRun, Self.usualMemory), workSeconds: step)
    let excess: String
    switch watched.run(work, look: { _ in }) {
    case .done(let result):
      Self.idleThread.withLock { $0 = watched.thread }
      return try result.get()
    case .interrupted: throw Self.cutOff(name)
    case .timedOut where secondsLeft ?? 1 <= 0: throw Self.cutOff(name)
    case .timedOut: excess = "it takes longer than --run-timeout"
    case .outOfMemory: excess = "it needs more memory than --run-memory"
    }
    throw CommandFailure("\(Program.name): gave up \(name): \(excess)\n", code: .inconclusive)
  }
}

extension CommandFailure {
  /// Whether work was given up for a limit or a signal; what was done before it still counts.
  var isCutOff: Bool { [.inconclusive, .interrupted, .terminated].contains(code) }
}

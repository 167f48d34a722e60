import Dispatch
package import OrreryPlatform
import Synchronization
import Terminal

/// Runs a computation on another thread, and abandons it at a time limit, a memory limit or a signal.
///
/// Code that computes a verdict is deterministic and reads no clock, so the waiting thread checks the limits for it.
/// An abandoned computation cannot be cancelled. It runs on until the process exits, which should be soon.
package struct WatchedWork {
  /// How the work ended.
  package enum Ending<Result: Sendable>: Sendable {
    case done(Result)
    /// The work has exceeded one of its time limits.
    case timedOut
    /// The process holds more memory than it may.
    case outOfMemory
    /// A signal has asked the process to stop.
    case interrupted
  }

  /// A locked slot in which the thread that runs a computation leaves its result for the thread that waits for it.
  private final class Box<Result: Sendable>: Sendable {
    let result = Mutex<Result?>(nil)
  }

  /// The time between two checks of the limits: short enough to catch fast allocation and to answer Ctrl-C at once.
  private static let interval = DispatchTimeInterval.milliseconds(20)

  /// The thread that does the work.
  ///
  /// It cannot be used again after its work was abandoned.
  let thread: WorkThread
  /// The wall-clock time after which the computation is abandoned; nil for no limit.
  private let seconds: TimeInterval?
  /// The resident memory of the whole process, in bytes, above which the computation is abandoned.
  private let bytes: Int
  /// The limit on the time of the work as a `RunClock` measures it, which leaves out waiting for a processor.
  private let workSeconds: TimeInterval?

  package init(
    thread: WorkThread, seconds: TimeInterval?, bytes: Int, workSeconds: TimeInterval? = nil
  ) {
    self.thread = thread
    self.seconds = seconds
    self.bytes = bytes
    self.workSeconds = workSeconds
  }

  /// Starts the work, and waits until it is done or has reached a limit.
  ///
  /// Meanwhile `look` is called several times a second with the elapsed time, so that the caller can show progress.
  package func run<Result: Sendable>(
    _ work: @escaping @Sendable () -> Result, look: (TimeInterval) -> Void
  ) -> Ending<Result> {
    let box = Box<Result>()
    let isDone = DispatchSemaphore(value: 0)
    let began = Date()
    var clock: RunClock? = workSeconds.map { RunClock(limit: $0, at: 0) }
    thread.start {
      let result = work()
      box.result.withLock { $0 = result }
      isDone.signal()
    }
    while isDone.wait(timeout: .now() + Self.interval) == .timedOut {
      let elapsed = Date().timeIntervalSince(began)
      if Interrupt.isRequested { return .interrupted }
      if let seconds, elapsed > seconds { return .timedOut }
      if clock?.isOver(at: elapsed, reading: { ProcessActivity(of: getpid()) }) == true {
        return .timedOut
      }
      if Self.heldBytes > bytes { return .outOfMemory }
      look(elapsed)
    }
    guard let result = box.result.withLock({ $0 }) else {
      preconditionFailure("work that is done has a result")
    }
    return .done(result)
  }

  /// The resident memory of this process, in bytes.
  package static var heldBytes: Int { MemoryGauge.own.resident.total }

  /// Returns the resident memory of a process in bytes, or zero if that process has exited.
  static func heldBytes(by process: pid_t) -> Int { MemoryGauge(of: process).resident.total }
}

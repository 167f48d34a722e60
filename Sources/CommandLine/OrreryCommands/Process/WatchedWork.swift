import Terminal
import Dispatch
import OrreryPlatform
import Synchronization

/// Work on a thread of its own that is given up when it takes too long or too much.
///
/// What computes a verdict looks at no clock. So the thread that waits for it looks at the clock, at the memory
/// of the process and at signals, several times a second, whatever the work is busy with. Work that was
/// given up runs on until the process ends, which should be soon.
struct WatchedWork {
  /// How the work ended.
  enum Ending<Result: Sendable>: Sendable {
    case done(Result)
    /// There was no more time.
    case timedOut
    /// The process holds more memory than it may.
    case outOfMemory
    /// Somebody asked the process to stop.
    case interrupted
  }

  /// Where a result waits for the thread that asked for it.
  private final class Box<Result: Sendable>: Sendable {
    let result = Mutex<Result?>(nil)
  }

  private static let interval = DispatchTimeInterval.milliseconds(20)

  /// Where the work runs; it is of no further use once work has been given up.
  let thread: WorkThread
  /// The seconds that the work may take.
  var seconds: TimeInterval?
  /// The bytes that the process may hold.
  var bytes: Int
  /// The seconds that it may take on a `RunClock`.
  var workSeconds: TimeInterval?

  /// Waits for the work, or until one of its limits is reached; `look` is called while it runs.
  func run<Result: Sendable>(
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

  /// How much memory this process holds now.
  static var heldBytes: Int { MemoryGauge.own.resident.total }

  /// How much memory a process holds now; nothing if it has ended.
  static func heldBytes(by process: pid_t) -> Int { MemoryGauge(of: process).resident.total }
}

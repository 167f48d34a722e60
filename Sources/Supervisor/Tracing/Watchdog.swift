import Glibc
import Synchronization

/// Kills a program whose running thread does not come back to the supervisor.
///
/// The supervisor waits for that thread without a timeout, so one background thread looks at all programs.
final class Watchdog: Sendable {
  /// What was seen of the thread that has been running since an earlier look.
  private struct Suspicion {
    let turn: Int
    let processorTime: Int64
    var sleep: Int64 = 0
  }

  private static let interval: Int64 = 50_000_000
  private static let all: Mutex<[Watchdog]> = Mutex([])
  private static let thread: pthread_t = {
    var (thread, every, before) = (pthread_t(), sigset_t(), sigset_t())
    // Signals to the process are for the threads that work.
    sigfillset(&every)
    pthread_sigmask(SIG_SETMASK, &every, &before)
    defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
    precondition(pthread_create(&thread, nil, { _ in Watchdog.patrol() }, nil) == 0)
    return thread
  }()

  private let group: pid_t
  private let limits: ProgramLimits
  /// The number of the turn in the upper half, and the running thread, or zero, in the lower.
  private let turn: Atomic<Int> = Atomic(0)
  private let state: Mutex<(suspicion: Suspicion?, verdict: ProgramFailure?)> = Mutex((nil, nil))

  init(group: pid_t, limits: ProgramLimits) {
    (self.group, self.limits) = (group, limits)
    _ = Self.thread
    Self.all.withLock { $0.append(self) }
  }

  /// Why the program was killed, if it was.
  var verdict: ProgramFailure? { state.withLock { $0.verdict } }

  /// Notes that a thread is resumed; zero for none.
  func beginTurn(of thread: pid_t) {
    let number = turn.load(ordering: .relaxed) >> 32 &+ 1
    turn.store(number << 32 | Int(thread), ordering: .relaxed)
  }

  /// Stops watching; call before the process group can cease to exist.
  func dismiss() {
    Self.all.withLock { $0.removeAll { $0 === self } }
  }

  private static func patrol() -> Never {
    while true {
      usleep(UInt32(interval / 1_000))
      all.withLock { for watchdog in $0 { watchdog.look() } }
    }
  }

  private func look() {
    let turn = turn.load(ordering: .relaxed)
    let thread = pid_t(truncatingIfNeeded: turn)
    guard thread != 0 else { return }
    let activity = ProcessFile("stat", of: thread).activity
    state.withLock { state in
      var suspicion =
        state.suspicion.flatMap { $0.turn == turn ? $0 : nil }
        ?? Suspicion(turn: turn, processorTime: activity.processorTime)
      suspicion.sleep = activity.isAsleep ? suspicion.sleep + Self.interval : 0
      state.suspicion = suspicion
      guard state.verdict == nil else { return }
      state.verdict = verdict(on: thread, after: suspicion, processorTime: activity.processorTime)
      if state.verdict != nil { kill(-group, SIGKILL) }
    }
  }

  private func verdict(
    on thread: pid_t, after suspicion: Suspicion, processorTime: Int64
  ) -> ProgramFailure? {
    // The supervisor applies the same limit after each event; this ends growth within one.
    if ProcessFile("statm", of: thread).anonymousBytes > limits.memory << 20 {
      return .exceedsMemory
    }
    if processorTime - suspicion.processorTime > limits.spin { return .spins }
    guard suspicion.sleep > limits.spin else { return nil }
    return .blocks(call: String(ProcessFile("syscall", of: thread).text.prefix { $0.isNumber }))
  }
}

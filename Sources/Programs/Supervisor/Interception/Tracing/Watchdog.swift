#if os(Linux)
import OrreryLinux
import OrreryPlatform
import Synchronization

/// Kills a program whose running thread computes or blocks for more real time than `spin_limit`, or exceeds the memory
/// limit.
///
/// The supervisor waits for that thread without a timeout, so one background thread checks all programs.
final class Watchdog: Sendable {
  /// The processor time and sleep that the watchdog has measured for a thread that stays in one time slice across
  /// checks.
  private struct Suspicion {
    let turn: Int
    let processorTime: RawDuration
    var sleep: RawDuration = 0
  }

  /// How many instructions the supervisor has single-stepped, and the nanoseconds of processor time that this took,
  /// which do not count against the program's time limits.
  private struct Stepping {
    var isUnderWay: Bool = false
    var steps: Int64 = 0
    var time: RawDuration = 0
  }

  /// How many more of the watchdog's periodic checks a program survives after computing for too long, so that it can
  /// print a traceback.
  private static let lastLooks: Int = 20

  /// A period in which the program has only computed, without waiting, writing output or reading the clock.
  ///
  /// It holds each process's processor time at the watchdog's first and latest check in that period.
  private struct Stretch {
    let number: Int
    var times: [pid_t: (first: RawDuration, latest: RawDuration)] = [:]
  }

  /// How long a program may compute without waiting, writing output or reading the clock, as a multiple of the limit on
  /// computing between two system calls (`spin_limit`).
  ///
  /// An endless loop with a garbage collector does make calls, so that limit alone would never end it.
  private static let spinsPerStretch: Int64 = 3
  /// The nanoseconds of real time between two checks of the programs' time and memory limits.
  ///
  /// These checks read `/proc`, and so are rarer than the checks for whether to preempt a thread.
  private static let interval: RawDuration = 12 * Interrupter.interval
  private static let all: Mutex<[Watchdog]> = Mutex([])
  private static let thread: pthread_t = startThread()

  private static func startThread() -> pthread_t {
    var (thread, every, before) = (pthread_t(), sigset_t(), sigset_t())
    // Signals to the process are for the threads that work.
    sigfillset(&every)
    pthread_sigmask(SIG_SETMASK, &every, &before)
    defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
    precondition(pthread_create(&thread, nil, { _ in Watchdog.patrol() }, nil) == 0)
    return thread
  }

  /// The nanoseconds of processor time that a thread gets beyond its limit on uninterrupted computing (`spin_limit`),
  /// in which it can still be preempted instead of killed.
  private static let grace: RawDuration = 200_000_000

  let interrupter: Interrupter
  let limits: ProgramLimits
  private let leader: Atomic<pid_t>
  private var group: pid_t { leader.load(ordering: .relaxed) }
  /// The number of the current time slice in the upper 32 bits, and the running thread's ID, or zero, in the lower.
  private let turn: Atomic<Int> = Atomic(0)
  /// The process of the running thread.
  private let process: Atomic<pid_t> = Atomic(0)
  let node: String
  private let isHeld: Atomic<Bool> = Atomic(false)
  private let signsOfLife: Atomic<Int> = Atomic(0)
  /// How often the program has been idle so far; if that is unchanged since the watchdog's last sample, it has been
  /// busy throughout.
  private let idlePauses: Atomic<Int> = Atomic(0)
  private let sampledPauses: Atomic<Int> = Atomic(-1)
  private let stepping: Mutex<Stepping> = Mutex(Stepping())
  /// The words for the test that the program's runner is at, for reports of a busy thread.
  private let test: Mutex<String?> = Mutex(nil)
  private let blamed: Mutex<String?> = Mutex(nil)
  private let stretch: Mutex<Stretch> = Mutex(Stretch(number: 0))
  private let state: Mutex<(suspicion: Suspicion?, verdict: ProgramFailure?)> = Mutex((nil, nil))
  private let looksSinceVerdict: Atomic<Int> = Atomic(0)

  init(group: pid_t, node: String, limits: ProgramLimits) {
    self.node = node
    leader = Atomic(group)
    (self.limits, interrupter) = (limits, Interrupter(limit: limits.spin))
    _ = Self.thread
    Self.all.withLock { $0.append(self) }
  }

  /// Starts the watchdog's background thread again in a forked child of Orrery's process, since `fork` does not copy
  /// that thread.
  static func restartAfterFork() { _ = startThread() }

  /// Watches another process group from now on, after the program was restored from a snapshot.
  func move(toGroup group: pid_t) { leader.store(group, ordering: .relaxed) }

  /// The limit violation for which the watchdog has killed the program; nil if there is none.
  var verdict: ProgramFailure? { state.withLock { $0.verdict } }

  /// The names of the thread that was running when the program was killed, and of its process.
  var blamedThread: String? { blamed.withLock { $0 } }

  /// The mean nanoseconds of real time that single-stepping one instruction takes on this machine.
  ///
  /// It is twice the program's processor time for a step, since the supervisor's is about equal.
  var stepCost: RawDuration { stepping.withLock { 2 * $0.time / max(1, $0.steps) } }

  /// Runs `work`, which single-steps a thread, without counting its processor time against the program's limits.
  ///
  /// Under emulation single steps are very slow.
  func excusing(_ stepper: Stepper, work: () -> Void) {
    let process: pid_t = stepper.thread.process.identifier
    stepping.withLock { $0.isUnderWay = true }
    let start: RawDuration = Interrupter.time(of: process, isTotal: true)
    work()
    let time: RawDuration = max(0, Interrupter.time(of: process, isTotal: true) - start)
    let steps: Int64 = stepper.steps
    interrupter.excuse(time)
    stepping.withLock { $0 = Stepping(steps: $0.steps + steps, time: $0.time + time) }
  }

  /// Runs `work`, during which a debugger holds the program, without applying any limit or adding up processor time.
  func holding(_ work: () -> Void) {
    isHeld.store(true, ordering: .relaxed)
    work()
    turn.wrappingAdd(1 << 32, ordering: .relaxed)
    stretch.withLock { $0.times = [:] }
    // A spin must still be interrupted; the next time is four times as late, and so before the limit.
    if interrupter.usedTime > limits.spin / 8 { interrupter.noteProgress() }
    isHeld.store(false, ordering: .relaxed)
  }

  /// Notes that a thread of a process begins a time slice, from whose start its computing is measured.
  func beginTurn(of thread: pid_t, in process: pid_t) {
    self.process.store(process, ordering: .relaxed)
    turn.store((turn.load(ordering: .relaxed) >> 32 &+ 1) << 32 | Int(thread), ordering: .relaxed)
  }

  /// Copies two counters to where the watchdog's thread can read them: how often the program has been idle, and how
  /// often it has shown progress by waiting, writing output or reading the clock.
  func follow(_ clock: VirtualClock) {
    signsOfLife.store(clock.signsOfLife, ordering: .relaxed)
    idlePauses.store(clock.pauses.idle, ordering: .relaxed)
  }

  func note(test label: String?) { test.withLock { $0 = label } }

  /// Notes that no thread of the program runs, so that no limit applies until one is resumed.
  func pause() { beginTurn(of: 0, in: 0) }

  /// Stops watching; call before the process group can cease to exist.
  func dismiss() {
    Self.all.withLock { $0.removeAll { $0 === self } }
  }

  private static func patrol() -> Never {
    while true {
      for _ in 0..<interval / Interrupter.interval {
        usleep(UInt32(Interrupter.interval / 1_000))
        Brancher.betweenForks {
          all.withLock { for watchdog in $0 { watchdog.interrupter.look() } }
        }
      }
      Brancher.betweenForks {
        all.withLock { watchdogs in
          for watchdog in watchdogs { watchdog.look() }
          let isAlone: Bool = watchdogs.allSatisfy { $0.node == watchdogs[0].node }
          BusyThread.add(sample: watchdogs.compactMap { $0.sample(isAlone: isAlone) }.first)
        }
      }
    }
  }

  /// A node is named only beside others.
  private func sample(isAlone: Bool) -> BusyThread? {
    let pauses: Int = idlePauses.load(ordering: .relaxed)
    let isRestless: Bool = sampledPauses.exchange(pauses, ordering: .relaxed) == pauses
    let thread: pid_t = pid_t(truncatingIfNeeded: turn.load(ordering: .relaxed))
    guard thread != 0 else { return nil }
    let place: String = describe(thread) + (isAlone ? "" : " on \(node)")
    return BusyThread(
      description: test.withLock { $0 }.map { "\($0) (\(place))" } ?? place, isRestless: isRestless)
  }

  private func describe(_ thread: pid_t) -> String {
    let process: pid_t = self.process.load(ordering: .relaxed)
    let names: [Substring] = [thread, process].map { ProcessFile("comm", of: $0).text.dropLast() }
    return (thread == process ? "the main thread" : "thread \"\(names[0])\"") + " of \(names[1])"
  }

  private func look() {
    let turn = turn.load(ordering: .relaxed)
    let thread = pid_t(truncatingIfNeeded: turn)
    guard thread != 0, !isHeld.load(ordering: .relaxed) else { return }
    guard verdict == nil else {
      let looks: Int = looksSinceVerdict.add(1, ordering: .relaxed).newValue
      if looks > Self.lastLooks { kill(-group, SIGKILL) }
      return
    }
    var activity = ProcessFile("stat", of: thread).activity
    let steps: Stepping = stepping.withLock { $0 }
    guard !steps.isUnderWay else { return }
    activity.processorTime -= steps.time
    state.withLock { state in
      var suspicion =
        state.suspicion.flatMap { $0.turn == turn ? $0 : nil }
        ?? Suspicion(turn: turn, processorTime: activity.processorTime)
      suspicion.sleep = activity.isAsleep ? suspicion.sleep + Self.interval : 0
      state.suspicion = suspicion
      state.verdict = verdict(on: thread, after: suspicion, processorTime: activity.processorTime)
      if state.verdict != nil { blamed.withLock { $0 = describe(thread) } }
      if state.verdict == .spins {
        // The supervisor sees this stop, and looks where the thread is.
        RealCall.tkill(Int(thread), Int(SIGSTOP))
      } else if state.verdict != nil {
        kill(-group, SIGKILL)
      }
    }
  }

  private func timeInStretch() -> RawDuration {
    let latest: pid_t = self.process.load(ordering: .relaxed)
    let number: Int = signsOfLife.load(ordering: .relaxed)
    let excused: RawDuration = stepping.withLock { $0.time }
    return stretch.withLock { stretch in
      if stretch.number != number { stretch = Stretch(number: number) }
      for process in [group, latest] where process != 0 {
        let time =
          ProcessFile("stat", of: process, isOfProcess: true).activity.processorTime - excused
        stretch.times[process] = (stretch.times[process]?.first ?? time, time)
      }
      return stretch.times.values.map { $0.latest - $0.first }.max() ?? 0
    }
  }

  private func verdict(
    on thread: pid_t, after suspicion: Suspicion, processorTime: RawDuration
  ) -> ProgramFailure? {
    // The supervisor applies the same limit after each event; this ends growth within one.
    if MemoryAccount.isExceeded(limits, by: thread) { return .exceedsMemory }
    if processorTime - suspicion.processorTime > limits.spin + Self.grace { return .spins }
    if timeInStretch() > limits.spin * Self.spinsPerStretch { return .spins }
    guard suspicion.sleep > limits.spin else { return nil }
    let number: Int? = Int(ProcessFile("syscall", of: thread).text.prefix { $0.isNumber })
    return .blocks(call: number.map { CallTable.row(of: $0).name } ?? "")
  }
}
#endif

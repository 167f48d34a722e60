#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The state of a timerfd or POSIX timer: its clock, its next expiry and its period.
///
/// As in Linux, an expired timer wakes nobody again until the program has consumed the expiry; the periods that have
/// passed meanwhile are counted then.
struct IntervalTimer {
  let clock: VirtualClock.Kind
  /// When the timer expires next, or first expired without that being counted yet; nil if it is disarmed.
  var deadline: ProgramInstant?
  var interval: Nanoseconds = .zero

  /// Returns how often the timer has expired up to an instant, and moves its deadline past those expiries.
  mutating func takeExpiries(until now: ProgramInstant) -> Int64 {
    assert(interval >= .zero, "the handlers clamp the times that a program passes")
    guard let first = deadline, first <= now else { return 0 }
    let count: Int64 = interval == .zero ? 1 : (now - first).count / interval.count + 1
    deadline = interval == .zero ? nil : first + interval * count
    assert(deadline ?? .never > now, "every expiry so far has been counted")
    return count
  }

  func setting(at now: ProgramInstant) -> TimerSetting<TimeSpec> {
    var ahead: IntervalTimer = self
    _ = ahead.takeExpiries(until: now)
    return TimerSetting(interval: interval.count, value: ((ahead.deadline ?? now) - now).count)
  }
}

/// The alarm, the timers on processor time, and the POSIX timers of a process.
struct ProcessTimers {
  /// A POSIX timer, as `timer_create` makes it.
  struct SignalTimer {
    var timer: IntervalTimer
    /// The signal that the timer sends; nil for `SIGEV_NONE`.
    let signal: SignalInfo?
    let thread: pid_t?
    /// Whether the timer's signal has been sent and is still pending.
    fileprivate(set) var isQueued: Bool = false
    fileprivate(set) var overrun: Int32 = 0

    /// When the timer sends its next signal; `never` if it is disarmed, silent, or its last signal is still pending.
    fileprivate var deadline: ProgramInstant {
      isQueued || signal == nil ? .never : timer.deadline ?? .never
    }
  }

  /// When `alarm` or `setitimer` sends SIGALRM next, and the interval after that.
  private(set) var alarm: (deadline: ProgramInstant, interval: Nanoseconds)?
  /// The timers `ITIMER_VIRTUAL` and `ITIMER_PROF`, keyed by the signals that they send.
  ///
  /// Their deadlines are in the processor time that this process has used while it had such timers.
  private var processorTimers: SortedMap<Int32, IntervalTimer> = SortedMap()
  /// The processor time that this process has used while it had processor timers, and the node's total at the last
  /// update.
  private var spent: (own: RawDuration, node: RawDuration) = (0, 0)
  /// The ID that the next timer of `timer_create` gets.
  private(set) var count: Int32 = 0
  private var timers: SortedMap<Int32, SignalTimer> = SortedMap()

  /// When the alarm or a POSIX timer sends the next signal; `never` if none is armed.
  var deadline: ProgramInstant {
    guard !timers.isEmpty else { return alarm?.deadline ?? .never }
    return timers.values.reduce(alarm?.deadline ?? .never) { min($0, $1.deadline) }
  }

  var countsProcessorTime: Bool { !processorTimers.isEmpty }

  subscript(identifier: Int32) -> SignalTimer? {
    get { timers[identifier] }
    set { timers[identifier] = newValue }
  }

  mutating func add(_ timer: SignalTimer) {
    assert(timers[count] == nil, "the IDs of timers are never used again")
    timers[count] = timer
    count += 1
  }

  /// Deletes the POSIX timers, as exec does; the alarm survives it.
  mutating func forgetImage() { timers.removeAll() }

  /// Sets the alarm to ring after `span` and then at each `interval`; a span of zero cancels it.
  mutating func setAlarm(after span: Nanoseconds, interval: Nanoseconds, by clock: VirtualClock) {
    assert(span >= .zero && interval >= .zero, "the handlers clamp the times that a program passes")
    alarm = span == .zero ? nil : clock.deadline(after: span).map { ($0, interval) }
  }

  /// Returns whether the alarm is due, and if so sets it for its next period or cancels it.
  mutating func takeAlarm(by clock: VirtualClock) -> Bool {
    guard let (deadline, interval) = alarm, deadline <= clock.now else { return false }
    // Periods count from the deadline, so that the cost of calls causes no drift.
    let late: RawDuration = interval == .zero ? 0 : (clock.now - deadline).count % interval.count
    setAlarm(after: interval - Nanoseconds(late), interval: interval, by: clock)
    return true
  }

  /// The time left and the interval of the processor timer that sends `signal`, for `getitimer`.
  func processorTimer(sending signal: Int32) -> TimerSetting<TimeValue> {
    let timer: IntervalTimer? = processorTimers[signal]
    let left: RawDuration = timer?.deadline.map { max(TimeValue.unit, $0.raw - spent.own) } ?? 0
    return TimerSetting(interval: timer?.interval.count ?? 0, value: left)
  }

  /// Sets the processor timer (`ITIMER_VIRTUAL` or `ITIMER_PROF`) that sends `signal`; a span of zero cancels it.
  mutating func setProcessorTimer(
    sending signal: Int32, after span: Nanoseconds, interval: Nanoseconds, by clock: VirtualClock
  ) {
    spent.node = clock.reading(of: .processor)
    let timer = IntervalTimer(
      clock: .processor, deadline: ProgramInstant(spent.own) + min(span, .endless),
      interval: min(interval, .endless))
    processorTimers[signal] = span == .zero ? nil : timer
  }

  /// Advances the processor timers, and returns the signals of those that expire.
  ///
  /// The node's processor time since the last update counts for this process only if `isRunning` is set.
  mutating func takeProcessorSignals(by clock: VirtualClock, isRunning: Bool) -> [Int32] {
    let node: RawDuration = clock.reading(of: .processor)
    assert(node >= spent.node, "processor time never runs backwards")
    spent = (spent.own + (isRunning ? node - spent.node : 0), node)
    var due: [Int32] = []
    for (signal, setting) in processorTimers {
      var timer: IntervalTimer = setting
      guard timer.takeExpiries(until: ProgramInstant(spent.own)) > 0 else { continue }
      processorTimers[signal] = timer.deadline == nil ? nil : timer
      due.append(signal)
    }
    return due
  }

  /// Returns the signals of the POSIX timers that are due, each with its target thread, and marks them as pending.
  mutating func takeSignals(until now: ProgramInstant) -> [(signal: SignalInfo, thread: pid_t?)] {
    var due: [(signal: SignalInfo, thread: pid_t?)] = []
    guard !timers.isEmpty else { return due }
    for (identifier, entry) in timers where entry.deadline <= now {
      timers[identifier]?.isQueued = true
      if let signal = entry.signal { due.append((signal, entry.thread)) }
    }
    return due
  }

  /// Notes that a timer's signal has been delivered, and returns its overrun: how many more expiries it stands for.
  mutating func takeOverrun(of identifier: Int32, at now: ProgramInstant) -> Int32 {
    guard var entry = timers[identifier] else { return 0 }
    entry.overrun = Int32(clamping: max(0, entry.timer.takeExpiries(until: now) - 1))
    entry.isQueued = false
    timers[identifier] = entry
    return entry.overrun
  }

  /// Notes the delivery of a signal of which only the number is known, for every timer that has such a signal pending.
  mutating func takeOverruns(ofSignal signal: Int32, at now: ProgramInstant) {
    for (identifier, entry) in timers where entry.isQueued && entry.signal?.signal == signal {
      _ = takeOverrun(of: identifier, at: now)
    }
  }
}
#endif

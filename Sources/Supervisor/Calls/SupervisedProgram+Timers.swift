#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The setting of a timerfd or POSIX timer.
///
/// As in the kernel, one that has expired wakes nobody again until that was noticed, and then counts the rest.
struct IntervalTimer {
  let clock: VirtualClock.Kind
  /// The first expiry that has not been counted.
  var deadline: Int64?
  var interval: Int64 = 0

  /// Counts the expiries up to an instant.
  mutating func takeExpiries(until now: Int64) -> Int64 {
    guard let first = deadline, first <= now else { return 0 }
    let count: Int64 = interval == 0 ? 1 : (now - first) / interval + 1
    deadline = interval == 0 ? nil : first + count * interval
    return count
  }

  /// An `itimerspec`.
  func fields(at now: Int64) -> [Int64] {
    var ahead: IntervalTimer = self
    _ = ahead.takeExpiries(until: now)
    return [interval, (ahead.deadline ?? now) - now].flatMap { SupervisedProgram.fields(of: $0) }
  }
}

/// A timer of `timer_create`.
struct SignalTimer {
  var timer: IntervalTimer
  /// What it sends; nil for `SIGEV_NONE`.
  let signal: SignalInfo?
  let thread: pid_t?
  /// Whether its signal is pending.
  var isQueued: Bool = false
  var overrun: Int32 = 0
}

/// timerfd and POSIX timers; those on a clock of processor time never fire.
extension SupervisedProgram {
  func timerFile(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    let arguments: Registers = thread.registers
    guard call != .timerfdCreate else {
      guard [0, 1, 7, 8, 9].contains(arguments.integer(0)) else { return .failure(EINVAL) }
      let kind = VirtualClock.Kind(identifier: arguments.integer(0))
      return createFile(flags: arguments[1], for: thread) { TimerFile($0, clock: kind) }
    }
    guard let file = thread.process.files.simulated[arguments.integer(0)] as? TimerFile else {
      return .execute
    }
    guard call == .timerfdSet else {
      return answer(0, writing: file.timer.fields(at: clock.now), at: arguments[1], in: thread)
    }
    file.placeholder.lower()
    return set(&file.timer, by: thread)
  }

  func read(_ file: TimerFile, by call: SystemCall, for thread: TracedThread) -> Treatment {
    guard let buffer = vectors(of: call, in: thread)?.first, buffer.length >= 8 else {
      return .failure(EINVAL)
    }
    let count: Int64 = file.timer.takeExpiries(until: clock.now)
    guard count > 0 else { return awaitInput(of: file, in: thread) }
    file.placeholder.lower()
    clock.emptyPolls = 0
    return answer(8, writing: [count], at: buffer.address, in: thread)
  }

  /// `timerfd_settime` and `timer_settime` have the same arguments.
  private func set(_ timer: inout IntervalTimer, by thread: TracedThread) -> Treatment {
    let (arguments, old) = (thread.registers, timer.fields(at: clock.now))
    guard let interval = span(at: arguments[2], in: thread),
      let value = span(at: arguments[2] + 16, in: thread), thread.call?.isMalformed == false
    else { return .failure(EINVAL) }
    let origin: Int64 = arguments[1] & 1 != 0 ? clock.reading(of: timer.clock) : 0
    let isArmed: Bool = value != 0 && timer.clock != .processor && value - origin < 1 << 60
    // A deadline in the past stays there: the periods since then count.
    timer.deadline = isArmed ? clock.now + value - origin : nil
    timer.interval = min(interval, 1 << 60)
    return answer(0, writing: old, at: arguments[3], in: thread)
  }

  func signalTimer(_ call: SystemCall, for thread: TracedThread) -> Treatment {
    guard call != .timerCreate else { return createTimer(for: thread) }
    let (number, process) = (thread.registers.integer(0), thread.process)
    guard var entry = process.timers[number] else { return .failure(EINVAL) }
    switch call {
    case .timerSet:
      defer { process.timers[number] = entry }
      return set(&entry.timer, by: thread)
    case .timerGet:
      let fields: [Int64] = entry.timer.fields(at: clock.now)
      return answer(0, writing: fields, at: thread.registers[1], in: thread)
    case .timerOverrun: return .answer(Int(entry.overrun))
    default:
      process.timers[number] = nil
      return .answer(0)
    }
  }

  private func createTimer(for thread: TracedThread) -> Treatment {
    let (arguments, process) = (thread.registers, thread.process)
    let (number, silent, toThread) = (process.timerCount, Int32(1), Int32(4))
    // A `sigevent` begins with a value of two words, the signal, the kind of notification and a thread.
    let standard: [Int32] = [number, 0, SIGALRM, 0, 0]
    guard
      let event = arguments[1] == 0 ? standard : thread.read(5, of: Int32.self, at: arguments[1])
    else { return .failure(EFAULT) }
    let target: TracedThread? = event[3] == toThread ? self.thread(named: event[4]) : nil
    guard event[3] == silent || (1...64).contains(event[2]),
      event[3] != toThread || target?.process === process
    else { return .failure(EINVAL) }
    let signal = SignalInfo(event[2], ofTimer: number, value: (event[0], event[1]))
    process.timerCount += 1
    process.timers[number] = SignalTimer(
      timer: IntervalTimer(clock: .init(identifier: arguments.integer(0))),
      signal: event[3] == silent ? nil : signal, thread: target?.identifier)
    return answer(0, writing: [number], at: arguments[2], in: thread)
  }

  /// Lets the timers of a process expire that are due; returns the next deadline, or `Int64.max`.
  func ringTimers(of process: TracedProcess) -> Int64 {
    var earliest: Int64 = .max
    guard process.files.hasReadableFiles || !process.timers.isEmpty else { return earliest }
    for case let file as TimerFile in process.files.simulated.values
    where !file.placeholder.isReadable {
      guard let deadline = file.timer.deadline, deadline <= clock.now else {
        earliest = min(earliest, file.timer.deadline ?? .max)
        continue
      }
      file.placeholder.raise()
      hasChanged = true
    }
    for (number, entry) in process.timers where !entry.isQueued {
      guard let deadline = entry.timer.deadline, let signal = entry.signal else { continue }
      guard deadline <= clock.now else {
        earliest = min(earliest, deadline)
        continue
      }
      process.timers[number]?.isQueued = true
      let target: TracedThread? = entry.thread.flatMap(thread(named:))
      if entry.thread == nil || target != nil { queue(signal, to: process, thread: target) }
    }
    return earliest
  }

  /// Notes that the signal of a timer has been taken; returns how many more expiries it stands for.
  func takeOverrun(ofTimer number: Int32, in process: TracedProcess) -> Int32 {
    guard var entry = process.timers[number] else { return 0 }
    entry.overrun = Int32(clamping: max(0, entry.timer.takeExpiries(until: clock.now) - 1))
    entry.isQueued = false
    process.timers[number] = entry
    return entry.overrun
  }
}
#endif

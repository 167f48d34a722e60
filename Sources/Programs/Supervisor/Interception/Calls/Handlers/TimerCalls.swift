#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Handles alarms, interval timers, timerfd and POSIX timers; POSIX timers on a CPU-time clock never fire.
struct TimerCalls: CallHandler {
  /// The arguments that `timerfd_settime` and `timer_settime` share.
  struct Change {
    let flags: Int
    let new: Pointer<TimerSetting<TimeSpec>>
    let old: Pointer<TimerSetting<TimeSpec>>
  }

  /// The signals of `ITIMER_REAL`, `ITIMER_VIRTUAL` and `ITIMER_PROF`.
  private static let intervalSignals: [Int32] = [SIGALRM, SIGVTALRM, SIGPROF]

  let call: CallContext

  /// The time until the process's alarm rings, which is at least a microsecond while it is set, and zero otherwise.
  private var untilAlarm: RawDuration {
    process.timers.alarm.map { max(TimeValue.unit, ($0.deadline - clock.now).count) } ?? 0
  }

  func setAlarm(seconds: Int32) -> Treatment {
    let (left, second) = (untilAlarm, TimeSpec.second)
    process.timers.setAlarm(after: .seconds(Int64(max(0, seconds))), interval: .zero, by: clock)
    return .answer(left == 0 ? 0 : Int(max(1, (left + second / 2) / second)))
  }

  /// Handles `getitimer`.
  func describeInterval(_ kind: Int32, into setting: Pointer<TimerSetting<TimeValue>>) -> Treatment
  {
    guard Self.intervalSignals.indices.contains(Int(kind)) else { return .failure(EINVAL) }
    let current: TimerSetting<TimeValue> =
      kind == Linux.realTimer
      ? TimerSetting(interval: process.timers.alarm?.interval.count ?? 0, value: untilAlarm)
      : process.timers.processorTimer(sending: Self.intervalSignals[Int(kind)])
    return answer(0, writing: current, to: setting)
  }

  /// Handles `setitimer`, for which a null setting cancels the timer.
  func setInterval(
    _ kind: Int32, to given: Pointer<TimerSetting<TimeValue>>, old: Pointer<TimerSetting<TimeValue>>
  ) -> Treatment {
    guard let new = given.isNull ? TimerSetting(interval: 0, value: 0) : thread.read(given) else {
      return .failure(EFAULT)
    }
    guard Self.intervalSignals.indices.contains(Int(kind)),
      [new.interval, new.value].allSatisfy({ $0.seconds >= 0 && 0..<1_000_000 ~= $0.fraction })
    else { return .failure(EINVAL) }
    let treatment: Treatment = describeInterval(kind, into: old)
    let (span, interval) = (
      Nanoseconds(new.value.nanoseconds), Nanoseconds(new.interval.nanoseconds)
    )
    if kind == Linux.realTimer {
      process.timers.setAlarm(after: span, interval: interval, by: clock)
    } else {
      process.timers.setProcessorTimer(
        sending: Self.intervalSignals[Int(kind)], after: span, interval: interval, by: clock)
    }
    return treatment
  }

  func createFile(on identifier: Int32, flags: Int) -> Treatment {
    let clocks: [Int32] = [
      CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_REALTIME_ALARM, CLOCK_BOOTTIME_ALARM,
    ]
    guard clocks.contains(identifier) else { return .failure(EINVAL) }
    return DescriptorCalls(call).create(flags: flags) {
      TimerFile($0, clock: VirtualClock.Kind(identifier: identifier))
    }
  }

  func setFile(_ number: Int32, by change: Change) -> Treatment {
    guard let file = simulated(TimerFile.self, number) else { return .execute }
    file.placeholder.lower()
    return set(&file.timer, by: change)
  }

  func describeFile(_ number: Int32, into setting: Pointer<TimerSetting<TimeSpec>>) -> Treatment {
    guard let file = simulated(TimerFile.self, number) else { return .execute }
    return answer(0, writing: file.timer.setting(at: clock.now), to: setting)
  }

  func read(_ file: TimerFile, into transfer: Transfer) -> Treatment {
    let size: Int = MemoryLayout<Int64>.size
    guard let buffer = transfer.buffers(in: thread)?.first, buffer.length >= size else {
      return .failure(EINVAL)
    }
    let count: Int64 = file.timer.takeExpiries(until: clock.now)
    guard count > 0 else { return awaitInput(of: file) }
    file.placeholder.lower()
    clock.noteProgress()
    return answer(size, writing: count, to: buffer.base.cast())
  }

  func createTimer(
    on identifier: Int32, sending given: Pointer<SignalEvent>, into result: Pointer<Int32>
  ) -> Treatment {
    let number: Int32 = process.timers.count
    let standard = SignalEvent(value: Int64(number), signal: SIGALRM)
    guard let event = given.isNull ? standard : thread.read(given) else { return .failure(EFAULT) }
    let isSilent: Bool = event.notification == SignalEvent.silent
    let isToThread: Bool = event.notification == SignalEvent.toThread
    let target: TracedThread? = isToThread ? kernel.table.thread(named: event.thread) : nil
    guard isSilent || (1...Linux.lastSignal).contains(event.signal),
      !isToThread || target?.process === process
    else { return .failure(EINVAL) }
    let signal = SignalInfo(
      signal: event.signal, code: SignalInfo.ofTimer, sender: number, value: event.value)
    process.timers.add(
      ProcessTimers.SignalTimer(
        timer: IntervalTimer(clock: .init(identifier: identifier)), signal: isSilent ? nil : signal,
        thread: target?.virtualIdentifier))
    return answer(0, writing: number, to: result)
  }

  func setTimer(_ number: Int32, by change: Change) -> Treatment {
    guard var entry = process.timers[number] else { return .failure(EINVAL) }
    defer { process.timers[number] = entry }
    return set(&entry.timer, by: change)
  }

  func describeTimer(_ number: Int32, into setting: Pointer<TimerSetting<TimeSpec>>) -> Treatment {
    guard let entry = process.timers[number] else { return .failure(EINVAL) }
    return answer(0, writing: entry.timer.setting(at: clock.now), to: setting)
  }

  func countOverrun(of number: Int32) -> Treatment {
    process.timers[number].map { .answer(Int($0.overrun)) } ?? .failure(EINVAL)
  }

  func deleteTimer(_ number: Int32) -> Treatment {
    process.timers[number].take() == nil ? .failure(EINVAL) : .answer(0)
  }

  private func set(_ timer: inout IntervalTimer, by change: Change) -> Treatment {
    let before: TimerSetting<TimeSpec> = timer.setting(at: clock.now)
    guard let interval = span(at: change.new.field(\.interval)),
      let value = span(at: change.new.field(\.value)), thread.call?.isMalformed == false
    else { return .failure(EINVAL) }
    let origin: RawInstant =
      change.flags & Linux.absoluteTime != 0 ? clock.reading(of: timer.clock) : 0
    let delay: Nanoseconds = value - Nanoseconds(origin)
    let isArmed: Bool = value != .zero && timer.clock != .processor && delay < .endless
    // A deadline in the past stays there: the periods since then count.
    timer.deadline = isArmed ? clock.now + delay : nil
    timer.interval = min(interval, .endless)
    return answer(0, writing: before, to: change.old)
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform
import Synchronization

/// Stops the running thread of a program with SIGSTOP when it has computed for a while, and at growing intervals from
/// then on.
///
/// The signal must not reach a trapped call, which it would end or restart. So the watchdog's thread sends it only
/// between `begin` and `end`, and `end` tells the tracer whether one is on its way.
final class Interrupter: Sendable {
  private enum Phase: Int, AtomicRepresentable {
    case stopped, running, signalling, signalled
  }

  /// The processor times of one uninterrupted computation: when it was first seen, and after how much it is interrupted
  /// next.
  private struct Watch {
    var stretch: Int = -1
    var start: RawDuration?
    var userTime: RawDuration = 0
    var due: RawDuration = 0
    var used: RawDuration = 0
  }

  /// The real nanoseconds between two checks, by the watchdog thread, of whether the running thread is due to be
  /// interrupted.
  ///
  /// A shorter interval finds spin loops sooner, and wakes the watchdog more often.
  static let interval: RawDuration = 4_000_000

  /// Each interruption comes after this many times the processor time of the last, so long computations see few.
  private static let backoff: Int64 = 4
  /// The least processor time before a suspected spin loop is interrupted again, in multiples of the watchdog's polling
  /// interval of 4 ms.
  private static let leastIntervalsBetween: Int64 = 8

  private let limit: RawDuration
  private let phase: Atomic<Phase> = Atomic(.stopped)
  /// A counter that identifies the current computation; it grows at each stop of a thread that was no interruption.
  private let stretch: Atomic<Int> = Atomic(0)
  /// The IDs of the running thread, in the lower 32 bits, and of its process, in the upper.
  private let target: Atomic<Int> = Atomic(0)
  private let watch: Mutex<Watch> = Mutex(Watch())

  /// Creates an interrupter that stops a computing thread at growing intervals, for the last time after `limit`
  /// nanoseconds of processor time.
  init(limit: RawDuration) {
    self.limit = limit
  }

  /// The processor time that the interrupted thread had used since it last stopped by itself, as at a system call.
  var usedTime: RawDuration {
    watch.withLock { $0.stretch == stretch.load(ordering: .relaxed) ? $0.used : 0 }
  }

  /// Notes that a thread has been resumed.
  func begin(_ thread: TracedThread) {
    assert(phase.load(ordering: .relaxed) == .stopped, "one thread of a program runs at a time")
    target.store(Int(thread.process.identifier) << 32 | Int(thread.identifier), ordering: .relaxed)
    phase.store(.running, ordering: .releasing)
  }

  /// Notes that the program's running thread has stopped, and returns whether it was sent SIGSTOP since it was resumed.
  func end() -> Bool {
    while true {
      let seen: Phase = phase.load(ordering: .acquiring)
      assert(seen != .stopped, "every end follows a begin")
      if seen == .signalling {
        sched_yield()
      } else if phase.compareExchange(expected: seen, desired: .stopped, ordering: .relaxed)
        .exchanged
      {
        return seen == .signalled
      }
    }
  }

  /// Notes that the thread has stopped by itself, so that its processor time counts from zero again.
  func noteProgress() { stretch.wrappingAdd(1, ordering: .relaxed) }

  /// Brings the next interruption forward, but not so far that several in a row would land in one long scan of memory
  /// and make it look like a spin loop.
  func interruptAgainSoon() {
    watch.withLock {
      $0.due = min($0.used + max($0.used / 2, Self.leastIntervalsBetween * Self.interval), limit)
    }
  }

  /// Excludes `time` nanoseconds of the running thread's processor time from the total that triggers its next
  /// interruption.
  func excuse(_ time: RawDuration) { watch.withLock { $0.start? += time } }

  /// Sends SIGSTOP to the running thread if it has computed long enough to be interrupted; the watchdog thread calls
  /// this periodically.
  func look() {
    guard phase.load(ordering: .acquiring) == .running else { return }
    let (stretch, target) = (stretch.load(ordering: .relaxed), target.load(ordering: .relaxed))
    let isDue: Bool = watch.withLock { watch in
      guard watch.stretch == stretch else {
        watch = Watch(stretch: stretch, due: Self.interval / 2)
        return false
      }
      return self.isDue(&watch, process: pid_t(target >> 32))
    }
    guard isDue,
      phase.compareExchange(expected: .running, desired: .signalling, ordering: .acquiring)
        .exchanged
    else { return }
    let latest: Int = self.target.load(ordering: .relaxed)
    let isSame: Bool = self.stretch.load(ordering: .relaxed) == stretch
    if isSame { RealCall.tgkill(latest >> 32, latest & 0xffff_ffff, Int(SIGSTOP)) }
    phase.store(isSame ? .signalled : .running, ordering: .releasing)
  }

  /// Whether the running thread has computed long enough to be interrupted now; if so, it schedules the next
  /// interruption in `watch`.
  ///
  /// A thread that is only at work in the kernel is left alone, since a signal could cut its system call short.
  private func isDue(_ watch: inout Watch, process: pid_t) -> Bool {
    let (total, user) = (
      Self.time(of: process, isTotal: true), Self.time(of: process, isTotal: false)
    )
    defer { (watch.start, watch.userTime) = (watch.start ?? total, user) }
    guard let start = watch.start, total - start >= watch.due, user > watch.userTime else {
      return false
    }
    watch.used = total - start
    watch.due = watch.used < limit ? min(Self.backoff * watch.used, limit) : .max
    return true
  }

  /// The real processor time of a process: in user mode, or with `isTotal` in the kernel too.
  ///
  /// Only one thread of a process runs at a time, so a difference of two readings is that thread's.
  static func time(of process: pid_t, isTotal: Bool) -> RawDuration {
    var time = timespec()
    clock_gettime(~process << 3 | (isTotal ? 2 : 1), &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }
}
#endif

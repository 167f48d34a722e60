import OrreryPlatform
import Synchronization

/// Handles Ctrl-C and SIGTERM: the first signal requests an orderly shutdown, and a second one exits at once.
package enum Interrupt {
  /// The first signal that arrived, or zero.
  private static let firstSignal = Atomic<Int32>(0)
  private static let hasHandlers = Atomic<Bool>(false)
  private static let ownsScreenLine = Atomic<Bool>(false)
  /// When the first signal arrived, in milliseconds of the monotonic clock.
  private static let firstTime = Atomic<Int>(0)
  /// The time after the first signal in which another counts as the same request, since `timeout` and some shells send
  /// two.
  private static let echoMilliseconds = 250

  /// Whether the signal handlers are installed, and the running command has to poll `isRequested` to learn of a signal.
  package static var isInstalled: Bool { hasHandlers.load(ordering: .relaxed) }

  /// Whether a signal has asked the process to stop.
  package static var isRequested: Bool { firstSignal.load(ordering: .relaxed) != 0 }

  /// The exit code to use after the orderly shutdown, which depends on the signal; nil if none has arrived.
  package static var exitCode: ExitCode? {
    switch firstSignal.load(ordering: .relaxed) {
    case 0: nil
    case SIGTERM: .terminated
    default: .interrupted
    }
  }

  /// Installs the handlers for SIGINT and SIGTERM; call once, before any work, on the thread that will wait for that
  /// work.
  ///
  /// If `isPolled` is false, the caller itself ends the process, and no other code has to poll `isRequested`.
  package static func install(isPolled: Bool = true) {
    // Also initialises all of these, which a handler must not be the first to do.
    firstTime.store(-echoMilliseconds, ordering: .relaxed)
    ownsScreenLine.store(isatty(2) == 1 && !isRequested, ordering: .relaxed)
    hasHandlers.store(isPolled, ordering: .relaxed)
    for number in [SIGINT, SIGTERM] { Signals.handle(number) { Interrupt.handle($0) } }
  }

  /// The signal by which an interrupted parent asks its child to stop; the child prints no notice, since the parent has
  /// done so.
  package static let windUpSignal: Int32 = SIGUSR2

  /// Treats the parent's `windUpSignal` as an interrupt too, without printing a notice; call after `install`.
  package static func listenToParent() {
    Signals.handle(windUpSignal) { _ in Interrupt.firstSignal.store(SIGINT, ordering: .relaxed) }
  }

  /// Records the first signal and prints a notice, or exits at a later one.
  ///
  /// It runs inside a signal handler, so only atomics, the clock, `write` and `_exit` are safe.
  private static func handle(_ number: Int32) {
    let (isFirst, _) = firstSignal.compareExchange(
      expected: 0, desired: number, ordering: .relaxed)
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    let now = time.tv_sec * 1_000 + time.tv_nsec / 1_000_000
    guard isFirst else {
      if now - firstTime.load(ordering: .relaxed) < echoMilliseconds { return }
      _exit(128 + number)
    }
    firstTime.store(now, ordering: .relaxed)
    let savedError = errno
    let notice: StaticString =
      ownsScreenLine.load(ordering: .relaxed)
      ? "\nstopping; press again to quit now\n" : "stopping; press again to quit now\n"
    _ = write(2, notice.utf8Start, notice.utf8CodeUnitCount)
    errno = savedError
  }
}

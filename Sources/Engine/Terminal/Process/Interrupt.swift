import OrreryPlatform
import Synchronization

/// Lets Ctrl-C and SIGTERM end the work in good order: the first asks, the second insists.
package enum Interrupt {
  /// The first signal that arrived, or zero.
  private static let firstSignal = Atomic<Int32>(0)
  private static let hasHandlers = Atomic<Bool>(false)
  private static let ownsScreenLine = Atomic<Bool>(false)
  /// When the first signal arrived, in milliseconds of a clock that only goes forward.
  private static let firstTime = Atomic<Int>(0)
  /// `timeout` and some shells send a signal twice, which is still one request.
  private static let echoMilliseconds = 250

  /// Whether signals are requests that the command has to look for.
  package static var isInstalled: Bool { hasHandlers.load(ordering: .relaxed) }

  /// Whether somebody has asked the process to stop.
  package static var isRequested: Bool { firstSignal.load(ordering: .relaxed) != 0 }

  /// The code to end with once the work has been put in order; nil if no signal asked.
  package static var exitCode: ExitCode? {
    switch firstSignal.load(ordering: .relaxed) {
    case 0: nil
    case SIGTERM: .terminated
    default: .interrupted
    }
  }

  /// Starts listening; call once, before any work, on the thread that will wait.
  ///
  /// Unless it `isPolled`, the caller ends the process, and no other work has to look for a request.
  package static func install(isPolled: Bool = true) {
    // Also initialises all of these, which a handler must not be the first to do.
    firstTime.store(-echoMilliseconds, ordering: .relaxed)
    ownsScreenLine.store(isatty(2) == 1 && !isRequested, ordering: .relaxed)
    hasHandlers.store(isPolled, ordering: .relaxed)
    for number in [SIGINT, SIGTERM] { Signals.handle(number) { Interrupt.handle($0) } }
  }

  /// What a parent that was interrupted sends its child: the parent has told the user already.
  package static let windUpSignal: Int32 = SIGUSR2

  /// Also takes `windUpSignal` for an interrupt, without a word; call after `install`.
  package static func listenToParent() {
    Signals.handle(windUpSignal) { _ in Interrupt.firstSignal.store(SIGINT, ordering: .relaxed) }
  }

  /// Runs inside a signal handler: only atomics, the clock, `write` and `_exit` are safe.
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

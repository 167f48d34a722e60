#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Makes `rdtsc` trap in the supervisor's thread too, as it does in the traced programs, to keep context switches
/// cheap.
///
/// Otherwise each switch between them changes a control register, which under a hypervisor doubles the cost of a
/// trapped call. The supervisor must not read a clock meanwhile, so signals, whose handlers may, are blocked. The trap
/// stays off under `LD_PRELOAD`, since some allocators read clocks.
enum TimeStampTrap {
  private static let isSafe: Bool = Architecture.sharesCounterTrap && getenv("LD_PRELOAD") == nil
  /// The `prctl` option `PR_SET_TSC`, and its modes `PR_TSC_ENABLE` and `PR_TSC_SIGSEGV`, which allow and trap `rdtsc`.
  private static let (setMode, enabled, trapping): (Int, Int, Int) = (26, 1, 2)

  /// A treatment that replaces a thread's call by the `prctl` that lets `rdtsc` run natively again.
  static var removal: Treatment {
    .rewrite(call: .control, arguments: [0: setMode, 1: enabled])
  }

  /// Lets the calling thread execute `rdtsc` again, for when Orrery has to exit while that instruction traps in its own
  /// thread.
  static func lift() { RealCall.control(setMode, enabled) }

  static func sharing<Result>(_ work: () -> Result) -> Result {
    guard isSafe else { return work() }
    var (blocked, before) = (sigset_t(), sigset_t())
    sigfillset(&blocked)
    // Each stop raises SIGCHLD, which the kernel drops unless it is blocked.
    sigdelset(&blocked, SIGCHLD)
    pthread_sigmask(SIG_SETMASK, &blocked, &before)
    RealCall.control(setMode, trapping)
    defer {
      RealCall.control(setMode, enabled)
      pthread_sigmask(SIG_SETMASK, &before, nil)
    }
    return work()
  }
}
#endif

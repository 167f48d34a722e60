#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Lets `rdtsc` trap in the supervisor's thread too, as it does in the programs.
///
/// Otherwise each switch between them changes a control register, which under a hypervisor doubles the
/// cost of a trapped call. The work must not read a clock, so signals, whose handlers may, are blocked; and
/// nothing is done under `LD_PRELOAD`, since some allocators do.
enum TimeStampTrap {
  private static let isSafe: Bool = getenv("LD_PRELOAD") == nil

  static func sharing<Result>(_ work: () -> Result) -> Result {
    guard isSafe else { return work() }
    let (setMode, enabled, trapping) = (26, 1, 2)
    var (blocked, before) = (sigset_t(), sigset_t())
    sigfillset(&blocked)
    // Each stop raises SIGCHLD, which the kernel drops unless it is blocked.
    sigdelset(&blocked, SIGCHLD)
    pthread_sigmask(SIG_SETMASK, &blocked, &before)
    Kernel.control(setMode, trapping)
    defer {
      Kernel.control(setMode, enabled)
      pthread_sigmask(SIG_SETMASK, &before, nil)
    }
    return work()
  }
}
#endif

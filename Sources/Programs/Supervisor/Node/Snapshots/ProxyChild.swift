#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Represents a restored child to its restored parent.
///
/// A restored process is a fork of its frozen original, so its parent cannot wait for it. The proxy is a real child of
/// that parent, which never runs and ends exactly as the restored child does.
/// So `wait4`, `waitid`, SIGCHLD and zombies stay the kernel's.
struct ProxyChild {
  private let inject: Injector
  /// What `PR_SET_PDEATHSIG` has asked for, or zero.
  let deathSignal: Int32

  init(_ inject: Injector, deathSignal: Int32) {
    (self.inject, self.deathSignal) = (inject, deathSignal)
  }

  var identifier: pid_t { inject.thread.identifier }

  /// Returns when it has ended with a status of `waitpid`.
  func end(with status: Int32) {
    let signal: Int32 = status & 0x7f
    if signal != 0 {
      _ = try? inject(.signalAction, Int(signal), inject.lend([0, 0, 0, 0]), 0, 8)
      inject.thread.signalMask = ~(1 << (signal - 1))
      kill(identifier, signal)
    }
    inject.prepare(.exitProcess, with: [Int(status >> 8 & 0xff)])
    inject.thread.trace(.resume)
    while Reaper.report(of: identifier)?.isStop == true {
      inject.thread.trace(.resume, data: Int(signal))
    }
  }
}
#endif

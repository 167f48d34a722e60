#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A stand-in process through which a parent can wait for its child, after both were restored from a snapshot.
///
/// A restored process is a fork of its frozen original, so its parent cannot wait for it. The proxy is a real child of
/// that parent, which never runs and ends exactly as the restored child does. So `wait4`, `waitid`, SIGCHLD and zombies
/// stay the kernel's.
struct ProxyChild {
  private let inject: Injector
  /// The signal that the child has asked for by `PR_SET_PDEATHSIG` when its parent dies, or zero.
  let deathSignal: Int32

  init(_ inject: Injector, deathSignal: Int32) {
    (self.inject, self.deathSignal) = (inject, deathSignal)
  }

  var identifier: pid_t { inject.thread.identifier }

  /// Makes the proxy process end with a `waitpid` status, by exit code or by signal, and returns once it has.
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

import Terminal
import OrreryPlatform
import OrreryWorkers
import Supervisor
import Synchronization

/// Lets Ctrl-C end a run of real servers at once, but not before its logs are saved.
enum InterruptedRun {
  private static let saving: Mutex<(@Sendable () -> Void)?> = Mutex(nil)

  /// From now on a signal, or the parent's word of one, ends this process after some last work.
  static func ends(after save: @escaping @Sendable () -> Void) {
    let isFirst: Bool = saving.withLock { saving in
      defer { saving = save }
      return saving == nil
    }
    guard isFirst else { return }
    Interrupt.install(isPolled: false)
    Interrupt.listenToParent()
    DetachedThread.start(stackSize: 8 << 20) {
      while true {
        usleep(50_000)
        endIfRequested()
      }
    }
  }

  /// Also for the thread of the run: a signal may have broken its calls, so what it has found is void.
  static func endIfRequested() {
    guard let code = Interrupt.exitCode, let save = saving.withLock({ $0 }) else { return }
    RunProgress.feed.holdingRuns {
      RunProgress.end()
      save()
      ChildProcess.killRemaining()
      ProgramPermission.cleanUp()
      _exit(code.rawValue)
    }
  }
}

import Dispatch
import OrreryPlatform
import Synchronization

/// A thread with a large stack that runs one task after another, until the process ends.
///
/// A new thread for each task would cost a third of what a small history takes to judge.
final class WorkThread: Sendable {
  /// Recursion over nested values needs more than threads usually have.
  private static let stackSize = 64 << 20

  private let next = Mutex<(@Sendable () -> Void)?>(nil)
  private let hasNext = DispatchSemaphore(value: 0)

  init() {
    DetachedThread.start(stackSize: Self.stackSize) { [self] in
      while true {
        hasNext.wait()
        next.withLock { $0.take() }?()
      }
    }
  }

  /// Starts a task; the previous one must have done its work.
  func start(_ task: @escaping @Sendable () -> Void) {
    next.withLock { $0 = task }
    hasNext.signal()
  }
}

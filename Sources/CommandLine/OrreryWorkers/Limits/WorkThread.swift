import Dispatch
import OrreryPlatform
import Synchronization

/// A thread with a large stack that runs one task after another, until the process ends.
///
/// The thread is reused because starting one costs a third of the time that checking a small history takes.
package final class WorkThread: Sendable {
  /// The stack's size in bytes.
  ///
  /// Recursion over deeply nested input needs more than a thread's default stack.
  private static let stackSize = 64 << 20

  private let next = Mutex<(@Sendable () -> Void)?>(nil)
  private let hasNext = DispatchSemaphore(value: 0)

  package init() {
    DetachedThread.start(stackSize: Self.stackSize) { [self] in
      while true {
        hasNext.wait()
        next.withLock { $0.take() }?()
      }
    }
  }

  /// Starts a task on the thread.
  ///
  /// The previous task must have finished.
  package func start(_ task: @escaping @Sendable () -> Void) {
    next.withLock { $0 = task }
    hasNext.signal()
  }
}

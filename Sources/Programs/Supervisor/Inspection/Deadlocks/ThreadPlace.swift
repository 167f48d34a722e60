import OrreryLinux
import OrreryPlatform

/// A report's description of a waiting thread: its stack and what it waits for, without real IDs or addresses.
package struct ThreadPlace: Sendable {
  package struct Frame: Sendable, Equatable {
    package let function: String
    /// The frame's source position as `FILE:LINE`, if that is known.
    package let source: String?

    package init(function: String, source: String?) {
      (self.function, self.source) = (function, source)
    }
  }

  /// The thread's name in a report, such as `thread 2`.
  package let name: String
  /// The thread's stack frames that lie in the program's own code, the innermost first.
  package let frames: [Frame]
  /// What the thread waits for, as the words after "waits", such as `for the mutex journal, which thread 3 holds`.
  package let wait: String
  /// Whether the thread is blocked; false if it only sleeps or waits for others to end, which says nothing about a
  /// hang's cause.
  package let isBlocked: Bool

  package init(name: String, frames: [Frame], wait: String, isBlocked: Bool) {
    (self.name, self.frames, self.wait, self.isBlocked) = (name, frames, wait, isBlocked)
  }
}

extension ServerHost {
  /// The stack and the cause of the wait for each waiting thread of the node's program.
  ///
  /// This reads symbols and is slow, so use it only to report a failure.
  package var places: [ThreadPlace] {
    #if os(Linux)
    if let table = (self as? Host)?.program?.kernel.table {
      return table.places(of: table.threads.filter { !$0.isRunning && $0.call != nil })
    }
    #endif
    return []
  }
}

#if os(Linux)
extension ProcessTable {
  func places(of waiting: [TracedThread]) -> [ThreadPlace] {
    var readers: [pid_t: StackReader] = [:]
    return waiting.map { thread in
      let reader: StackReader = readers[thread.process.identifier] ?? StackReader(of: thread)
      readers[thread.process.identifier] = reader
      let joined: String? = joined(by: thread).map { "for thread \($0.number) to end" }
      return ThreadPlace(
        name: "thread \(thread.number)", frames: reader.frames(of: thread),
        wait: joined ?? wait(of: thread, reader: reader),
        isBlocked: joined == nil && thread.call?.deadline == nil && !thread.awaitsChild)
    }
  }

  /// The thread that `thread` waits for in `pthread_join`, which waits on the futex word that holds that one's ID.
  private func joined(by thread: TracedThread) -> TracedThread? {
    guard let waiter = thread.endlessWaiter, !waiter.futex.isPrivate else { return nil }
    return sibling(of: thread, knownToLibraryAs: waiter.expected)
  }

  private func wait(of thread: TracedThread, reader: StackReader) -> String {
    guard let lock = thread.awaitedLock else {
      let variable: String? = thread.endlessWaiter.flatMap {
        reader.variable(at: $0.futex.word.address)?.name
      }
      return variable.map { "on \($0)" } ?? "in \(thread.call?.row.name ?? "a call")"
    }
    let noun: String = lock.isMutex ? "mutex" : "read-write lock"
    let name: String? = reader.variable(at: lock.address).map {
      "the \(noun) \($0)" + ($1 == 0 ? "" : "+\($1)")
    }
    let holder: String =
      switch sibling(of: thread, knownToLibraryAs: lock.owner) {
      case let owner?:
        owner === thread ? "which it holds itself" : "which thread \(owner.number) holds"
      case nil:
        lock.owner == nil ? "which readers hold" : "whose owner has ended or is in another process"
      }
    return "for \(name ?? "a \(noun)"), \(holder)"
  }
}
#endif

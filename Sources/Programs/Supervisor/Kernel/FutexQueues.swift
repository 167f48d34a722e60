#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The wait queues of a program's futexes.
///
/// They are first in, first out; with one processor, priorities play no part.
final class FutexQueues {
  /// A futex as one call names it: the address of its word, and whether it is private to the process.
  struct Futex: Equatable {
    var word: Pointer<Int32>
    /// Whether the call has `FUTEX_PRIVATE_FLAG`; only a futex without it can be shared between processes.
    let isPrivate: Bool
  }

  /// A thread's entry in the wait queue of a futex.
  struct Waiter: Equatable {
    fileprivate(set) var futex: Futex
    fileprivate var mask: UInt32
    /// The waiter's sequence number; the waiters on one futex are woken in ascending order of it.
    fileprivate var ticket: Int
    let expected: Int32
    fileprivate let takesLock: Bool

    var mayAwaitLock: Bool { takesLock || PthreadLock.mayAwait(expected) }
  }

  /// The bit fields in the futex word of a robust or priority-inheritance lock.
  enum LockWord {
    static let (hasWaiters, ownerDied, owner): (Int32, Int32, Int32) = (.min, 1 << 30, 1 << 30 - 1)
  }

  private let table: ProcessTable
  private var tickets: Int = 0
  /// Whether a thread has begun to wait for a lock since `noteDeadlocks` last looked; only that can close a deadlock
  /// cycle.
  var hasNewLockWaiter: Bool = false

  init(of table: ProcessTable) {
    self.table = table
  }

  /// Returns the wait state that places a thread at the end of a futex's queue; the caller gives it to the thread.
  func enqueue(
    on futex: Futex, mask: UInt32, expecting expected: Int32, takesLock: Bool
  ) -> TracedThread.Wait {
    tickets += 1
    let waiter: Waiter = Waiter(
      futex: futex, mask: mask, ticket: tickets, expected: expected, takesLock: takesLock)
    if waiter.mayAwaitLock { hasNewLockWaiter = true }
    return .futex(waiter)
  }

  /// Moves a waiting thread to the end of the queue of the futex at another address.
  func requeue(_ thread: TracedThread, on word: Pointer<Int32>) {
    guard case .futex(var waiter) = thread.wait else { preconditionFailure("the thread waits") }
    tickets += 1
    (waiter.futex.word, waiter.mask, waiter.ticket) = (word, .max, tickets)
    thread.wait = .futex(waiter)
  }

  /// The threads that wait on the futex which the thread `waker` names, first in, first out.
  func waiters(on futex: Futex, of waker: TracedThread, mask: UInt32 = .max) -> [TracedThread] {
    let shared = sharedPlace(of: futex, in: waker)
    var queue: [(ticket: Int, thread: TracedThread)] = []
    for thread in table.threads {
      guard case .futex(let waiter) = thread.wait, waiter.mask & mask != 0 else { continue }
      let isSame: Bool =
        thread.process === waker.process
        ? waiter.futex.word == futex.word
        : shared.flatMap { shared in sharedPlace(of: waiter.futex, in: thread).map { $0 == shared }
        }
          ?? false
      if isSame { queue.append((waiter.ticket, thread)) }
    }
    if queue.count > 1 { queue.sort { $0.ticket < $1.ticket } }
    assert(
      zip(queue, queue.dropFirst()).allSatisfy { $0.ticket < $1.ticket },
      "no two waiters have one ticket")
    return queue.map(\.thread)
  }

  private func sharedPlace(
    of futex: Futex, in thread: TracedThread
  ) -> (file: Substring, offset: Int)? {
    guard !futex.isPrivate, table.processes.count > 1 else { return nil }
    return ProcessFile("maps", of: thread.identifier).sharedPlace(of: futex.word.address)
  }

  /// Wakes the first `count` waiters of a futex, but at least one if there is any, and returns their number.
  func wake(_ count: Int32, on futex: Futex, of waker: TracedThread, mask: UInt32 = .max) -> Int {
    let woken = waiters(on: futex, of: waker, mask: mask).prefix(max(1, Int(count)))
    for thread in woken { wake(thread) }
    return woken.count
  }

  func wake(_ thread: TracedThread) {
    assert(thread.wait.isOnFutex, "only a thread in a futex's queue is woken")
    assert(thread.call != nil, "a thread in a futex's queue is held in its call")
    (thread.wait, thread.isRunnable) = (.nothing, true)
    thread.call?.result = 0
  }

  /// Wakes the threads that wait for a robust lock whose owner has ended.
  ///
  /// The real kernel marks such a lock, but cannot wake the waiters, which are blocked in the supervisor instead.
  func wakeWaitersOfDeadOwners() {
    for thread in table.threads {
      guard case .futex(let waiter) = thread.wait,
        thread.read(waiter.futex.word) == LockWord.hasWaiters | LockWord.ownerDied
      else { continue }
      if waiter.takesLock { thread.isRunnable = true } else { wake(thread) }
    }
  }

  /// Wakes the threads that wait to join a thread which has exited.
  ///
  /// The real kernel clears their futex word, but cannot wake them, since they are blocked in the supervisor instead.
  func wakeJoiners(in process: TracedProcess) {
    for thread in table.threads where thread.process === process {
      guard case .futex(let waiter) = thread.wait, waiter.expected != 0,
        thread.read(waiter.futex.word) == 0
      else { continue }
      wake(thread)
    }
  }
}
#endif

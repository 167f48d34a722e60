#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The threads that wait on futexes, first in, first out; with one processor, priorities play no part.
final class FutexQueues {
  /// A word as one call names it.
  struct Futex: Equatable {
    var word: Pointer<Int32>
    /// Only one without `FUTEX_PRIVATE_FLAG` can lie in memory that processes share.
    let isPrivate: Bool
  }

  /// A thread's place in a queue.
  struct Waiter: Equatable {
    fileprivate(set) var futex: Futex
    fileprivate var mask: UInt32
    /// Waiters on one word are woken in the order of their tickets.
    fileprivate var ticket: Int
    let expected: Int32
    fileprivate let takesLock: Bool

    var mayAwaitLock: Bool { takesLock || PthreadLock.mayAwait(expected) }
  }

  /// The parts of the word of a robust or priority-inheritance lock.
  enum LockWord {
    static let (hasWaiters, ownerDied, owner): (Int32, Int32, Int32) = (.min, 1 << 30, 1 << 30 - 1)
  }

  private let table: ProcessTable
  private var tickets: Int = 0
  /// Only such a waiter can close a cycle of locks; `noteDeadlocks` clears this.
  var hasNewLockWaiter: Bool = false

  init(of table: ProcessTable) {
    self.table = table
  }

  /// The last place in the queue of a futex.
  func enqueue(
    on futex: Futex, mask: UInt32, expecting expected: Int32, takesLock: Bool
  ) -> TracedThread.Wait {
    tickets += 1
    let waiter: Waiter = Waiter(
      futex: futex, mask: mask, ticket: tickets, expected: expected, takesLock: takesLock)
    if waiter.mayAwaitLock { hasNewLockWaiter = true }
    return .futex(waiter)
  }

  /// Moves a waiting thread to the end of the queue of another word.
  func requeue(_ thread: TracedThread, on word: Pointer<Int32>) {
    guard case .futex(var waiter) = thread.wait else { preconditionFailure("the thread waits") }
    tickets += 1
    (waiter.futex.word, waiter.mask, waiter.ticket) = (word, .max, tickets)
    thread.wait = .futex(waiter)
  }

  /// The threads that wait on the futex that a waker names, in their order.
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

  /// Wakes the first waiters, at least one if there is any; returns their number.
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

  /// The kernel marks the robust locks of a thread that has ended, and cannot wake their waiters.
  func wakeWaitersOfDeadOwners() {
    for thread in table.threads {
      guard case .futex(let waiter) = thread.wait,
        thread.read(waiter.futex.word) == LockWord.hasWaiters | LockWord.ownerDied
      else { continue }
      if waiter.takesLock { thread.isRunnable = true } else { wake(thread) }
    }
  }

  /// The kernel clears a word when a thread exits, and cannot wake those whom we hold on it.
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

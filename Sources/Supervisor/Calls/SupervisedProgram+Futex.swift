#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Futexes, emulated whole and first in, first out; those with priority inheritance are refused.
extension SupervisedProgram {
  private enum Operation: Int32 {
    case wait = 0, wake = 1, requeue = 3, compareAndRequeue = 4, waitBitset = 9, wakeBitset = 10
  }

  func futex(of thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    let count = Int(arguments.integer(2))
    let mask = UInt32(truncatingIfNeeded: arguments[5])
    switch Operation(rawValue: arguments.integer(1) & 0x7f) {
    case .wait: return wait(thread, mask: .max, since: 0)
    case .waitBitset:
      let isWall = arguments[1] & 0x100 != 0
      return wait(thread, mask: mask, since: clock.reading(of: isWall ? .wall : .monotonic))
    case .wake: return .answer(wake(count, for: thread, mask: .max))
    case .wakeBitset: return .answer(wake(count, for: thread, mask: mask))
    case .compareAndRequeue where word(at: arguments[0], in: thread) != arguments.integer(5):
      return .failure(EAGAIN)
    case .requeue, .compareAndRequeue:
      let woken = count > 0 ? wake(count, for: thread, mask: .max) : 0
      let moved = waiters(for: thread, mask: .max)
        .prefix(max(0, Int(arguments.integer(3))))
      for waiter in moved { waiter.wait = enqueue(on: arguments[4], mask: .max) }
      return .answer(woken + moved.count)
    case nil: return .failure(ENOSYS)
    }
  }

  private func word(at address: Int, in thread: TracedThread) -> Int32? {
    thread.read(1, of: Int32.self, at: address)?.first
  }

  private func enqueue(on address: Int, mask: UInt32) -> TracedThread.Wait {
    futexTickets += 1
    return .futex(address: address, mask: mask, ticket: futexTickets)
  }

  /// `origin` is the reading of the clock that the timeout refers to, or zero if it is relative.
  private func wait(_ thread: TracedThread, mask: UInt32, since origin: Int64) -> Treatment {
    let (arguments, isQueued) = (thread.registers, thread.wait != .nothing)
    guard isQueued || word(at: arguments[0], in: thread) == arguments.integer(2) else {
      return .failure(EAGAIN)
    }
    if hasExpired(span(at: arguments[3], in: thread).map { $0 - origin }, for: thread) {
      return .failure(ETIMEDOUT)
    }
    if isInterrupted(thread) { return .failure(EINTR) }
    return .hold(isQueued ? thread.wait : enqueue(on: arguments[0], mask: mask))
  }

  /// The threads that wait on the word that a waker names, in their order.
  private func waiters(for waker: TracedThread, mask: UInt32) -> [TracedThread] {
    let place = { (thread: TracedThread, address: Int) in
      // Only a futex without FUTEX_PRIVATE_FLAG can lie in memory that processes share.
      thread.registers[1] & 0x80 == 0 && self.processes.count > 1
        ? ProcessFile("maps", of: thread.identifier).sharedPlace(of: address) : nil
    }
    let shared = place(waker, waker.registers[0])
    var queue: [(ticket: Int, thread: TracedThread)] = []
    for thread in threads {
      guard case .futex(let address, let own, let ticket) = thread.wait, own & mask != 0 else {
        continue
      }
      let isSame =
        thread.process === waker.process
        ? address == waker.registers[0]
        : shared.flatMap { shared in place(thread, address).map { $0 == shared } } ?? false
      if isSame { queue.append((ticket, thread)) }
    }
    return queue.sorted { $0.ticket < $1.ticket }.map(\.thread)
  }

  private func wake(_ count: Int, for waker: TracedThread, mask: UInt32) -> Int {
    let woken = waiters(for: waker, mask: mask).prefix(max(1, count))
    for thread in woken { wake(thread) }
    return woken.count
  }

  private func wake(_ thread: TracedThread) {
    (thread.wait, thread.isRunnable) = (.nothing, true)
    thread.call?.result = 0
  }

  /// The kernel clears a word when a thread exits, and cannot wake those whom we hold on it.
  func wakeJoiners(in process: TracedProcess) {
    for thread in threads where thread.process === process {
      guard case .futex(let address, _, _) = thread.wait, thread.registers.integer(2) != 0,
        word(at: address, in: thread) == 0
      else { continue }
      wake(thread)
    }
    // The first thread may be waiting to exit last.
    hasChanged = true
  }
}
#endif

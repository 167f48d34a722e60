#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// Futexes, emulated whole and first in, first out; with one processor, priorities play no part.
extension SupervisedProgram {
  private enum Operation: Int32 {
    case wait = 0, wake = 1, requeue = 3, compareAndRequeue = 4, waitBitset = 9, wakeBitset = 10
    case wakeAndChange = 5, lock = 6, unlock = 7, tryLock = 8, lockOnClock = 13

    init?(of thread: TracedThread) { self.init(rawValue: thread.registers.integer(1) & 0x7f) }

    var isLocking: Bool { self == .lock || self == .tryLock || self == .lockOnClock }
  }

  /// The parts of the word of a robust or priority-inheritance lock.
  private enum LockWord {
    static let (hasWaiters, ownerDied, owner): (Int32, Int32, Int32) = (.min, 1 << 30, 1 << 30 - 1)
  }

  /// Whether a futex call is immediate: a lock must see the word that the program has just seen.
  func takesLock(_ thread: TracedThread) -> Bool { Operation(of: thread)?.isLocking == true }

  func futex(of thread: TracedThread) -> Treatment {
    let arguments = thread.registers
    let count = Int(arguments.integer(2))
    let mask = UInt32(truncatingIfNeeded: arguments[5])
    switch Operation(of: thread) {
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
    case .wakeAndChange: return wakeAndChange(for: thread)
    case .lock, .tryLock, .lockOnClock: return takeLock(for: thread)
    case .unlock: return releaseLock(of: thread)
    case nil: return refuse("futex operation \(arguments.integer(1) & 0x7f)", with: ENOSYS)
    }
  }

  /// `FUTEX_WAKE_OP`: changes a second word, and wakes its waiters too if its old value meets a condition.
  private func wakeAndChange(for thread: TracedThread) -> Treatment {
    let (arguments, code) = (thread.registers, thread.registers.integer(5))
    guard let old = word(at: arguments[4], in: thread) else { return .failure(EFAULT) }
    let (number, bound) = ((code << 8) >> 20, (code << 20) >> 20)
    let operand: Int32 = code < 0 ? 1 &<< number : number
    let results: [Int32] = [operand, old &+ operand, old | operand, old & ~operand, old ^ operand]
    let conditions: [Bool] = [
      old == bound, old != bound, old < bound, old <= bound, old > bound, old >= bound,
    ]
    let (change, condition) = (Int(code >> 28 & 7), Int(code >> 24 & 15))
    guard change < results.count, condition < conditions.count else { return .failure(ENOSYS) }
    thread.write([results[change]], at: arguments[4])
    let woken: Int = wake(Int(arguments.integer(2)), for: thread, mask: .max)
    guard conditions[condition] else { return .answer(woken) }
    return .answer(woken + wake(Int(arguments.integer(3)), for: thread, mask: .max, place: 4))
  }

  private func takeLock(for thread: TracedThread) -> Treatment {
    let (arguments, operation) = (thread.registers, Operation(of: thread))
    guard let word = word(at: arguments[0], in: thread) else { return .failure(EFAULT) }
    let owner: pid_t = word & LockWord.owner
    // glibc puts real IDs into its locks, and other code those of `gettid`; all users of one lock agree.
    let isReal: Bool = owner != 0 && owner < TracedProcess.leastVirtualIdentifier
    let own: pid_t =
      thread.call?.lockOwner ?? (isReal ? thread.identifier : thread.virtualIdentifier)
    thread.call?.lockOwner = own
    guard owner != 0 else { return answer(0, writing: [word | own], at: arguments[0], in: thread) }
    guard owner != own else { return .failure(EDEADLK) }
    guard operation != .tryLock else { return .failure(EAGAIN) }
    let isWall: Bool = operation == .lock || arguments[1] & 0x100 != 0
    let origin: Int64 = clock.reading(of: isWall ? .wall : .monotonic)
    if hasExpired(span(at: arguments[3], in: thread).map { $0 - origin }, for: thread) {
      return .failure(ETIMEDOUT)
    }
    if isInterrupted(thread) { return .interrupt(restartsAlways: true) }
    thread.write([word | LockWord.hasWaiters], at: arguments[0])
    return .hold(thread.wait == .nothing ? enqueue(on: arguments[0], mask: .max) : thread.wait)
  }

  /// Hands a lock to its first waiter.
  private func releaseLock(of thread: TracedThread) -> Treatment {
    let address: Int = thread.registers[0]
    guard let word = word(at: address, in: thread) else { return .failure(EFAULT) }
    guard self.thread(named: word & LockWord.owner) === thread else { return .failure(EPERM) }
    let heir: TracedThread? = waiters(for: thread, mask: .max).first
    if let heir { wake(heir) }
    let next: Int32 = heir?.call?.lockOwner.map { $0 | LockWord.hasWaiters } ?? 0
    return answer(0, writing: [next], at: address, in: thread)
  }

  private func word(at address: Int, in thread: TracedThread) -> Int32? {
    var word: Int32 = 0
    return thread.read(into: &word, at: address) ? word : nil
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
    if isInterrupted(thread) { return arguments[3] == 0 ? .interrupt() : .failure(EINTR) }
    return .hold(isQueued ? thread.wait : enqueue(on: arguments[0], mask: mask))
  }

  /// The threads that wait on the word that an argument of a waker names, in their order.
  private func waiters(for waker: TracedThread, mask: UInt32, place argument: Int = 0)
    -> [TracedThread]
  {
    let place = { (thread: TracedThread, address: Int) in
      // Only a futex without FUTEX_PRIVATE_FLAG can lie in memory that processes share.
      thread.registers[1] & 0x80 == 0 && self.processes.count > 1
        ? ProcessFile("maps", of: thread.identifier).sharedPlace(of: address) : nil
    }
    let shared = place(waker, waker.registers[argument])
    var queue: [(ticket: Int, thread: TracedThread)] = []
    for thread in threads {
      guard case .futex(let address, let own, let ticket) = thread.wait, own & mask != 0 else {
        continue
      }
      let isSame =
        thread.process === waker.process
        ? address == waker.registers[argument]
        : shared.flatMap { shared in place(thread, address).map { $0 == shared } } ?? false
      if isSame { queue.append((ticket, thread)) }
    }
    return queue.sorted { $0.ticket < $1.ticket }.map(\.thread)
  }

  private func wake(_ count: Int, for waker: TracedThread, mask: UInt32, place: Int = 0) -> Int {
    let woken = waiters(for: waker, mask: mask, place: place).prefix(max(1, count))
    for thread in woken { wake(thread) }
    return woken.count
  }

  private func wake(_ thread: TracedThread) {
    (thread.wait, thread.isRunnable) = (.nothing, true)
    thread.call?.result = 0
  }

  /// The kernel marks the robust locks of a thread that has ended, and cannot wake their waiters.
  func wakeHeirs() {
    for thread in threads {
      guard case .futex(let address, _, _) = thread.wait,
        word(at: address, in: thread) == LockWord.hasWaiters | LockWord.ownerDied
      else { continue }
      if takesLock(thread) { thread.isRunnable = true } else { wake(thread) }
    }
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

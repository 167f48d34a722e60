#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The operations of `futex`, all of which the supervisor carries out itself.
struct FutexCalls: CallHandler {
  enum Operation: Int32 {
    case wait = 0, wake = 1, requeue = 3, compareAndRequeue = 4, waitBitset = 9, wakeBitset = 10
    case wakeAndChange = 5, lock = 6, unlock = 7, tryLock = 8, lockOnClock = 13

    /// `FUTEX_PRIVATE_FLAG`, `FUTEX_CLOCK_REALTIME`, and the mask of the bits that select the futex operation.
    static let (isPrivate, isOnWallClock, mask): (Int32, Int32, Int32) = (0x80, 0x100, 0x7f)
  }

  private typealias LockWord = FutexQueues.LockWord

  let call: CallContext

  // The arguments, of which the fourth and the sixth mean different things to different operations.
  private var word: Pointer<Int32> { call[0] }
  private var flags: Int32 { call[1] }
  private var value: Int32 { call[2] }
  private var timeout: Pointer<TimeSpec> { call[3] }
  private var secondCount: Int32 { call[3] }
  private var secondWord: Pointer<Int32> { call[4] }
  private var bitset: UInt32 { call[5] }
  private var lastValue: Int32 { call[5] }

  private var operation: Operation? { Operation(rawValue: flags & Operation.mask) }
  private var queues: FutexQueues { kernel.futexes }
  private var ownClock: VirtualClock.Kind {
    operation == .lock || flags & Operation.isOnWallClock != 0 ? .wall : .monotonic
  }

  /// Whether the operation takes a priority-inheritance lock.
  ///
  /// Such a call is handled before another thread can run, since it must see the futex word as the program has just
  /// seen it.
  var takesLock: Bool { operation == .lock || operation == .tryLock || operation == .lockOnClock }

  func decide() -> Treatment {
    switch operation {
    case .wait: wait(mask: .max, since: 0)
    case .waitBitset: wait(mask: bitset, since: clock.reading(of: ownClock))
    case .wake: .answer(wake(value, on: word))
    case .wakeBitset: .answer(wake(value, on: word, mask: bitset))
    case .compareAndRequeue where thread.read(word) != lastValue: .failure(EAGAIN)
    case .requeue, .compareAndRequeue: requeue()
    case .wakeAndChange: wakeAndChange()
    case .lock, .tryLock, .lockOnClock: takeLock()
    case .unlock: releaseLock()
    case nil: kernel.refuse("futex operation \(flags & Operation.mask)", with: ENOSYS)
    }
  }

  private func futex(_ word: Pointer<Int32>) -> FutexQueues.Futex {
    FutexQueues.Futex(word: word, isPrivate: flags & Operation.isPrivate != 0)
  }

  private func wake(_ count: Int32, on word: Pointer<Int32>, mask: UInt32 = .max) -> Int {
    queues.wake(count, on: futex(word), of: thread, mask: mask)
  }

  /// Blocks the thread in the futex's wait queue, in which it keeps its place or else joins at the end.
  private func stayQueued(mask: UInt32) -> Treatment {
    guard thread.wait == .nothing else { return .hold(thread.wait) }
    return .hold(
      queues.enqueue(on: futex(word), mask: mask, expecting: value, takesLock: takesLock))
  }

  /// Handles `FUTEX_WAIT` and `FUTEX_WAIT_BITSET`; `origin` is the clock's reading for an absolute timeout, and zero
  /// for a relative one.
  private func wait(mask: UInt32, since origin: RawInstant) -> Treatment {
    guard thread.wait != .nothing || thread.read(word) == value else { return .failure(EAGAIN) }
    if hasExpired(span(at: timeout).map { $0 - Nanoseconds(origin) }) { return .failure(ETIMEDOUT) }
    if isInterrupted() { return timeout.isNull ? .interrupt() : .failure(EINTR) }
    return stayQueued(mask: mask)
  }

  private func requeue() -> Treatment {
    let woken: Int = value > 0 ? wake(value, on: word) : 0
    let moved = queues.waiters(on: futex(word), of: thread).prefix(max(0, Int(secondCount)))
    for waiter in moved { queues.requeue(waiter, on: secondWord) }
    return .answer(woken + moved.count)
  }

  /// `FUTEX_WAKE_OP`: changes a second word, and wakes its waiters too if its old value meets a condition.
  private func wakeAndChange() -> Treatment {
    guard let old = thread.read(secondWord) else { return .failure(EFAULT) }
    let code: Int32 = lastValue
    let (number, bound) = ((code << 8) >> 20, (code << 20) >> 20)
    let operand: Int32 = code < 0 ? 1 &<< number : number
    let results: [Int32] = [operand, old &+ operand, old | operand, old & ~operand, old ^ operand]
    let conditions: [Bool] = [
      old == bound, old != bound, old < bound, old <= bound, old > bound, old >= bound,
    ]
    let (change, condition) = (Int(code >> 28 & 7), Int(code >> 24 & 15))
    guard change < results.count, condition < conditions.count else { return .failure(ENOSYS) }
    thread.write(results[change], to: secondWord)
    let woken: Int = wake(value, on: word)
    return .answer(conditions[condition] ? woken + wake(secondCount, on: secondWord) : woken)
  }

  private func takeLock() -> Treatment {
    guard let state = thread.read(word) else { return .failure(EFAULT) }
    let owner: pid_t = state & LockWord.owner
    // glibc puts real IDs into its locks, and other code those of `gettid`; all users of one lock agree.
    let isReal: Bool = owner > 1 && owner < TracedProcess.leastVirtualIdentifier
    let own: pid_t =
      thread.call?.lockOwner ?? (isReal ? thread.originalIdentifier : thread.virtualIdentifier)
    thread.call?.lockOwner = own
    guard owner != 0 else { return answer(0, writing: state | own, to: word) }
    guard owner != own else { return .failure(EDEADLK) }
    guard operation != .tryLock else { return .failure(EAGAIN) }
    if hasExpired(span(at: timeout).map { $0 - Nanoseconds(clock.reading(of: ownClock)) }) {
      return .failure(ETIMEDOUT)
    }
    if isInterrupted() { return .interrupt(restartsAlways: true) }
    thread.write(state | LockWord.hasWaiters, to: word)
    return stayQueued(mask: .max)
  }

  /// Handles `FUTEX_UNLOCK_PI`, which hands a priority-inheritance lock to its first waiter.
  private func releaseLock() -> Treatment {
    guard let state = thread.read(word) else { return .failure(EFAULT) }
    guard kernel.table.thread(named: state & LockWord.owner) === thread else {
      return .failure(EPERM)
    }
    let heir: TracedThread? = queues.waiters(on: futex(word), of: thread).first
    if let heir { queues.wake(heir) }
    return answer(0, writing: heir?.call?.lockOwner.map { $0 | LockWord.hasWaiters } ?? 0, to: word)
  }
}
#endif

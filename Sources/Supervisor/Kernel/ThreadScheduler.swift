#if os(Linux) && arch(x86_64)
import Determinism

/// Decides which held threads look again, and which runnable one takes the next turn.
final class ThreadScheduler {
  private let table: ProcessTable
  private let randomness: ProgramRandomness
  private let switching: Ratio
  private var current: TracedThread?
  private var hasChanged: Bool = false

  /// `switching` is the probability that another thread is drawn at a call, in parts per million.
  init(of table: ProcessTable, randomness: ProgramRandomness, switching: UInt64) {
    (self.table, self.randomness) = (table, randomness)
    self.switching = Ratio(switching, in: 1_000_000)
  }

  /// Lets the threads that wait for a `change` look again.
  func noteChange() { hasChanged = true }

  /// Forgets which thread ran last, so that the next turn goes to any runnable one with equal probability.
  func forgetCurrent() { current = nil }

  /// Makes runnable the threads whose waits may be over; returns the earliest deadline that is left.
  func wakeThreads(at now: Int64) -> Int64 {
    var earliest: Int64 = .max
    for thread in table.threads where !thread.isRunnable {
      let deadline: Int64 = thread.call?.deadline ?? .max
      thread.isRunnable = deadline <= now || hasChanged && thread.wait == .change
      if !thread.isRunnable { earliest = min(earliest, deadline) }
    }
    hasChanged = false
    return earliest
  }

  /// Nil if the program is quiescent.
  func nextThread() -> TracedThread? {
    let threads: [TracedThread] = table.threads
    guard threads.count(where: { $0.isRunnable }) > 1 else {
      current = threads.first { $0.isRunnable }
      return current
    }
    let draw: Draw = randomness.draw(.schedule)
    if let current, current.isRunnable, !draw.happens(switching) { return current }
    current = draw.purpose(1).element(of: threads.filter { $0.isRunnable })
    return current
  }
}
#endif

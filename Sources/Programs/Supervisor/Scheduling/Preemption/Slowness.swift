#if os(Linux)
import Determinism

/// Starves one thread or process of a test program at a time, as a loaded machine does.
///
/// This finds tests that sleep for a fixed time and assume that another thread has finished by then. The starved thread
/// (the victim) waits before each of several time slices (turns), since in its first it may hold a lock that the others
/// need, such as Python's GIL.
///
/// Victims are chosen with a chance that falls as 1 / n, because the length of the run is not known beforehand: a
/// short test probably gets one, and a long one only a few more. A change of any number changes what a seed does.
struct Slowness {
  /// How long a new thread that is picked to be starved of CPU waits at its start, so that its parent runs ahead to its
  /// next operation.
  static let headStart: Nanoseconds = .microseconds(100)
  /// The odds, 1 in this number, that a run's seed starves threads of CPU at all; other runs test the program at its
  /// usual speed.
  private static let seedOneIn: UInt64 = 4
  /// The total delay that may be injected to starve the threads of one simulated machine.
  ///
  /// Delays before time slices and delays at points in the application's code each have a total of this size. A larger
  /// total would outlast longer sleeps, but would also make more sound timeouts expire.
  private static let budget: Nanoseconds = .seconds(4)
  /// The number of time slices after which a starved thread is released, so that another can be starved.
  private static let mostTurns: Int = 24
  /// The shortest wait of a starved thread before each of its time slices.
  private static let shortestSlice: Nanoseconds = .milliseconds(16)
  /// The number of possible lengths of a starved thread's wait; each is twice the last, so the longest is 2 s.
  private static let sliceLengths: UInt64 = 8
  /// The weight w in the chance, w in n + 2, that the nth thread to start is picked for starving, in runs that favour
  /// early threads (`isEager`).
  ///
  /// So such a run starves the first thread for certain. Other runs use a weight of 1.
  private static let eagerWeight: UInt64 = 3
  /// The factor that makes it rarer to pick a running thread to be starved of CPU than to pick a thread at its start.
  ///
  /// In runs that pick running threads at all (not `isEager`), the node's nth time slice picks its thread with a chance
  /// of 1 in `turnRarity * (n + turnOffset)`. That is about one starved thread in the first 150,000 slices, and one in
  /// seven runs has one in its first 100.
  private static let turnRarity: UInt64 = 8
  /// The number of time slices on a simulated machine after which the chance of picking the next scheduled thread for
  /// starving has halved.
  private static let turnOffset: UInt64 = 50

  /// Whether this run is certain to starve the first thread that starts, and picks threads for starving only at their
  /// start, never later.
  private let isEager: Bool
  private weak var victim: TracedThread?
  /// How long the starved thread waits before each of its time slices.
  private var slice: Nanoseconds = .zero
  private var turnsLeft: Int = 0
  /// How much more delay may be injected to starve threads: before their time slices (`threads`), and at points in the
  /// application's code (`sites`).
  private var left: (threads: Nanoseconds, sites: Nanoseconds) = (budget, budget)
  private var (starts, turns): (UInt64, UInt64) = (0, 0)
  /// The IDs of the goroutines and Python or Java threads that have reached the application's code, and so had their
  /// one chance to be delayed there.
  private var actors: Set<UInt64> = []

  /// Sets up the starving of threads for a run with this seed, or returns nil for the three seeds in four that starve
  /// none.
  ///
  /// The seed is not hashed, so any four seeds in a row have one that starves threads. Half of those set `isEager`.
  init?(of seed: UInt64) {
    guard seed % Self.seedOneIn == 2 else { return nil }
    isEager = seed / Self.seedOneIn % 4 < 2
  }

  /// Stops injecting delays before threads' time slices for the rest of the run; the one-off delays of new goroutines
  /// and Python or Java threads go on.
  mutating func end() { left.threads = .zero }

  private func picks(start number: UInt64, by draw: Draw) -> Bool {
    draw.below(number + 2) < (isEager ? Self.eagerWeight : 1)
  }

  private static func slice(by draw: Draw) -> Nanoseconds {
    shortestSlice.doubled(times: draw.purpose(1).below(sliceLengths))
  }

  func isSlow(_ thread: TracedThread) -> Bool { victim === thread }

  mutating func noteStart(of thread: TracedThread, by draw: Draw) {
    starts += 1
    if picks(start: starts, by: draw) { choose(thread, by: draw) }
  }

  private mutating func choose(_ thread: TracedThread, by draw: Draw) {
    // A victim that waits by itself, or has ended, makes way.
    guard left.threads > .zero, victim?.isRunning != true || victim?.process.hasEnded == true
    else { return }
    (victim, slice, turnsLeft) = (thread, Self.slice(by: draw), Self.mostTurns)
  }

  /// Returns how long a thread waits before the time slice that it is about to get, or nil if it runs at once.
  mutating func stall(beforeTurnOf thread: TracedThread, among all: [TracedThread], by draw: Draw)
    -> Nanoseconds?
  {
    turns += 1
    let odds: UInt64 = Self.turnRarity * (turns + Self.turnOffset)
    if !isEager, draw.below(odds) == 0 { choose(thread, by: draw) }
    guard isSlow(thread) else { return nil }
    assert(turnsLeft > 0, "a victim is released with its last turn")
    turnsLeft -= 1
    if turnsLeft == 0 { victim = nil }
    // If all others wait for it, a stall would only shift the run.
    guard left.threads > .zero,
      all.contains(where: { $0 !== thread && ($0.isRunning || $0.call?.deadline != nil) })
    else { return nil }
    left.threads = left.threads - slice
    return slice
  }

  /// Returns how long to delay a goroutine, or a Python or Java thread, when it first reaches the application's code;
  /// nil later, or if it is not picked.
  ///
  /// That moment counts as its start.
  mutating func stall(atSiteOf actor: Actor, by draw: Draw) -> Nanoseconds? {
    guard left.sites > .zero, actors.insert(actor.key).inserted, actors.count > 1,
      picks(start: UInt64(actors.count + 1), by: draw)
    else { return nil }
    left.sites = left.sites - Self.slice(by: draw)
    return Self.slice(by: draw)
  }
}
#endif

#if os(Linux)
import Determinism

/// Starves one thread or process of a test program at a time, as a loaded machine does.
///
/// This finds tests that sleep for a fixed time and assume that another thread has finished by then. The victim waits
/// before each of several turns, since its first may hold a lock that the others need, such as Python's GIL.
///
/// Victims are chosen with a chance that falls as 1 / n, because the length of the run is not known beforehand: a
/// short test probably gets one, and a long one only a few more. A change of any number changes what a seed does.
struct Slowness {
  /// How long a new victim is held at its birth, so that its parent first gets to whatever it does next.
  static let headStart: Nanoseconds = .microseconds(100)
  /// One seed in this many starves anything; the others test the program at its usual speed.
  private static let seedOneIn: UInt64 = 4
  /// Once a node's stalls before turns add up to this, it gets no more; its stalls at sites have the same budget.
  ///
  /// A larger budget would outlast longer sleeps, but would also make more sound timeouts expire.
  private static let budget: Nanoseconds = .seconds(4)
  /// A victim is released after this many turns, so that another thread can become one.
  private static let mostTurns: Int = 24
  /// The shortest wait of a victim before each turn.
  private static let shortestSlice: Nanoseconds = .milliseconds(16)
  /// How many lengths of that wait there are, each twice the last, so the longest is 2 s.
  private static let sliceLengths: UInt64 = 8
  /// The nth thread to start is picked with a chance of this number in n + 2 by an eager seed, and of 1 by another.
  ///
  /// So an eager seed picks the first thread for certain.
  private static let eagerWeight: UInt64 = 3
  /// Unless the seed is eager, turn n picks its thread with a chance of 1 in `turnRarity * (n + turnOffset)`.
  ///
  /// That is about one victim in the first 150,000 turns, and one in seven runs has one in its first 100.
  private static let turnRarity: UInt64 = 8
  /// The number of turns after which the chance of a turn to pick a victim has halved.
  private static let turnOffset: UInt64 = 50

  /// Whether this seed makes the first thread that starts a victim for certain, and picks none at later turns.
  private let isEager: Bool
  private weak var victim: TracedThread?
  /// How long the victim waits before each of its turns.
  private var slice: Nanoseconds = .zero
  private var turnsLeft: Int = 0
  /// What is left of the two budgets: for stalls before turns, and for stalls at sites.
  private var left: (threads: Nanoseconds, sites: Nanoseconds) = (budget, budget)
  private var (starts, turns): (UInt64, UInt64) = (0, 0)
  /// The keys of the actors that have reached a site.
  private var actors: Set<UInt64> = []

  /// Creates the state for a seed that starves threads, or returns nil for the three in four that do not.
  ///
  /// The seed is not hashed, so any four seeds in a row have one that does. Half of those are eager.
  init?(of seed: UInt64) {
    guard seed % Self.seedOneIn == 2 else { return nil }
    isEager = seed / Self.seedOneIn % 4 < 2
  }

  /// Starves no more threads before their turns.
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

  /// Returns how long a thread waits before the turn that it is about to take, or nil if it does not.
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

  /// Returns how long a goroutine, or a thread of Python or Java, waits at its first site, or nil if it does not.
  ///
  /// Such an actor counts as started when it first comes to the application's code.
  mutating func stall(atSiteOf actor: Actor, by draw: Draw) -> Nanoseconds? {
    guard left.sites > .zero, actors.insert(actor.key).inserted, actors.count > 1,
      picks(start: UInt64(actors.count + 1), by: draw)
    else { return nil }
    left.sites = left.sites - Self.slice(by: draw)
    return Self.slice(by: draw)
  }
}
#endif

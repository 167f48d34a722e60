#if os(Linux)
import Determinism

/// Starves one thread or process of a test program at a time, as a loaded machine does.
///
/// The victim waits before each of several turns, since its first may hold a lock that the others need, such as
/// Python's GIL.
struct Slowness {
  static let headStart: Int64 = 100_000
  private static let longest: Int64 = 4_000_000_000
  private static let mostTurns: Int64 = 24

  /// Whether the first thread that starts is a victim for certain; otherwise later ones and later turns have a chance.
  private let isEager: Bool
  private weak var victim: TracedThread?
  private var (slice, turnsLeft): (Int64, Int64) = (0, 0)
  private var left: (threads: Int64, sites: Int64) = (longest, longest)
  private var (starts, turns): (UInt64, UInt64) = (0, 0)
  private var actors: Set<UInt64> = []

  /// Nil for three seeds in four; the seed is not hashed, so that any four in a row have one.
  init?(of seed: UInt64) {
    guard seed % 4 == 2 else { return nil }
    isEager = seed % 16 < 8
  }

  mutating func end() { left.threads = 0 }

  private func picks(start number: UInt64, by luck: Draw) -> Bool {
    luck.below(number + 2) < (isEager ? 3 : 1)
  }

  private static func slice(by luck: Draw) -> Int64 { 16_000_000 << luck.purpose(1).below(8) }

  func isSlow(_ thread: TracedThread) -> Bool { victim === thread }

  mutating func noteStart(of thread: TracedThread, by luck: Draw) {
    starts += 1
    if picks(start: starts, by: luck) { choose(thread, by: luck) }
  }

  private mutating func choose(_ thread: TracedThread, by luck: Draw) {
    // A victim that waits by itself, or has ended, makes way.
    guard left.threads > 0,
      victim?.isRunning != true || victim?.process.hasEnded == true
    else { return }
    (victim, slice, turnsLeft) = (thread, Self.slice(by: luck), Self.mostTurns)
  }

  mutating func stall(beforeTurnOf thread: TracedThread, among all: [TracedThread], by luck: Draw)
    -> Int64?
  {
    turns += 1
    if !isEager, luck.below(8 * (turns + 50)) == 0 { choose(thread, by: luck) }
    guard isSlow(thread) else { return nil }
    turnsLeft -= 1
    if turnsLeft == 0 { victim = nil }
    // If all others wait for it, a stall would only shift the run.
    guard left.threads > 0,
      all.contains(where: { $0 !== thread && ($0.isRunning || $0.call?.deadline != nil) })
    else { return nil }
    left.threads -= slice
    return slice
  }

  /// A goroutine, or a thread of Python or Java, starts when it first comes to the application's code.
  mutating func stall(atSiteOf actor: Actor, by luck: Draw) -> Int64? {
    guard left.sites > 0, actors.insert(actor.key).inserted, actors.count > 1,
      picks(start: UInt64(actors.count + 1), by: luck)
    else { return nil }
    left.sites -= Self.slice(by: luck)
    return Self.slice(by: luck)
  }
}
#endif

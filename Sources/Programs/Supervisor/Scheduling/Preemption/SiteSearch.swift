#if os(Linux)
import Determinism

/// Tracks which functions have run on a simulated machine (node), and limits how often the breakpoints that delay
/// threads in them may be hit.
///
/// A hit costs about as much as two system calls. So a node has a credit of hits, which its system calls renew. Each
/// site (a place where a thread can be delayed) also has a budget: the number of hits for which it keeps its
/// breakpoint.
struct SiteSearch {
  /// The number of breakpoint hits that a simulated machine is allowed at first, which covers a short test and costs as
  /// much as about 4,000 system calls.
  private static let firstCredit: Int = 2_000
  /// The number of thread time slices after which a simulated machine is allowed one more breakpoint hit, so that hits
  /// slow a long run by about an eighth.
  private static let turnsPerHit: Int = 16
  /// How rarely the lock functions of libraries, which are called very often, get their removed breakpoints back.
  ///
  /// That happens once each time the simulated machine's allowance of breakpoint hits has grown by this number.
  private static let hitsPerLibraryRound: Int = 16
  /// The least number of hits after which the breakpoint at a lock or a call of `exit` is removed.
  private static let lockBudget: Int = 16
  /// The least number of hits after which the breakpoint at a memory access or an ordinary call is removed.
  ///
  /// There are far more of these than locks.
  private static let plainBudget: Int = 8
  /// The number of hit limits, each twice the last, from which each breakpoint picks one at random, so that they are
  /// not all removed together.
  private static let budgetSizes: UInt64 = 4
  /// The cap on the hits left before a breakpoint is removed, once the simulated machine has used up its total
  /// allowance of breakpoint hits.
  ///
  /// It is applied at each hit, before the division by `budgetDivisorInDebt`.
  private static let largestBudgetInDebt: Int = 64
  /// The number by which each hit divides the hits left before a breakpoint is removed, once the simulated machine has
  /// used up its total allowance of breakpoint hits.
  ///
  /// With this value, the breakpoint is removed within three hits.
  private static let budgetDivisorInDebt: Int = 8
  /// The largest n for the random factor 4^n by which a run multiplies the number of breakpoint hits that it may spend
  /// on delaying threads.
  private static let deepestLevel: Int = 8
  /// The number of memory accesses and ordinary calls, in the functions that have run, up to which all of them get
  /// breakpoints.
  ///
  /// With n of them beyond that, each gets one with a chance of this number in n.
  private static let fewSites: UInt64 = 500

  private var draw: Draw
  private(set) var credit: Int = 0
  /// The random factor by which this run multiplies the breakpoint hits allowed, both in total and for each breakpoint.
  ///
  /// Rare seeds have a large factor, so that a thread can also be delayed at a place that it has already passed many
  /// times.
  private var depth: Int = 1
  /// The offsets of the functions that have run on the simulated machine, for each executable or library.
  private var reached: [ObjectIdentifier: (known: Set<Int>, inOrder: [Int])] = [:]
  private var (plainSites, draws, turns): (UInt64, UInt64, Int) = (0, 0, 0)

  init(by draw: Draw) {
    self.draw = draw
    drawAnew(by: draw)
  }

  mutating func drawAnew(by draw: Draw) {
    self.draw = draw
    // Each level is 8 times as rare and 4 times as dear as the last, so the mean cost stays below twice the least.
    let level: Int = min(draw.bits.trailingZeroBitCount / 3, Self.deepestLevel)
    depth = 1 << (2 * level)
    credit = Self.firstCredit * depth
  }

  /// Forgets which functions have run and renews the credit, so that the next test is searched as the first was.
  mutating func forget(drawingBy draw: Draw) {
    (self.draw, reached, plainSites, draws) = (draw, [:], 0, 0)
    credit = max(credit, Self.firstCredit)
  }

  func hasReached(_ offset: Int, of table: SiteTable) -> Bool {
    reached[ObjectIdentifier(table)]?.known.contains(offset) == true
  }

  /// Notes that a thread has entered the function at an offset in an executable or library; returns false if that
  /// function has run before.
  mutating func reach(_ offset: Int, of table: SiteTable) -> Bool {
    let key: ObjectIdentifier = ObjectIdentifier(table)
    guard reached[key, default: ([], [])].known.insert(offset).inserted else { return false }
    reached[key]?.inOrder.append(offset)
    plainSites += UInt64(
      table.sites(ofFunctionAt: offset).count { $0.site.kind != .synchronization })
    return true
  }

  /// Picks up to `count` random functions of an executable or library that have run, to get their breakpoints back, and
  /// returns their offsets.
  ///
  /// It picks none if the allowance of breakpoint hits is used up.
  mutating func sample(_ count: Int, of table: SiteTable) -> [Int] {
    guard credit > 0, let all = reached[ObjectIdentifier(table)]?.inOrder else { return [] }
    return all.count <= count
      ? all : (0..<count).map { _ in all[Int(nextDraw().below(UInt64(all.count)))] }
  }

  /// Picks at random after how many hits the breakpoint at a place in the code is removed; 0 means none is set, as for
  /// most memory accesses of a large program.
  ///
  /// The first pick for a place (`isFirst`) depends only on the seed and the place, so that it stays the same when a
  /// rerun omits some thread delays.
  mutating func budget(of site: Site, isFirst: Bool) -> Int {
    let siteDraw: Draw = isFirst ? draw.purpose(site.key) : nextDraw()
    let isLock: Bool = site.kind == .synchronization || site.kind == .exit
    guard isLock || siteDraw.below(plainSites + 1) < Self.fewSites else { return 0 }
    let least: Int = isLock ? Self.lockBudget : Self.plainBudget
    return depth * (least << siteDraw.purpose(1).below(Self.budgetSizes))
  }

  /// Counts one breakpoint hit against the simulated machine's total allowance (`credit`), and returns how many hits
  /// that breakpoint has left.
  ///
  /// `budget` is that number before this hit. Once the allowance is used up, it falls to zero within a few hits.
  mutating func pay(from budget: Int) -> Int {
    credit = max(credit - 1, -Self.firstCredit)
    return credit > 0
      ? budget - 1 : min(budget, Self.largestBudgetInDebt) / Self.budgetDivisorInDebt
  }

  var isTurnOfLibraries: Bool { turns.isMultiple(of: Self.hitsPerLibraryRound * Self.turnsPerHit) }

  /// Counts a thread's time slice, and returns true if that has raised the allowance of breakpoint hits (`credit`) by
  /// one and it is now positive.
  mutating func noteTurn() -> Bool {
    turns += 1
    guard turns.isMultiple(of: Self.turnsPerHit) else { return false }
    credit += 1
    return credit > 0
  }

  private mutating func nextDraw() -> Draw {
    draws += 1
    return draw.purpose(draws)
  }
}
#endif

#if os(Linux)
import Determinism

/// Tracks which functions of a node have run, and rations the breakpoint hits that preemption may spend in them.
///
/// A hit costs about as much as two system calls. So a node has a credit of hits, which its system calls renew. Each
/// site (a place where a thread can be delayed) also has a budget: the number of hits for which it keeps its
/// breakpoint.
struct SiteSearch {
  /// The number of breakpoint hits that a node may spend from its start, which covers a short test at the price of
  /// about 4,000 system calls.
  private static let firstCredit: Int = 2_000
  /// The number of thread time slices that earn a node one more breakpoint hit, so hits slow a long run by about an
  /// eighth.
  private static let turnsPerHit: Int = 16
  /// The number of earned hits after which the lock functions of libraries, which are hit very often, get their
  /// breakpoints again.
  private static let hitsPerLibraryRound: Int = 16
  /// The least number of hits for which a lock or a call of `exit` keeps its breakpoint.
  private static let lockBudget: Int = 16
  /// The least number of hits for which a site other than a lock or an exit keeps its breakpoint.
  ///
  /// There are far more such sites than locks.
  private static let plainBudget: Int = 8
  /// The number of different hit limits that a site can draw, each twice the last, so that sites do not all lose their
  /// breakpoints together.
  private static let budgetSizes: UInt64 = 4
  /// The cap on a site's remaining hits once the node has spent its `credit`, applied at each hit before the division
  /// by `budgetDivisorInDebt`.
  private static let largestBudgetInDebt: Int = 64
  /// The number by which each hit divides a site's remaining hits once the node has spent its `credit`.
  ///
  /// With this value, the site loses its breakpoint within three hits.
  private static let budgetDivisorInDebt: Int = 8
  /// The largest exponent of `depth`, which is a power of 4.
  private static let deepestLevel: Int = 8
  /// The number of sites other than locks up to which all get breakpoints.
  ///
  /// With more, each gets one with a chance of this number in their count.
  private static let fewSites: UInt64 = 500

  private var draw: Draw
  private(set) var credit: Int = 0
  /// The factor by which this seed multiplies the breakpoint hits allowed to the node and to each site.
  ///
  /// Rare seeds have a large factor, so that a site's late hits are reachable too.
  private var depth: Int = 1
  /// The offsets of the functions that have run on the node, for each file.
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

  func hasReached(_ offset: Int, of table: SiteTable) -> Bool {
    reached[ObjectIdentifier(table)]?.known.contains(offset) == true
  }

  /// Notes that the function at an offset has been entered; returns false if it has run before.
  mutating func reach(_ offset: Int, of table: SiteTable) -> Bool {
    let key: ObjectIdentifier = ObjectIdentifier(table)
    guard reached[key, default: ([], [])].known.insert(offset).inserted else { return false }
    reached[key]?.inOrder.append(offset)
    plainSites += UInt64(
      table.sites(ofFunctionAt: offset).count { $0.site.kind != .synchronization })
    return true
  }

  /// Returns the offsets of up to `count` random functions that have run, or none if the node may spend no more
  /// breakpoint hits.
  mutating func sample(_ count: Int, of table: SiteTable) -> [Int] {
    guard credit > 0, let all = reached[ObjectIdentifier(table)]?.inOrder else { return [] }
    return all.count <= count
      ? all : (0..<count).map { _ in all[Int(nextDraw().below(UInt64(all.count)))] }
  }

  /// Draws for how many hits a site keeps its breakpoint; that is zero for most memory accesses of a large program.
  ///
  /// A site's first draw (`isFirst`) is keyed by the site alone, so that it stays the same when a rerun omits stalls.
  mutating func budget(of site: Site, isFirst: Bool) -> Int {
    let siteDraw: Draw = isFirst ? draw.purpose(site.key) : nextDraw()
    let isLock: Bool = site.kind == .synchronization || site.kind == .exit
    guard isLock || siteDraw.below(plainSites + 1) < Self.fewSites else { return 0 }
    let least: Int = isLock ? Self.lockBudget : Self.plainBudget
    return depth * (least << siteDraw.purpose(1).below(Self.budgetSizes))
  }

  /// Takes one breakpoint hit off the node's `credit`, and returns for how many more hits the site keeps its
  /// breakpoint.
  ///
  /// `budget` is that number before this hit. Without credit, it runs out within a few hits.
  mutating func pay(from budget: Int) -> Int {
    credit = max(credit - 1, -Self.firstCredit)
    return credit > 0
      ? budget - 1 : min(budget, Self.largestBudgetInDebt) / Self.budgetDivisorInDebt
  }

  var isTurnOfLibraries: Bool { turns.isMultiple(of: Self.hitsPerLibraryRound * Self.turnsPerHit) }

  /// Counts a thread's time slice, and returns true if that has earned the node a breakpoint hit which it can spend.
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

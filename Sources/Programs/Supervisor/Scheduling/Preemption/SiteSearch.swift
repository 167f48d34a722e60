#if os(Linux)
import Determinism

/// Which functions of a node have run, and how many hits of breakpoints it can afford at their sites.
///
/// A hit costs about as much as two system calls. So a node has a credit of hits, which its system calls renew.
struct SiteSearch {
  private static let firstCredit: Int = 2_000
  private static let turnsPerHit: Int = 16
  /// So many sites other than locks are all watched; of further ones a falling share is.
  private static let fewSites: UInt64 = 500

  private var draw: Draw
  private(set) var credit: Int = 0
  /// Rare seeds multiply the credit and the budgets, so that no hit is beyond all seeds.
  private var depth: Int = 1
  /// The offsets of the functions that have run, by file.
  private var reached: [ObjectIdentifier: (known: Set<Int>, inOrder: [Int])] = [:]
  private var (plainSites, draws, turns): (UInt64, UInt64, Int) = (0, 0, 0)

  init(by draw: Draw) {
    self.draw = draw
    drawAnew(by: draw)
  }

  mutating func drawAnew(by draw: Draw) {
    self.draw = draw
    depth = 1 << (2 * min(draw.bits.trailingZeroBitCount / 3, 8))
    credit = Self.firstCredit * depth
  }

  func hasReached(_ offset: Int, of table: SiteTable) -> Bool {
    reached[ObjectIdentifier(table)]?.known.contains(offset) == true
  }

  /// False if the function has run before.
  mutating func reach(_ offset: Int, of table: SiteTable) -> Bool {
    let key: ObjectIdentifier = ObjectIdentifier(table)
    guard reached[key, default: ([], [])].known.insert(offset).inserted else { return false }
    reached[key]?.inOrder.append(offset)
    plainSites += UInt64(
      table.sites(ofFunctionAt: offset).count { $0.site.kind != .synchronization })
    return true
  }

  /// Some of the functions that have run; none without credit.
  mutating func sample(_ count: Int, of table: SiteTable) -> [Int] {
    guard credit > 0, let all = reached[ObjectIdentifier(table)]?.inOrder else { return [] }
    return all.count <= count
      ? all : (0..<count).map { _ in all[Int(nextDraw().below(UInt64(all.count)))] }
  }

  /// For how many hits a site is watched; zero for most accesses to memory in a large program.
  ///
  /// The first budget is keyed by the site alone, so that it stays when a rerun omits stalls.
  mutating func budget(of site: Site, isFirst: Bool) -> Int {
    let luck: Draw = isFirst ? draw.purpose(site.key) : nextDraw()
    let isLock: Bool = site.kind == .synchronization || site.kind == .exit
    guard isLock || luck.below(plainSites + 1) < Self.fewSites else { return 0 }
    return depth * (isLock ? 16 : 8) << luck.purpose(1).below(4)
  }

  /// Pays for a hit; returns what is left of its site's budget, which runs out soon without credit.
  mutating func pay(from budget: Int) -> Int {
    credit = max(credit - 1, -Self.firstCredit)
    return credit > 0 ? budget - 1 : min(budget, 64) / 8
  }

  var isTurnOfLibraries: Bool { turns.isMultiple(of: 16 * Self.turnsPerHit) }

  /// True at the turns that earn a hit.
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

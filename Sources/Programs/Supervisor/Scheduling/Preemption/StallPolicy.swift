#if os(Linux)
import Determinism

/// Decides which hits of sites stall, and for how long; each seed draws one way.
///
/// Computing takes no virtual time, so even a short stall lets the other threads run until they wait.
struct StallPolicy {
  private enum Way {
    /// Short stalls, independent of each other, at one in so many first hits of a lock.
    case scattered(oneIn: UInt64)
    /// Stalls of like lengths at most hits, so that threads advance in a close, random order.
    case interleaved(isAtLocksOnly: Bool)
    /// As in PCT, each thread has a priority, which drops at a few drawn hits. A low one waits longer at each lock.
    case priorities
    /// Every thread that arrives at one site waits there, while the others go on.
    case gates
  }

  /// A stall lasts a microsecond times a power of two below this one.
  private static let powers: UInt64 = 14
  /// Stalls take a tenth of the time and this much more; beyond that they are cut to `brief`.
  private static let (allowance, brief): (Int64, Int64) = (200_000_000, 40_000)

  private let way: Way
  private let draw: Draw
  private var order: StartOrder?
  /// By site: its hits, and when its gate opens.
  private var gates: [UInt64: (hits: UInt64, opening: Int64)] = [:]
  private var ranks: [UInt64: UInt64] = [:]
  private var hits: UInt64 = 0
  /// The end of the last stall, and the time by which all so far will be paid for.
  private var (busyUntil, paidAt): (Int64, Int64) = (0, 0)

  init(by draw: Draw) {
    (self.draw, order) = (draw, StartOrder(by: draw.purpose(3 << 32)))
    way =
      switch draw.below(10) {
      case 0, 1: .scattered(oneIn: 2 << draw.purpose(1).below(3))
      case 2...4: .interleaved(isAtLocksOnly: draw.purpose(1).below(3) > 0)
      case 5: .priorities
      default: .gates
      }
  }

  /// `count` is the actor's number of hits at the site, with this one, and `luck` is keyed by all three.
  mutating func stall(of actor: Actor, at site: Site, count: UInt64, by luck: Draw, now: Int64)
    -> Int64?
  {
    guard site.kind != .exit else {
      return luck.below(4) == 0 ? nil : afford(1_000 << Self.powers, at: now)
    }
    let rarity: UInt64 = site.kind == .synchronization ? 1 : site.kind == .store ? 2 : 6
    hits += 1
    if actor.isGoroutine, let length = order?.stall(of: actor, by: luck.purpose(5), now: now) {
      return afford(length, at: now)
    }
    // A long stall would cost those that go ahead their lead.
    let isAhead: Bool = actor.isGoroutine && order?.isDepthFirst == true
    switch isAhead ? .interleaved(isAtLocksOnly: true) : way {
    case .scattered(let oneIn):
      guard luck.below(oneIn * rarity * (count + 3)) < 4 else { return nil }
      return afford(Self.length(by: luck, from: 0), at: now)
    case .interleaved(let isAtLocksOnly):
      guard rarity == 1 || !isAtLocksOnly, luck.below(rarity * (count + 15)) < 16 else {
        return nil
      }
      return afford(4_000 << luck.purpose(1).below(6), at: now)
    case .priorities:
      let rank: UInt64 = ranks[actor.key] ?? draw.purpose(actor.key).below(5)
      let isNew: Bool = ranks.updateValue(rank, forKey: actor.key) == nil
      guard luck.below(rarity * (min(hits, 500) + 20)) >= 3 else {
        ranks[actor.key] = 5
        return afford(Self.length(by: luck, from: Self.powers - 2), at: now)
      }
      return rank > 0 && (isNew || rarity == 1) ? afford(1_000 << (2 * rank), at: now) : nil
    case .gates: return gate(actor, at: site, by: luck, now: now)
    }
  }

  private mutating func gate(_ actor: Actor, at site: Site, by luck: Draw, now: Int64) -> Int64? {
    var gate: (hits: UInt64, opening: Int64) = gates[site.key] ?? (0, .min)
    gate.hits += 1
    defer { gates[site.key] = gate }
    // The first thread mostly starts the others, and a large program has too many sites to close one in four.
    let odds: UInt64 =
      (site.kind == .other ? 6 : 1) * (actor.isFirst ? 2 : 1)
      * UInt64(4 + min(gates.count / 32, 20))
      * (2 * gate.hits - 1)
    if gate.opening <= now, luck.below(odds) == 0 {
      gate.opening = now + afford(Self.length(by: luck, from: Self.powers - 6), at: now)
    }
    return now < gate.opening ? gate.opening - now + Int64(luck.purpose(3).below(50_000)) : nil
  }

  /// Half of the seeds stall every restart.
  func stallOfRestart(by luck: Draw) -> Int64? {
    draw.purpose(2).happens(.percent(50)) ? Self.length(by: luck, from: Self.powers - 3) : nil
  }

  private static func length(by luck: Draw, from least: UInt64) -> Int64 {
    1_000 << (least + luck.purpose(1).below(powers - least))
  }

  /// So that stalls do not add up to a slow machine, on which timeouts expire.
  private mutating func afford(_ wanted: Int64, at now: Int64) -> Int64 {
    let length: Int64 = paidAt - now < 10 * Self.allowance ? wanted : min(wanted, Self.brief)
    paidAt = max(paidAt, now) + 10 * max(0, now + length - max(now, busyUntil))
    busyUntil = max(busyUntil, now + length)
    return length
  }
}
#endif

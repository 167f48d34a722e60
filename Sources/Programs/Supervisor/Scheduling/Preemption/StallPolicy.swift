#if os(Linux)
import Determinism

/// Decides whether a thread is delayed at a site (a lock, call or memory access that has a breakpoint), and for how
/// long, to provoke races.
///
/// An arrival is called a hit, and a delay a stall. Computing takes no virtual time, so even a short stall lets the
/// other threads run until they wait. No one strategy finds every race, so each seed draws one of four for each node.
///
/// The chance of a stall falls as 1 / n with the number of hits. So a loop of n laps gets about log n stalls: a hot
/// site cannot use up the run's time, and yet no hit is beyond all seeds. The numbers below trade the chance to hit
/// a race against the time that stalls take. A change of any of them changes what a seed does.
struct StallPolicy {
  private enum Strategy {
    /// Each arrival of a thread at a breakpoint is delayed independently, for a random time; its first arrival at a
    /// lock has a chance of 1 in `oneIn`.
    case scattered(oneIn: UInt64)
    /// Threads get short delays of similar lengths at most breakpoints, so that they advance close together in a random
    /// order.
    ///
    /// Delays of very different lengths rarely give an order that needs two thread switches.
    case interleaved(isAtLocksOnly: Bool)
    /// Each thread has a priority, which drops at a few random points; the lower it is, the longer the thread waits at
    /// each lock.
    ///
    /// This follows PCT (probabilistic concurrency testing), with delays in place of a strict order.
    case priorities
    /// A random place in the code closes for a while like a gate: every thread that arrives there waits, while the
    /// others go on.
    case gates
  }

  /// Bounds on the delays injected into threads, as exponents: n stands for 2^n microseconds.
  ///
  /// The width of a race's window is unknown, so a drawn length is uniform in its exponent.
  private enum Exponent {
    /// The exclusive upper bound on n for a random delay of 2^n µs, so the longest such delay is 8 ms.
    static let limit: UInt64 = 14
    /// The least n for the 2^n µs (256 µs) during which a place in the code blocks all arriving threads, so that
    /// several can gather there.
    static let leastOfGate: UInt64 = 8
    /// The shortest delay of a restarted server before its first instruction, as the n of 2^n µs (2 ms), so that a
    /// fault can strike before its recovery.
    static let leastOfRestart: UInt64 = 11
    /// The shortest delay of a thread that is demoted to the lowest scheduling priority, as the n of 2^n µs (4 ms).
    ///
    /// It exceeds the usual delay of a thread of any priority.
    static let leastOfDemotion: UInt64 = 12
  }

  /// How many times less likely a thread is to be delayed at a store to memory than at a lock, around which most races
  /// lie.
  private static let storeRarity: UInt64 = 2
  /// How many times less likely a thread is to be delayed at a load or a call than at a lock; most breakpoints are at
  /// loads and calls.
  private static let otherRarity: UInt64 = 6
  /// The odds, 1 in this number, that a thread which calls `exit` is not delayed, so that exiting before the other
  /// threads run is tested too.
  ///
  /// All other calls get the longest delay, since an exit would end threads that nobody joins before they could race.
  private static let unstalledExitOneIn: UInt64 = 4

  /// The number of times that a thread passes one breakpoint before its chance of a delay there has halved, in the
  /// `scattered` strategy.
  private static let scatteredHalfLife: UInt64 = 4
  /// The number of times that a thread passes one breakpoint before its chance of a delay there has halved, in the
  /// `interleaved` strategy.
  ///
  /// At a lock, that chance starts at 1.
  private static let interleavedHalfLife: UInt64 = 16
  /// The shortest delay of a thread in the `interleaved` strategy, which shuffles threads with many short delays.
  private static let shortestInterleaving: Nanoseconds = .microseconds(4)
  /// The number of delay lengths that the `interleaved` strategy picks from; each is twice the last, so the longest is
  /// 128 µs.
  private static let interleavingLengths: UInt64 = 6

  /// The lowest priority, to which the `priorities` strategy demotes a thread at random points; threads start with a
  /// random smaller number.
  ///
  /// At each lock, a thread of rank r waits 4^r µs, except that rank 0 never waits.
  private static let lowestRank: UInt64 = 5
  /// The numerator of the chance that a thread at a lock is demoted to the lowest priority, in runs that delay threads
  /// by random priorities.
  ///
  /// The denominator is `demotionOffset` plus the number of breakpoint hits so far.
  private static let demotionWeight: UInt64 = 3
  /// The constant c in the chance, 3 in c + n, that a thread at a lock is demoted to the lowest priority after n
  /// breakpoint hits.
  ///
  /// It makes that chance start at about 1 in 7.
  private static let demotionOffset: UInt64 = 20
  /// The number of breakpoint hits after which the chance of demoting a thread to the lowest priority stops falling, so
  /// that a long run still has demotions.
  private static let mostDemotionHits: UInt64 = 500

  /// The odds, 1 in this number, that a lock or store becomes a gate when a thread first reaches it: all threads that
  /// arrive there then wait for a while.
  ///
  /// That holds for a small program in the `gates` strategy; `sitesPerGateStep` makes gates rarer in a large one.
  private static let gateOneIn: Int = 4
  /// The number of distinct breakpoints reached that adds 1 to n, where 1 in n is the chance that a breakpoint holds
  /// back all arriving threads for a while.
  ///
  /// So large programs are blocked less often, and do not crawl.
  private static let sitesPerGateStep: Int = 32
  /// The most that a program's size can add to n, where 1 in n is the chance that a breakpoint holds back all arriving
  /// threads for a while.
  private static let mostGateSteps: Int = 20
  /// How many times less likely the main thread is than others to make a breakpoint block all threads for a while,
  /// since it mostly starts the others.
  private static let firstThreadRarity: UInt64 = 2
  /// The longest random extra wait of each thread that was held back at a breakpoint until a common deadline, so that
  /// such threads leave in a random order.
  private static let gateJitter: Nanoseconds = .microseconds(50)

  /// The limit on injected thread delays: they may cover 1 in this number of all virtual time, beyond which each is cut
  /// very short.
  private static let timePerStalledTime: Int64 = 10
  /// How much delay may be injected into threads beyond the long-term limit of a tenth of virtual time, so that a short
  /// test can be delayed throughout.
  private static let allowance: Nanoseconds = .milliseconds(200)
  /// The length to which a thread's delay is cut once delays have taken more than their share of time; it still changes
  /// the order of threads.
  private static let briefStall: Nanoseconds = .microseconds(40)

  private let strategy: Strategy
  private let draw: Draw
  private var order: StartOrder?
  /// For each breakpoint location in the `gates` strategy, by its key: how often threads have reached it, and until
  /// when it blocks them.
  private var gates: [UInt64: (hits: UInt64, opening: ProgramInstant)] = [:]
  /// The priority (0 is highest) of each thread or goroutine in the `priorities` strategy, by the number that
  /// identifies it, `Actor.key`.
  private var ranks: [UInt64: UInt64] = [:]
  /// How often threads have reached a point where they could be delayed, not counting calls of `exit`.
  private var hits: UInt64 = 0
  /// The virtual time at which the last of the thread delays granted so far ends.
  private var busyUntil: ProgramInstant = .start
  /// The virtual time at which the thread delays injected so far will be back within their limit of a tenth of all
  /// time.
  private var paidAt: ProgramInstant = .start

  init(by draw: Draw) {
    (self.draw, order) = (draw, StartOrder(by: draw.purpose(3 << 32)))
    strategy =
      switch draw.below(10) {
      // 20 % of the seeds, with 1 in 2, 4 or 8.
      case 0, 1: .scattered(oneIn: 2 << draw.purpose(1).below(3))
      // 30 %, two thirds of them only at locks.
      case 2...4: .interleaved(isAtLocksOnly: draw.purpose(1).below(3) > 0)
      // 10 %.
      case 5: .priorities
      // 40 %.
      default: .gates
      }
  }

  /// Returns how long to delay a thread or goroutine (`actor`) that has reached a lock, call or memory access (`site`);
  /// nil to let it go on.
  ///
  /// `count` is how often it has arrived there, including this time. `hitDraw` is a random value keyed by the actor,
  /// the site and `count`.
  mutating func stall(
    of actor: Actor, at site: Site, count: UInt64, by hitDraw: Draw, now: ProgramInstant
  ) -> Nanoseconds? {
    assert(count >= 1, "the count includes this hit")
    guard site.kind != .exit else {
      let isStalled: Bool = hitDraw.below(Self.unstalledExitOneIn) != 0
      return isStalled ? afford(Self.length(ofExponent: Exponent.limit), at: now) : nil
    }
    let rarity: UInt64 =
      site.kind == .synchronization ? 1 : site.kind == .store ? Self.storeRarity : Self.otherRarity
    hits += 1
    if actor.isGoroutine, let length = order?.stall(of: actor, by: hitDraw.purpose(5), now: now) {
      return afford(length, at: now)
    }
    // A long stall would cost the goroutines that go ahead their lead.
    let isAhead: Bool = actor.isGoroutine && order?.isDepthFirst == true
    let earlierHits: UInt64 = count - 1
    switch isAhead ? .interleaved(isAtLocksOnly: true) : strategy {
    case .scattered(let oneIn):
      let odds: UInt64 = oneIn * rarity * (earlierHits + Self.scatteredHalfLife)
      guard hitDraw.below(odds) < Self.scatteredHalfLife else { return nil }
      return afford(Self.length(by: hitDraw, from: 0), at: now)
    case .interleaved(let isAtLocksOnly):
      let odds: UInt64 = rarity * (earlierHits + Self.interleavedHalfLife)
      guard rarity == 1 || !isAtLocksOnly, hitDraw.below(odds) < Self.interleavedHalfLife else {
        return nil
      }
      let doublings: UInt64 = hitDraw.purpose(1).below(Self.interleavingLengths)
      return afford(Self.shortestInterleaving.doubled(times: doublings), at: now)
    case .priorities: return stall(byRankOf: actor, rarity: rarity, by: hitDraw, now: now)
    case .gates: return gate(actor, at: site, by: hitDraw, now: now)
    }
  }

  private mutating func stall(
    byRankOf actor: Actor, rarity: UInt64, by hitDraw: Draw, now: ProgramInstant
  ) -> Nanoseconds? {
    let rank: UInt64 = ranks[actor.key] ?? draw.purpose(actor.key).below(Self.lowestRank)
    let isNew: Bool = ranks.updateValue(rank, forKey: actor.key) == nil
    let odds: UInt64 = rarity * (min(hits, Self.mostDemotionHits) + Self.demotionOffset)
    guard hitDraw.below(odds) >= Self.demotionWeight else {
      ranks[actor.key] = Self.lowestRank
      return afford(Self.length(by: hitDraw, from: Exponent.leastOfDemotion), at: now)
    }
    guard rank > 0, isNew || rarity == 1 else { return nil }
    return afford(Self.length(ofExponent: 2 * rank), at: now)
  }

  private mutating func gate(_ actor: Actor, at site: Site, by hitDraw: Draw, now: ProgramInstant)
    -> Nanoseconds?
  {
    var gate: (hits: UInt64, opening: ProgramInstant) = gates[site.key] ?? (0, .distantPast)
    gate.hits += 1
    defer { gates[site.key] = gate }
    let ofKind: UInt64 = site.kind == .other ? Self.otherRarity : 1
    let ofActor: UInt64 = actor.isFirst ? Self.firstThreadRarity : 1
    let ofProgram: Int =
      Self.gateOneIn + min(gates.count / Self.sitesPerGateStep, Self.mostGateSteps)
    // 1, 3, 5 and so on, which favours the first hit of a site.
    let ofHit: UInt64 = 2 * gate.hits - 1
    if gate.opening <= now, hitDraw.below(ofKind * ofActor * UInt64(ofProgram) * ofHit) == 0 {
      gate.opening = now + afford(Self.length(by: hitDraw, from: Exponent.leastOfGate), at: now)
    }
    guard now < gate.opening else { return nil }
    let jitter: UInt64 = hitDraw.purpose(3).below(UInt64(Self.gateJitter.count))
    return (gate.opening - now) + Nanoseconds(Int64(jitter))
  }

  /// Returns how long a restarted server is delayed before its first instruction, or nil if it starts at once.
  ///
  /// Half of the seeds delay every restart on this simulated machine, and the others none.
  func stallOfRestart(by hitDraw: Draw) -> Nanoseconds? {
    draw.purpose(2).happens(.percent(50))
      ? Self.length(by: hitDraw, from: Exponent.leastOfRestart) : nil
  }

  private static func length(ofExponent exponent: UInt64) -> Nanoseconds {
    Nanoseconds.microseconds(1).doubled(times: exponent)
  }

  /// Picks a random delay of 2^n microseconds for a thread, where n is at least `least`.
  private static func length(by hitDraw: Draw, from least: UInt64) -> Nanoseconds {
    length(ofExponent: least + hitDraw.purpose(1).below(Exponent.limit - least))
  }

  /// Counts a thread's delay against the share of time that delays may take, and returns its length: `wanted`, or less
  /// if that share is used up.
  ///
  /// Otherwise delays would add up to a slow machine, on which timeouts expire. Overlapping delays count once.
  private mutating func afford(_ wanted: Nanoseconds, at now: ProgramInstant) -> Nanoseconds {
    assert(wanted > .zero, "a stall takes time")
    let isAffordable: Bool = paidAt - now < Self.allowance * Self.timePerStalledTime
    let length: Nanoseconds = isAffordable ? wanted : min(wanted, Self.briefStall)
    let end: ProgramInstant = now + length
    let added: Nanoseconds = max(.zero, end - max(now, busyUntil))
    paidAt = max(paidAt, now) + added * Self.timePerStalledTime
    busyUntil = max(busyUntil, end)
    return length
  }
}
#endif

#if os(Linux)
import Determinism

/// Decides whether a thread that arrives at a `Site` is delayed there, and for how long, in order to provoke races.
///
/// An arrival is called a hit, and a delay a stall. Computing takes no virtual time, so even a short stall lets the
/// other threads run until they wait. No one strategy finds every race, so each seed draws one of four for each node.
///
/// The chance of a stall falls as 1 / n with the number of hits. So a loop of n laps gets about log n stalls: a hot
/// site cannot use up the run's time, and yet no hit is beyond all seeds. The numbers below trade the chance to hit
/// a race against the time that stalls take. A change of any of them changes what a seed does.
struct StallPolicy {
  private enum Strategy {
    /// Independent stalls of any length; a thread's first arrival at a lock stalls with a chance of 1 in `oneIn`.
    case scattered(oneIn: UInt64)
    /// Short stalls of similar lengths at most arrivals at sites, so that threads advance in a close, random order.
    ///
    /// Stalls of very different lengths rarely give an order that needs two thread switches.
    case interleaved(isAtLocksOnly: Bool)
    /// Each thread has a priority, which drops at a few random points; the lower it is, the longer the thread waits at
    /// each lock.
    ///
    /// This follows PCT (probabilistic concurrency testing), with delays in place of a strict order.
    case priorities
    /// A site closes for a while like a gate: every thread that arrives waits there, while the others go on.
    case gates
  }

  /// The lengths of stalls, as exponents: 0 stands for a microsecond, and each step doubles that.
  ///
  /// The width of a race's window is unknown, so a drawn length is uniform in its exponent.
  private enum Exponent {
    /// Drawn exponents are below this, so the longest drawn stall is 8 ms.
    static let limit: UInt64 = 14
    /// A gate stays closed for at least 256 µs, so that further threads can arrive at it.
    static let leastOfGate: UInt64 = 8
    /// A restarted server is delayed for at least 2 ms, so that a fault has time to strike before the recovery.
    static let leastOfRestart: UInt64 = 11
    /// A thread whose priority drops waits for at least 4 ms, longer than any priority makes a thread wait.
    static let leastOfDemotion: UInt64 = 12
  }

  /// How many times rarer stalls are at a store than at a lock, around which most races lie.
  private static let storeRarity: UInt64 = 2
  /// How many times rarer stalls are at a load or a call than at a lock; most sites are of these kinds.
  private static let otherRarity: UInt64 = 6
  /// One call of `exit` in this many is not stalled, so that the order in which the exit comes first is tested too.
  ///
  /// The others get the longest stall, since an exit would end threads that nobody joins before they could race.
  private static let unstalledExitOneIn: UInt64 = 4

  /// Under `scattered`, the number of a thread's arrivals at a site after which the chance of a stall has halved.
  private static let scatteredHalfLife: UInt64 = 4
  /// Under `interleaved`, the number of a thread's arrivals at a site after which the chance of a stall has halved.
  ///
  /// At a lock, that chance starts at 1.
  private static let interleavedHalfLife: UInt64 = 16
  /// The shortest stall under the `interleaved` strategy.
  private static let shortestInterleaving: Nanoseconds = .microseconds(4)
  /// The number of stall lengths under `interleaved`; each is twice the last, so the longest is 128 µs.
  private static let interleavingLengths: UInt64 = 6

  /// The rank of a thread whose priority has dropped, under `priorities`; threads start with a random smaller rank.
  ///
  /// Rank 0 never waits, and rank r waits 4^r µs.
  private static let lowestRank: UInt64 = 5
  /// Under `priorities`, a thread's priority drops at a lock with a chance of this number in `hits + demotionOffset`.
  private static let demotionWeight: UInt64 = 3
  /// The offset added to `hits` under `priorities`, which keeps the first chances of a priority drop to about 1 in 7.
  private static let demotionOffset: UInt64 = 20
  /// The value of `hits` at which the chance of a priority drop stops falling, so that a long run still has drops.
  private static let mostDemotionHits: UInt64 = 500

  /// Under `gates`, the first arrival at a lock or a store closes that site for a while with a chance of 1 in this.
  ///
  /// That holds for a small program; see `sitesPerGateStep`.
  private static let gateOneIn: Int = 4
  /// Under `gates`, the number of distinct sites reached that adds 1 to `gateOneIn`, so that large programs do not
  /// crawl.
  private static let sitesPerGateStep: Int = 32
  /// The most that `sitesPerGateStep` can add to `gateOneIn`.
  private static let mostGateSteps: Int = 20
  /// Under `gates`, how many times more rarely the first thread closes a site, since it mostly starts the others.
  private static let firstThreadRarity: UInt64 = 2
  /// The longest extra wait of a thread after a closed site opens, so that the waiting threads leave in a random order.
  private static let gateJitter: Nanoseconds = .microseconds(50)

  /// In the long run, some thread is in a full-length stall for at most one part in this many of the time.
  private static let timePerStalledTime: Int64 = 10
  /// How far the stalled time may run ahead of the share that `timePerStalledTime` sets, so that a short test can be
  /// stalled throughout.
  private static let allowance: Nanoseconds = .milliseconds(200)
  /// The length to which stalls are cut once the allowance is spent; it still changes the order of threads.
  private static let briefStall: Nanoseconds = .microseconds(40)

  private let strategy: Strategy
  private let draw: Draw
  private var order: StartOrder?
  /// The state of each site under `gates`, by the site's key: how often threads have arrived, and when it opens again.
  private var gates: [UInt64: (hits: UInt64, opening: ProgramInstant)] = [:]
  /// The priority rank (0 is highest) of each thread or goroutine under `priorities`, by the key of its `Actor`.
  private var ranks: [UInt64: UInt64] = [:]
  /// The number of arrivals of threads at all sites except calls of `exit`.
  private var hits: UInt64 = 0
  /// When the last of the stalls so far ends.
  private var busyUntil: ProgramInstant = .start
  /// The instant at which the stalls so far will be back within the share of time that `timePerStalledTime` allows.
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

  /// Returns how long a thread or goroutine is stalled at a site, or nil if it passes.
  ///
  /// `count` is how often the actor has arrived at the site, including this time. `hitDraw` is a random value keyed by
  /// the actor, the site and `count`.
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
  /// Half of the seeds delay every restart of the node, and the others none.
  func stallOfRestart(by hitDraw: Draw) -> Nanoseconds? {
    draw.purpose(2).happens(.percent(50))
      ? Self.length(by: hitDraw, from: Exponent.leastOfRestart) : nil
  }

  private static func length(ofExponent exponent: UInt64) -> Nanoseconds {
    Nanoseconds.microseconds(1).doubled(times: exponent)
  }

  /// Draws a random stall length of 2^n microseconds, where n is at least `least`.
  private static func length(by hitDraw: Draw, from least: UInt64) -> Nanoseconds {
    length(ofExponent: least + hitDraw.purpose(1).below(Exponent.limit - least))
  }

  /// Books a stall and returns its length, which is cut short if stalls have had more than their share of the time.
  ///
  /// Otherwise stalls would add up to a slow machine, on which timeouts expire. Overlapping stalls count once.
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

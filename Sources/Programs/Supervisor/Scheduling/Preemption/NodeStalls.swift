#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Decides and records the delays (stalls) injected into single threads of one simulated machine (node) to provoke
/// races; it survives the machine's crashes.
///
/// A stall is identified by its place in the code, its thread and that thread's count of arrivals there, so that a
/// rerun can keep some stalls and omit the others.
final class NodeStalls {
  /// The number of time slices that other threads may get while one is deliberately starved; then it is released, since
  /// they are probably polling for it.
  private static let mostTurnsOfOthers: Int = 2_000
  /// The most functions that are recorded as run by other threads while one thread is delayed; a failure's report names
  /// only the first few.
  private static let mostRivals: Int = 4
  /// The bits of a stall's key under a scenario with variations, where keys appear in replay commands.
  private static let shortKey: UInt64 = (1 << 40) - 1

  /// What stands in for a code location when a thread is delayed anywhere else than at a breakpoint.
  enum Place: UInt64 {
    case birth, turn, restart, timeout, reading, tick
  }

  /// The stalls of each test, which take the place of `slowness` under a scenario with variations.
  private(set) var tests: TestStalls?
  private let hasVariations: Bool
  /// The lengths of the stalls that the scenario lists, by their keys; nil if it leaves them to the seed.
  private let fixed: [UInt64: RawDuration]?
  /// When the last stall that was granted is over.
  private(set) var lastEnd: ProgramInstant = .distantPast
  var search: SiteSearch
  var lines: StallLines = StallLines()
  private var policy: StallPolicy
  private var slowness: Slowness?
  /// The thread that was last delayed before a time slice, and how many slices other threads have had since.
  private var starved: (thread: pid_t, turns: Int)?
  private var draw: Draw
  private let node: Int
  private var counts: [SIMD2<UInt64>: UInt64] = [:]
  /// The injected thread delays that are still in progress, each with its index in the run's recording, the ID of the
  /// delayed thread or goroutine, and its end.
  private var open: [(index: Int, actor: UInt64, end: ProgramInstant)] = []
  private var actors: ActorLog = ActorLog()

  init(of node: Int, in plan: HostPlan, seed: UInt64) {
    (self.node, draw) = (node, Self.draw(of: node, from: seed))
    (policy, search) = (StallPolicy(by: draw.purpose(1)), SiteSearch(by: draw.purpose(2)))
    hasVariations = plan.conditions != nil
    fixed = plan.conditions?.stalls.map { Dictionary($0.map { ($0.key, $0.length.count) }) { $1 } }
    chooseLoad(by: plan, seed: seed)
  }

  private func chooseLoad(by plan: HostPlan, seed: UInt64) {
    guard plan.breakpoints.slowNodes.contains(node) else { return }
    tests = plan.conditions.map {
      TestStalls(for: self, under: $0, of: plan.runners, by: draw.purpose(3))
    }
    slowness = tests == nil ? Slowness(of: seed) : nil
  }

  /// Draws the stalls at breakpoints anew, and counts hits from zero, when another test begins.
  func beginWindow(by draw: Draw) {
    (self.draw, policy) = (draw, StallPolicy(by: draw.purpose(1)))
    counts.removeAll(keepingCapacity: true)
  }

  private static func draw(of node: Int, from seed: UInt64) -> Draw {
    Randomness(seed: seed).draw(.nodeChoice, 7 << 32 | UInt64(node), 1)
  }

  /// Redoes the random choices of how to delay threads from a run's own seed, when the run resumes from a boot that
  /// several seeds share.
  func drawAnew(from seed: UInt64, by plan: HostPlan, in kernel: SimulatedKernel?) {
    draw = Self.draw(of: node, from: seed)
    policy = StallPolicy(by: draw.purpose(1))
    search.drawAnew(by: draw.purpose(2))
    guard let tests, let kernel else { return chooseLoad(by: plan, seed: seed) }
    tests.drawAnew(by: draw.purpose(3), in: kernel)
  }

  /// Returns how long to delay a thread or goroutine (`actor`) that has reached a lock, call or memory access (`site`),
  /// and records that; nil to let it go on.
  ///
  /// `isManaged` says that it is a goroutine or a thread of Python or Java, whose runtime also has threads of its own,
  /// which reach no such places.
  func stall(of actor: Actor, at site: Site, isManaged: Bool, in kernel: SimulatedKernel)
    -> Nanoseconds?
  {
    guard !kernel.clock.isStopped, tests?.isOverBudget != true else { return nil }
    noteRival(actor, in: site.function, of: kernel)
    if hasVariations, let capture = kernel.host?.capture {
      actors.note(actor.key, at: site, beside: open.map(\.actor), in: capture)
    }
    let (count, hitDraw): (UInt64, Draw) = count(actor, at: site.key)
    let slow: Nanoseconds? =
      tests?.stall(atSiteOf: actor, at: kernel.clock.now, by: hitDraw.purpose(4))
      ?? (isManaged ? slowness?.stall(atSiteOf: actor, by: hitDraw.purpose(4)) : nil)
    let wanted: Nanoseconds? =
      slow ?? policy.stall(of: actor, at: site, count: count, by: hitDraw, now: kernel.clock.now)
    return grant(
      wanted, as: hitDraw.bits, to: actor, at: "in `\(site.function)`", in: kernel,
      site: site
    )
  }

  /// Notes that a thread was created or has called `exec`, at which point it may be picked at random to be starved of
  /// CPU.
  func noteStart(of thread: TracedThread, in kernel: SimulatedKernel) {
    let isSibling: Bool = thread.identifier != thread.process.identifier
    if isSibling { kernel.noteRuntime(of: thread, isPreempted: false) }
    // Go's threads are its runtime's, and its goroutines start at their sites.
    guard canStarve(thread), !isSibling || thread.process.code.first?.sites?.preemptionField == nil
    else { return }
    tests?.renewIfDue(in: kernel)
    let actor: Actor = Actor(thread)
    let hitDraw: Draw = draw(for: actor, at: .birth)
    if let tests {
      let wanted: Nanoseconds? = tests.headStart(of: thread, by: hitDraw)
      guard let length = grant(wanted, as: hitDraw.bits, to: actor, at: "at its start", in: kernel)
      else { return }
      return thread.stall(until: kernel.clock.now + length)
    }
    slowness?.noteStart(of: thread, by: hitDraw)
    // First its parent comes to whatever that does next.
    guard slowness?.isSlow(thread) == true else { return }
    thread.stall(until: kernel.clock.now + Slowness.headStart)
  }

  private func canStarve(_ thread: TracedThread) -> Bool {
    (slowness != nil || tests?.isOverBudget == false) && !thread.process.traits.isTool
  }

  /// Delays a restarted server before its first instruction, for some seeds, and returns whether it did.
  ///
  /// Loading takes no virtual time, so no fault could otherwise end a server before it has begun its recovery.
  private func holdsRestart(of thread: TracedThread, in kernel: SimulatedKernel) -> Bool {
    guard let host = kernel.host, host.failpoints.hasBooted, host.plan.breakpoints.preempts,
      !host.plan.breakpoints.slowNodes.contains(node)
    else { return false }
    let hitDraw: Draw = draw(for: Actor(thread), at: .restart)
    guard
      let length = grant(
        policy.stallOfRestart(by: hitDraw), as: hitDraw.bits, to: Actor(thread), at: "at its start",
        in: kernel)
    else { return false }
    thread.stall(until: kernel.clock.now + length)
    return true
  }

  /// Decides whether to inject a delay before the time slice of a thread that the scheduler has picked; returns true if
  /// the thread has to wait.
  func holds(_ thread: TracedThread, in kernel: SimulatedKernel) -> Bool {
    guard exchange(&kernel.hasHadTurn, with: true) else {
      return holdsRestart(of: thread, in: kernel)
    }
    guard canStarve(thread), !exchange(&thread.hasWaitedForTurn, with: false) else { return false }
    guard kernel.clock.isStopped || tests?.delays(thread, in: kernel) != true else {
      thread.hasWaitedForTurn = true
      return true
    }
    guard thread.call?.hasWaited != true || thread.call?.result != nil,
      kernel.table.threads.count > 1
    else { return false }
    releaseIfPolled(in: kernel)
    let (actor, call): (Actor, String?) = (Actor(thread), thread.call?.row.name)
    let (turn, hitDraw): (UInt64, Draw) = count(actor, at: Place.turn.rawValue)
    let wanted: Nanoseconds? =
      tests?.stall(beforeTurnOf: thread, in: kernel, by: hitDraw)
      ?? slowness?.stall(beforeTurnOf: thread, among: kernel.table.threads, by: hitDraw)
    let isFirst: Bool = tests != nil && turn == 1 && call == nil
    let location: String =
      call.map { "at its call of `\($0)`" }
      ?? (isFirst ? "at its start" : "between two system calls")
    guard let length = grant(wanted, as: hitDraw.bits, to: actor, at: location, in: kernel) else {
      return false
    }
    (thread.hasWaitedForTurn, starved) = (true, (thread.virtualIdentifier, 0))
    thread.stall(until: kernel.clock.now + length)
    return true
  }

  /// Decides whether a thread is delayed right after its futex call has woken another thread; returns true if so.
  ///
  /// This is needed because the waking thread may not be scheduled again before the woken one needs its work.
  func holds(_ thread: TracedThread, after treatment: Treatment, in kernel: SimulatedKernel) -> Bool
  {
    guard canStarve(thread), case .answer(let woken) = treatment, woken > 0,
      thread.call?.row.name == "futex",
      thread.call?.result == nil
    else { return false }
    thread.call?.result = woken
    return holds(thread, in: kernel)
  }

  /// Ends the delay of a deliberately starved thread early, and starves no more, once the other threads have had
  /// `mostTurnsOfOthers` time slices.
  ///
  /// They are then probably polling for it, and a delay of seconds would cost millions of system calls.
  private func releaseIfPolled(in kernel: SimulatedKernel) {
    starved?.turns += 1
    guard let (identifier, turns) = starved, turns > Self.mostTurnsOfOthers else { return }
    starved = nil
    guard let thread = kernel.table.thread(named: identifier), thread.hasWaitedForTurn else {
      return
    }
    thread.stall(until: kernel.clock.now)
    slowness?.end()
    tests?.window.starved[thread.number] = 0
  }

  /// Counts an arrival of a thread at a place, and returns the random value that is keyed by both and by the count.
  func draw(for actor: Actor, at place: Place) -> Draw { count(actor, at: place.rawValue).hitDraw }

  private func count(_ actor: Actor, at site: UInt64) -> (count: UInt64, hitDraw: Draw) {
    let key: SIMD2<UInt64> = SIMD2(site, tests?.window.key(of: actor) ?? actor.key)
    let count: UInt64 = counts[key, default: 0] + 1
    counts[key] = count
    return (count, draw.purpose(site).purpose(key.y).purpose(count))
  }

  /// Returns the length of the stall with a key, which is `wanted` unless the run's stalls are given, and records it.
  ///
  /// `isOfNode` says that all threads of the node wait, and not only the actor.
  func grant(
    _ wanted: Nanoseconds?, as bits: UInt64, to actor: Actor, isOfNode: Bool = false,
    isTick: Bool = false,
    at location: @autoclosure () -> String, in kernel: SimulatedKernel,
    site: Site? = nil
  ) -> Nanoseconds? {
    assert(wanted.map { $0 > .zero } ?? true, "a stall takes time")
    // A rerun has exactly the stalls that it was given.
    let key: UInt64 = hasVariations ? bits & Self.shortKey : bits
    let given: Nanoseconds?? = (kernel.instruments.stalls ?? fixed).map {
      $0[key].map { Nanoseconds($0) }
    }
    guard let length = given ?? wanted else { return nil }
    lastEnd = max(lastEnd, kernel.clock.now + length)
    if !isTick { tests?.noteStall(in: kernel) }
    let location: String = location()
    kernel.log?.notePreemption(
      of: actor.thread, saying: "for \(length.count / 1_000) us \(location)")
    if let capture = kernel.host?.capture, capture.stalls.count < CapturedStall.mostRecorded {
      open.append((capture.stalls.count, actor.key, kernel.clock.now + length))
      let source: (@Sendable () -> String?)? = site?.source
      let name: String = isOfNode ? "every thread" : actor.name
      var stall: CapturedStall = CapturedStall(
        key, of: name, on: node, at: capture.stamp(), for: length.count
      ) {
        location + (source?().map { " (\($0))" } ?? "")
      }
      (stall.start, stall.test) = (kernel.clock.now.raw, tests?.window.test)
      (stall.isOfNode, stall.isTick, stall.function) = (isOfNode, isTick, site?.function)
      capture.stalls.append(stall)
      lines.noteStall(of: actor.thread, in: kernel)
      actors.noteStall(at: capture.stalls.count - 1, of: actor.key, in: capture)
    }
    return length
  }

  /// Records the first entry into a function, which tells a test's thread even if no site of that is watched.
  func noteEntry(
    of actor: @autoclosure () -> Actor, into function: String, in kernel: SimulatedKernel
  ) {
    guard hasVariations, let capture = kernel.host?.capture, CapturedActor.isOwn(function) else {
      return
    }
    let held: [UInt64] = open.filter { $0.end > kernel.clock.now }.map(\.actor)
    actors.note(actor().key, in: function, beside: held, in: capture)
  }

  func noteRival(_ actor: Actor, in function: String, of kernel: SimulatedKernel) {
    guard !open.isEmpty, let capture = kernel.host?.capture else { return }
    open.removeAll { $0.end <= kernel.clock.now }
    for (index, held, _) in open
    where held != actor.key && capture.stalls[index].rivals.count < Self.mostRivals
      && !capture.stalls[index].rivals.contains(where: { $0.function == function })
    {
      capture.stalls[index].rivals.append((actor.name, function))
    }
  }
}
#endif

#if os(Linux)
import Determinism
import OrreryLinux

/// Sets breakpoints at the locks, calls and memory accesses (sites) of the functions that a program runs, and makes
/// threads wait there to provoke races.
///
/// `NodeStalls` decides which threads wait, and for how long.
///
/// Once the program has a second thread, every function gets a breakpoint for its first entry, which sets the
/// breakpoints at its sites. A delayed (held) thread stands before its breakpoint, and so hits that again when it goes
/// on.
///
/// No race is sought in a Go test without a rival (`GoRivals`), nor in a test that `TestStalls` leaves alone. No
/// breakpoint is set then, and each that still stands is lifted at its next hit, until the search goes on.
final class SiteWatch {
  enum Verdict {
    case passes(keepsBreakpoint: Bool)
    case isHeld(Preemptor.Outcome)
  }

  private struct Hold {
    let actor: UInt64
    let address: Int
    let span: Range<ProgramInstant>
  }

  /// The most goroutines that are delayed at breakpoints at once.
  ///
  /// Each hits its breakpoint again whenever another does, so more would be slow.
  private static let mostGoroutinesHeld: Int = 8
  /// The shortest sleep of an OS thread whose goroutine is being delayed at a breakpoint; each waking costs a
  /// breakpoint hit.
  private static let leastSlice: Nanoseconds = .microseconds(20)
  /// How long a thread whose goroutine is delayed at a breakpoint sleeps at first; later it sleeps for half of the time
  /// since the delay began.
  ///
  /// Its other goroutines cannot run meanwhile, so longer sleeps would save hits but delay those too.
  private static let firstSlice: Nanoseconds = .milliseconds(1)
  /// How long the record of a delay at a breakpoint is kept after the delay ends, if the thread or goroutine never
  /// resumes, as when its process has ended.
  private static let holdExpiry: Nanoseconds = .seconds(1)
  /// How many random functions get their used-up breakpoints back when a thread is created, since the new thread may
  /// race with any code that has run.
  private static let functionsPerBirth: Int = 32
  /// How many extra hits a breakpoint that is due for removal may take while a goroutine is still being delayed at it.
  private static let mostOverdraft: Int = 32
  /// The most callers of a goroutine that get their sites when its first rival appears.
  private static let mostCallers: Int = 64

  private unowned let kernel: SimulatedKernel
  private let stalls: NodeStalls
  private var holds: [Hold] = []

  init(of kernel: SimulatedKernel, granting stalls: NodeStalls) {
    (self.kernel, self.stalls) = (kernel, stalls)
  }

  private func seeksRaces(inFile index: Int, of process: TracedProcess) -> Bool {
    stalls.tests?.seeksRaces != false && process.code[index].rivals?.arePresent != false
  }

  func beginTurn(of thread: TracedThread) {
    guard kernel.table.threads.count > 1, stalls.tests?.seeksRaces != false else { return }
    let (process, hasEarned): (TracedProcess, Bool) = (thread.process, stalls.search.noteTurn())
    let hasNews: Bool = process.threadsSeen != kernel.table.births
    guard hasEarned || hasNews || process.hasDormantSites && kernel.table.mayAct(besides: thread)
    else { return }
    (process.threadsSeen, process.hasDormantSites) = (kernel.table.births, false)
    let hasSiblings: Bool = kernel.table.hasSiblings(thread)
    for index in process.code.indices where hasSiblings || !process.code[index].table.own.isEmpty {
      guard seeksRaces(inFile: index, of: process) else { continue }
      renew(
        &process.code[index], functions: hasNews ? Self.functionsPerBirth : hasEarned ? 1 : 0,
        in: thread)
    }
    // Most calls of a library's locks are sites themselves, if the program has any.
    guard
      hasNews || stalls.search.isTurnOfLibraries
        || process.code.first?.sites?.entries.isEmpty == true
    else { return }
    // The hooks of a runtime know better where its threads may switch.
    guard hasSiblings, stalls.search.credit > 0, process.runtime?.hasHooks != true else { return }
    // An interpreter's own threads are no rivals of a test, and Node.js has no others.
    if let runtime = process.runtime, let use = stalls.tests?.uses.last {
      guard !runtime.isNode, use.touches.contains(.rivals) else { return }
    }
    for index in process.code.indices {
      arm(process.code[index].sites?.libraryLocks ?? [], of: &process.code[index], in: thread)
    }
  }

  /// Sets the breakpoints of a Go program, in which a thread has just given the present test a rival.
  ///
  /// The goroutine is past the entries of the functions that it is in, so its frame pointers have to name them.
  func wake(inFile index: Int, by thread: TracedThread) {
    let process: TracedProcess = thread.process
    guard seeksRaces(inFile: index, of: process), let table = process.code[index].sites else {
      return
    }
    renew(&process.code[index], functions: 0, in: thread)
    var caller: Int? = thread.registers.returnAddress { thread.read(Pointer($0)) }
    var frame: Int = thread.registers.framePointer
    for _ in 0..<Self.mostCallers {
      if let caller, process.code[index].addresses.contains(caller),
        let function = process.code[index].table.goFunction(
          around: caller - process.code[index].shift)
      {
        enter(function.offset, of: table, in: &process.code[index], by: thread)
      }
      guard let words: [Int] = thread.read(2, at: Pointer(frame)) else { return }
      (frame, caller) = (words[0], words[1])
    }
  }

  /// Sets the breakpoints at the sites of a function, if an offset is its entry and it has not run before.
  private func enter(
    _ offset: Int, of table: SiteTable, in code: inout LoadedCode, by thread: TracedThread
  ) {
    guard let entry = table.entry(at: offset), stalls.search.reach(offset, of: table) else {
      return
    }
    stalls.noteEntry(of: Actor(thread, in: table), into: entry.name, in: kernel)
    arm(table.sites(ofFunctionAt: offset), of: &code, in: thread, isFirst: true)
  }

  private func renew(_ code: inout LoadedCode, functions count: Int, in thread: TracedThread) {
    guard let table = code.sites else { return }
    if !code.isWatched {
      code.isWatched = true
      code.plant(
        at: table.entries.filter { !stalls.search.hasReached($0.offset, of: table) }, in: thread)
    }
    code.plant(at: code.dormant.values.sorted { $0.offset < $1.offset }, in: thread)
    code.dormant = [:]
    for offset in stalls.search.sample(count, of: table) {
      arm(table.sites(ofFunctionAt: offset), of: &code, in: thread)
    }
  }

  private func arm(
    _ sites: [SiteTable.Placed], of code: inout LoadedCode, in thread: TracedThread,
    isFirst: Bool = false
  ) {
    var armed: [CodeFunction] = []
    for (site, instruction) in sites where code.budgets[instruction.offset] == nil {
      let budget: Int = stalls.search.budget(of: site, isFirst: isFirst)
      guard budget > 0 else { continue }
      code.budgets[instruction.offset] = budget
      armed.append(instruction)
    }
    code.plant(at: armed.sorted { $0.offset < $1.offset }, in: thread)
  }

  /// Handles a thread's hit of a breakpoint, and returns whether the thread is delayed there or may go on.
  ///
  /// `index` selects one of its process's executable or library files, and `offset` is the breakpoint's position in
  /// that file.
  func hit(at offset: Int, inFile index: Int, by thread: TracedThread) -> Verdict {
    let process: TracedProcess = thread.process
    guard let table = process.code[index].sites else { return .passes(keepsBreakpoint: false) }
    guard seeksRaces(inFile: index, of: process) else {
      let isArmed: Bool = process.code[index].budgets[offset] != nil
      process.code[index].dormant[offset] =
        isArmed ? table.site(at: offset)?.code : table.entry(at: offset)
      process.hasDormantSites = true
      return .passes(keepsBreakpoint: false)
    }
    guard process.code[index].isWatched else { return .passes(keepsBreakpoint: false) }
    enter(offset, of: table, in: &process.code[index], by: thread)
    guard let budget = process.code[index].budgets[offset],
      let (site, instruction) = table.site(at: offset),
      process.code[index].dormant[offset] == nil
    else { return .passes(keepsBreakpoint: false) }
    stalls.tests?.countStops(1, of: thread, in: kernel)
    let (actor, address): (Actor, Int) = (Actor(thread, in: table), thread.registers.instruction)
    let hasRival: Bool = actor.isGoroutine || kernel.table.mayAct(besides: thread)
    let left: Int = stalls.search.pay(from: budget)
    if let outcome = hold(
      actor, at: budget > 0 && hasRival ? called(site, of: table, by: thread) : nil)
    {
      return .isHeld(outcome)
    }
    // Goroutines are held only while their breakpoint stands, but a hot loop must not pay for that for ever.
    let isAwaited: Bool = budget > -Self.mostOverdraft && holds.contains { $0.address == address }
    guard left > 0 || isAwaited else {
      process.code[index].budgets[offset] = nil
      holds.removeAll { $0.address == address }
      return .passes(keepsBreakpoint: false)
    }
    process.code[index].budgets[offset] = min(left, budget - 1)
    guard !hasRival else { return .passes(keepsBreakpoint: true) }
    process.code[index].dormant[offset] = instruction
    process.hasDormantSites = true
    return .passes(keepsBreakpoint: false)
  }

  /// Returns the code location to which a breakpoint hit is attributed: the breakpoint's own (`site`), or for a
  /// library's lock function a separate location for each caller.
  ///
  /// For such a function, it is nil if the caller is unknown, or if the calling instruction can have a breakpoint of
  /// its own.
  private func called(_ site: Site, of table: SiteTable, by thread: TracedThread) -> Site? {
    guard table.entries.isEmpty, site.kind != .exit else { return site }
    guard let caller = thread.registers.returnAddress(reading: { thread.read(Pointer($0)) }),
      let code = thread.process.code.first(where: { $0.addresses.contains(caller) }),
      code.sites?.entries.isEmpty == true
    else { return nil }
    return Site(
      kind: site.kind, key: site.key &+ UInt64(caller - code.shift),
      function: "\(site.function) of \(code.table.name)")
  }

  /// Begins or continues the delay of a thread or goroutine that has hit a breakpoint; returns what the scheduler is to
  /// do with the thread, or nil if it is not delayed.
  private func hold(_ actor: Actor, at site: Site?) -> Preemptor.Outcome? {
    let (now, thread): (ProgramInstant, TracedThread) = (kernel.clock.now, actor.thread)
    if let index = holds.firstIndex(where: { $0.actor == actor.key }) {
      guard now < holds[index].span.upperBound, actor.isGoroutine else {
        holds.remove(at: index)
        if let site { stalls.noteRival(actor, in: site.function, of: kernel) }
        return nil
      }
      thread.stall(until: now + slice(of: holds[index], at: now))
      actor.yield(in: kernel)
      return .isPreempted
    }
    holds.removeAll { $0.span.upperBound + Self.holdExpiry < now }
    guard let site, !actor.isGoroutine || holds.count < Self.mostGoroutinesHeld,
      let length = stalls.stall(of: actor, at: site, isManaged: actor.isGoroutine, in: kernel)
    else { return nil }
    assert(!holds.contains { $0.actor == actor.key }, "an actor is held at one site at most")
    holds.append(
      Hold(actor: actor.key, address: thread.registers.instruction, span: now..<now + length))
    if actor.isGoroutine { actor.yield(in: kernel) } else { thread.stall(until: now + length) }
    return actor.isGoroutine ? .goesOn : .isPreempted
  }

  /// Returns how long the thread of a goroutine that is delayed at a breakpoint sleeps before the goroutine is asked to
  /// yield again.
  ///
  /// A delayed goroutine returns to its breakpoint whenever no other can run, so time has to pass for its thread.
  private func slice(of hold: Hold, at now: ProgramInstant) -> Nanoseconds {
    assert(now < hold.span.upperBound, "the hold is not over")
    let wanted: Nanoseconds = min(
      hold.span.upperBound - now, max(Self.firstSlice, (now - hold.span.lowerBound) / 2))
    return holds.reduce(wanted) { (shortest: Nanoseconds, other: Hold) in
      let distance: Nanoseconds = Nanoseconds(abs((other.span.upperBound - now).count))
      return min(shortest, max(distance, Self.leastSlice))
    }
  }
}
#endif

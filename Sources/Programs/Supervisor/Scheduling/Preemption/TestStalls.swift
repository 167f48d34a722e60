#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Stalls each test of a test program as a loaded machine would, under a scenario with variations.
///
/// It is told where tests begin, and gives every test a `TestWindow` with a budget of its own. `NodeStalls` asks it
/// in place of `Slowness`, and grants what it wants.
final class TestStalls {
  /// The number of thread starts after which a window ends, if the runner announces no tests.
  private static let birthsPerWindow: Int = 8
  /// The number of timeouts after which such a window ends, once its stalls have taken a small part of its time.
  private static let timeoutsPerWindow: Int = 4
  /// That small part, as 1 in this number.
  private static let timePerStalledTime: Int64 = 4
  /// The chance that a test gets the larger budget, in a run that has one.
  private static let overloadShare: Ratio = .percent(50)
  /// The chance that the functions of a test are searched for races as if it were the first of its program.
  ///
  /// That costs up to a tenth of a second of real time for each test with a rival.
  private static let freshSearchShare: Ratio = Ratio(1, in: 8)
  /// The chance that a lap of a test is searched for races at all.
  private static let searchedLapShare: Ratio = Ratio(1, in: 4)
  /// The number of turns for which a thread stays starved, since in its first it may hold a lock that others need.
  private static let starvedTurns: Int = 24
  /// The number of a starved thread's first turns in an interpreter before which it waits only for a part of a slice.
  private static let (probingTurns, probingDivisor): (Int, Int64) = (3, 16)
  private static let (write, writeVectors): (Int?, Int?) = (
    CallNumbers.byName["write"], CallNumbers.byName["writev"]
  )

  let conditions: MachineConditions
  var window: TestWindow
  /// The words for the test that the runner is at; nil until it has reported one.
  private(set) var label: String?
  /// How many tests have had the wall clock pass a full second.
  var ticks: UInt64 = 0
  /// What each test has done; the last entry is that of the present one.
  var uses: [TestUse] = [TestUse(name: nil)]
  /// When the present entry began, in real time; nil unless the run has laps, whose number is planned by that.
  var startOfUse: Duration?
  /// How often the present test has stopped for its turns, at sites and for single steps.
  var stops: Int = 0
  /// How many of those were steps in search of a long computation.
  var probeSteps: Int = 0
  unowned let stalls: NodeStalls
  /// False in a lap that gets no breakpoints at sites.
  private var isSearched: Bool = true
  /// Whether a parallel test has gone on since the last test that is no subtest began.
  private var isParallel: Bool = false
  private var draw: Draw
  private var reader: (any TestBoundaryReader)?
  /// The tests that have begun and not ended, each with its runner.
  private(set) var running: [(name: String, runner: TracedProcess)] = []
  private var paused: Set<String> = []
  /// The thread that has last reported the beginning or the end of a test.
  private(set) weak var runner: TracedThread?
  /// How many windows each name has had.
  private var occurrences: [String: UInt64] = [:]
  /// How many laps each test has begun, and the number of the present lap; unused in a run without laps.
  private var (laps, lap): ([String: Int], UInt64?) = ([:], nil)

  init(
    for stalls: NodeStalls, under conditions: MachineConditions, of runners: RunnerSupport?,
    by draw: Draw
  ) {
    (self.stalls, self.conditions, self.draw) = (stalls, conditions, draw)
    reader = runners?.reader
    startOfUse = conditions.firstLap.map { _ in Self.realTime }
    window = TestWindow(
      of: nil, by: draw, load: TestLoad(budget: .zero, by: draw), at: .start, olderThreads: 0,
      after: nil)
  }

  /// Whether a test has begun whose end its runner has not reported.
  var isInTest: Bool { running.contains { !$0.runner.hasEnded } }

  var seeksRaces: Bool { isSearched && !isOverBudget }

  /// Draws the stalls from a run's own seed, when its first test has just begun after a shared start.
  func drawAnew(by draw: Draw, in kernel: SimulatedKernel) {
    (self.draw, occurrences) = (draw, [:])
    guard let name = window.test else { return }
    beginWindow(keyedBy: name, of: name, in: kernel)
    if let runner { renewSearch(of: runner.process) }
  }

  /// Notes that a process has executed a program, which may be a test or a runner.
  func noteProgram(named name: String, in kernel: SimulatedKernel) {
    guard !isInTest else { return }
    beginWindow(keyedBy: name, in: kernel)
    window.forgetGoroutines()
  }

  /// Looks at a call that has just been trapped; returns true if it is a write that announces a test.
  func noteCall(of thread: TracedThread, in kernel: SimulatedKernel) -> Bool {
    guard let bytes = output(of: thread, in: kernel) else { return false }
    let start: Draw = window.draw
    for event in reader?.read(bytes) ?? [] { follow(event, by: thread, in: kernel) }
    guard window.draw != start else { return false }
    runner = thread
    return true
  }

  /// The first bytes of a thread's call, if that writes to stdout, to stderr or to a copy of the log's descriptor.
  private func output(of thread: TracedThread, in kernel: SimulatedKernel) -> [UInt8]? {
    let (number, registers): (Int, Registers) = (thread.registers.call, thread.registers)
    guard number == Self.write || number == Self.writeVectors, !thread.process.traits.isTool,
      thread.process.traits.command == nil, case let file = Int32(truncatingIfNeeded: registers[0]),
      file == 1 || file == 2 || kernel.file(file, of: thread.process) is OutputFile
    else { return nil }
    let transfer: Transfer =
      number == Self.write
      ? .buffer(IOVector(base: Pointer(registers[1]), length: registers[2]))
      : .vectors(Pointer(registers[1]), count: Int32(truncatingIfNeeded: registers[2]))
    guard let (bytes, hasMore) = transfer.bytes(in: thread, atMost: RunnerSupport.longestText)
    else { return nil }
    return hasMore ? bytes + [UInt8(ascii: "\n")] : bytes
  }

  private func follow(
    _ event: TestBoundary, by thread: TracedThread, in kernel: SimulatedKernel
  ) {
    switch event {
    case .next(let name):
      // A test may itself start a runner.
      guard !running.contains(where: { !$0.runner.hasEnded && $0.runner !== thread.process }) else {
        return
      }
      running = []
      begin(name, by: thread, in: kernel)
    case .begins(let name): begin(name, by: thread, in: kernel)
    case .continues(let name):
      if paused.remove(name) != nil { begin(name, by: thread, isStart: false, in: kernel) }
    case .pauses(let name):
      paused.insert(name)
      running.removeAll { $0.name == name }
    case .advances, .mayAdvance: return
    case .setsUp: note(.setup, in: kernel)
    case .isCalled: note(.body, in: kernel)
    case .tearsDown: note(.teardown, in: kernel)
    case .ends(let name):
      let isAnnounced: Bool = isInTest
      running.removeAll { $0.name == name }
      if isAnnounced, !isInTest { note(.teardown, in: kernel) }
      guard !isAnnounced, window.test == nil else { return }
      if window.hasMetStall { kernel.streams.step.stalledTests.append(name) }
      label = "the test after \(name)"
      beginWindow(keyedBy: name, in: kernel)
      renewSearch(of: thread.process)
    }
  }

  private func note(_ stage: TestStage, in kernel: SimulatedKernel) {
    if conditions.pausesAtTests { kernel.streams.step.testStages.append(stage) }
  }

  private func begin(
    _ name: String, by thread: TracedThread, isStart: Bool = true, in kernel: SimulatedKernel
  ) {
    running.removeAll { $0.runner.hasEnded }
    // Go reports the end of a subtest only with that of its parent.
    let parent: String? = name.firstIndex(of: "/").map { String(name[..<$0]) }
    let isSubtest: Bool =
      parent.map { parent in paused.contains(parent) || running.contains { $0.name == parent } }
      ?? false
    let isAlone: Bool = running.isEmpty && !isSubtest
    if !isSubtest { running.append((name, thread.process)) }
    if conditions.sharesStart, uses.count == 1 { kernel.streams.step.hasBegunTests = true }
    if !isSubtest { note(.test(name), in: kernel) }
    if isStart, !isSubtest { beginLap(of: name, in: kernel) }
    beginUse(of: name, by: thread, isStart: isStart)
    kernel.host?.sightings?.forgetLookups()
    label = name
    beginWindow(keyedBy: name, of: name, in: kernel)
    if !isSubtest, isStart || lap == nil { renewSearch(of: thread.process) }
    isParallel = !isStart || isParallel && isSubtest
    kernel.breakpoints?.beginTest(by: thread, isParallel: isParallel)
    if isAlone { prepareTick(of: thread, in: kernel) }
  }

  /// Keys all that a test draws from here on by its lap, so that a run of that lap alone draws the same.
  private func beginLap(of name: String, in kernel: SimulatedKernel) {
    guard let first = conditions.firstLap else { return }
    let number: UInt64 = UInt64(first + laps[name, default: 0])
    laps[name, default: 0] += 1
    if exchange(&lap, with: number) != number { occurrences = [:] }
    kernel.randomness.restart(at: Digest(of: Array("\(number) \(name)".utf8)).value)
  }

  private func beginWindow(keyedBy key: String, of test: String? = nil, in kernel: SimulatedKernel)
  {
    occurrences[key, default: 0] += 1
    let own: Draw = (lap.map { draw.purpose($0) } ?? draw)
      .purpose(Digest(of: Array(key.utf8)).value).purpose(occurrences[key] ?? 0)
    let overload: Nanoseconds? =
      own.purpose(1).happens(Self.overloadShare) ? conditions.load.overload : nil
    window = TestWindow(
      of: test, by: own,
      load: TestLoad(budget: overload ?? conditions.load.budget, by: own.purpose(2)),
      at: kernel.clock.now, olderThreads: kernel.table.births, after: window)
    stalls.beginWindow(by: own.purpose(3))
  }

  /// Makes some tests begin the search for races anew.
  ///
  /// The others get the breakpoints that are left. A lap gets none of those, so that it is the same when it runs alone.
  private func renewSearch(of process: TracedProcess) {
    if lap != nil {
      isSearched = window.draw.purpose(4).happens(Self.searchedLapShare)
      stalls.search = SiteSearch(by: window.draw.purpose(5))
      for index in process.code.indices {
        (process.code[index].budgets, process.code[index].dormant) = ([:], [:])
      }
    } else {
      guard window.draw.purpose(4).happens(Self.freshSearchShare) else { return }
      stalls.search.forget(drawingBy: window.draw.purpose(5))
    }
    process.threadsSeen = 0
    for index in process.code.indices { process.code[index].isWatched = false }
  }

  /// Ends a window that has lasted long enough, if no runner tells where tests begin.
  func renewIfDue(in kernel: SimulatedKernel) {
    let isRested: Bool =
      kernel.clock.now - window.start >= window.load.spent * Self.timePerStalledTime
    guard
      window.births >= Self.birthsPerWindow
        || window.timeouts >= Self.timeoutsPerWindow && isRested, !isInTest
    else { return }
    let hasMetStall: Bool = window.hasMetStall && window.test == nil
    beginWindow(keyedBy: "", in: kernel)
    window.hasMetStall = hasMetStall
  }

  /// Reports the tests that are running, when the first stall of a window begins.
  func noteStall(in kernel: SimulatedKernel) {
    guard !exchange(&window.hasMetStall, with: true), isInTest else { return }
    kernel.streams.step.stalledTests += running.map(\.name) + [window.test].compactMap(\.self)
  }

  /// Whether a thread can be stalled at its system calls; a new process has no sites yet that could take their place.
  private func canStarve(_ thread: TracedThread) -> Bool {
    let process: TracedProcess = thread.process
    let hasSites: Bool = process.runtime?.hasHooks == true || process.code.first?.table.isGo == true
    return !hasSites || window.load.includesManagedCalls
      || thread.identifier == process.identifier && process !== runner?.process
  }

  /// Notes that a thread was created or has called `exec`; returns how long it waits for its parent, if it is starved.
  func headStart(of thread: TracedThread, by draw: Draw) -> Nanoseconds? {
    window.births += 1
    note(.rivals)
    guard canStarve(thread), window.load.picks(.birth, by: draw.purpose(1)) else { return nil }
    window.starved[thread.number] = Self.starvedTurns
    return Slowness.headStart
  }

  /// Returns how long a thread waits before the turn that it is about to get, or nil if it runs at once.
  func stall(beforeTurnOf thread: TracedThread, in kernel: SimulatedKernel, by draw: Draw)
    -> Nanoseconds?
  {
    let isEligible: Bool = canStarve(thread) && (thread !== runner || window.load.includesOwnThread)
    let left: Int =
      window.starved[thread.number]
      ?? (isEligible && window.load.picks(.step, by: draw.purpose(1)) ? Self.starvedTurns : 0)
    guard left > 0 else { return nil }
    window.starved[thread.number] = left - 1
    // If all others wait for it without a timeout, a stall would only shift the run.
    guard
      kernel.table.threads.contains(where: {
        $0 !== thread && ($0.isRunning || $0.call?.deadline != nil)
      })
    else { return nil }
    // In its first turns a thread may hold its interpreter's lock, without which the test cannot go on.
    let isProbing: Bool =
      thread.process.runtime != nil && left > Self.starvedTurns - Self.probingTurns
      && thread.identifier != thread.process.identifier
    return window.load.afford(
      window.load.slice / (isProbing ? Self.probingDivisor : 1), at: kernel.clock.now)
  }

  /// Returns how long to delay a thread or goroutine at a lock, call or memory access; nil if it is not picked.
  ///
  /// The first such place that it reaches counts as its start.
  func stall(atSiteOf actor: Actor, at now: ProgramInstant, by draw: Draw) -> Nanoseconds? {
    let key: UInt64 = window.key(of: actor)
    let isBirth: Bool = window.actors.insert(key).inserted && TestWindow.isStartedByTest(key)
    let isOwn: Bool =
      actor.isGoroutine ? actor.isFirst || TestWindow.isOfTest(key) : actor.thread === runner
    guard !isOwn || window.load.includesOwnThread,
      window.load.picks(isBirth ? .birth : .step, by: draw)
    else { return nil }
    return window.load.afford(window.load.slice, at: now)
  }
}
#endif

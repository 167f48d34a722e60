#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Sets and handles a program's breakpoints, at function entries and preemption sites, to delay threads, inject faults
/// and measure coverage.
///
/// A hit that only coverage wants uses no virtual time and no random number, so it leaves the run as it is.
struct Breakpoints {
  private unowned let kernel: SimulatedKernel
  private let failpoints: Failpoints
  private let watch: SiteWatch?
  private let hasRareFunctions: Bool
  /// Whether Go's test programs are watched for rivals, which a run without stalls reports too.
  private let seeksRivals: Bool

  var preempts: Bool { watch != nil }
  private var coverage: CoverageLog? { kernel.instruments.coverage }

  /// Creates the breakpoints of a program; nil if neither preemption, failpoints, coverage nor a test needs any.
  init?(of kernel: SimulatedKernel, for launch: Launch) {
    guard let host = kernel.host, !launch.isSetup else { return nil }
    let isDriver: Bool = launch.server?.1 == true
    (self.kernel, failpoints) = (kernel, host.failpoints)
    let isLean: Bool = host.plan.breakpoints.leanNodes.contains(host.nodeIndex)
    // A run that is to have no stalls needs no sites, and is much quicker without them.
    let isSteady: Bool =
      isLean || host.plan.breakpoints.steadyNodes.contains(host.nodeIndex)
      || host.plan.conditions?.stalls?.isEmpty == true
    watch = kernel.stalls.flatMap {
      host.plan.breakpoints.preempts && !isSteady ? SiteWatch(of: kernel, granting: $0) : nil
    }
    hasRareFunctions = failpoints.hasRareFunctions && !isDriver
    seeksRivals = kernel.stalls?.tests != nil && host.plan.breakpoints.preempts
    guard concernsAllCode || seeksRivals, !isDriver || failpoints.hasMarks else { return nil }
  }

  /// Whether any program or library may get breakpoints, and not only Go's test programs.
  var concernsAllCode: Bool { hasOtherUse || hasRareFunctions }

  /// Whether breakpoints are needed for preemption, the scenario's named fault injection points or coverage, and so not
  /// only for injecting faults at rarely called functions.
  private var hasOtherUse: Bool { preempts || failpoints.hasMarks || coverage != nil }

  /// Whether a thread's calls of functions can trigger `rare-function`, the fault injection point for functions that
  /// first run after the boot.
  ///
  /// A command beside the server, such as its admin tool, has had no boot, so all of its functions would be rare.
  private func countsRareFunctions(of thread: TracedThread) -> Bool {
    hasRareFunctions && thread.process.traits.command == nil
  }

  /// Sets breakpoints in the program that a thread has just executed, and in its loader if that is musl's C library.
  func loadProgram(of thread: TracedThread) {
    thread.process.code = []
    guard concernsAllCode || !thread.process.traits.isTool else { return }
    let folder: String = "/proc/\(thread.identifier)"
    let program: String? = FileTree.link(at: folder + "/exe")
    for part in ProcessFile("maps", of: thread.identifier).mappings(onlyShared: false)
    where part.isExecutable && (part.path == program || part.path.contains("musl")) {
      let path: String = folder + (part.path == program ? "/exe" : "/root" + part.path)
      guard let file = Descriptor.open(path, flags: O_RDONLY) else { continue }
      load(file, from: part.offset, at: part.addresses, in: thread, isProgram: part.path == program)
    }
  }

  func load(
    _ file: Descriptor, from offset: Int, at addresses: Range<Int>, in thread: TracedThread,
    isProgram: Bool = false
  ) {
    thread.process.code.removeAll { $0.addresses.overlaps(addresses) }
    let withRare: Bool = countsRareFunctions(of: thread)
    let isPreempted: Bool = preempts && !thread.process.traits.isTool
    let mayHaveTests: Bool =
      seeksRivals && isProgram && !thread.process.traits.isTool
      && CodeFile.reading(file) { $0.sectionAddress(named: ".go.buildinfo") != nil } == true
    guard withRare || isPreempted || mayHaveTests || failpoints.hasMarks || coverage != nil,
      let table = FunctionTable.of(file, isProgram: isProgram)
    else {
      return
    }
    var code = LoadedCode(table: table, addresses: addresses, shift: addresses.lowerBound - offset)
    let offsets: [Int] = failpoints.offsets(in: table, withRare: withRare)
    let all: [Int] = (offsets + (coverage?.unreached(in: table) ?? [])).sorted()
    code.plant(at: all.compactMap { table.byOffset[$0] }, in: thread)
    if isPreempted || mayHaveTests { code.sites = table.sites(in: file) }
    if mayHaveTests { code.rivals = GoRivals(in: code, of: thread) }
    thread.process.code.append(code)
    thread.process.threadsSeen = 0
  }

  func beginTurn(of thread: TracedThread) { watch?.beginTurn(of: thread) }

  /// Looks for the rivals of a test that a thread has just announced, if that is one of Go.
  func beginTest(by thread: TracedThread, isParallel: Bool) {
    let process: TracedProcess = thread.process
    guard let index = process.code.firstIndex(where: { $0.rivals != nil }) else { return }
    for function in process.code[index].rivals?.beginTest(by: thread, isParallel: isParallel) ?? []
    {
      process.code[index].plant(at: function, in: thread)
    }
    if process.code[index].rivals?.arePresent == true { noteRivals(inFile: index, of: thread) }
  }

  private func noteRivals(inFile index: Int, of thread: TracedThread) {
    kernel.stalls?.tests?.note(.rivals)
    watch?.wake(inFile: index, by: thread)
  }

  /// Shows a hit to the file's `GoRivals`, if it has any; returns whether they still need the breakpoint.
  private func seekRivals(at function: CodeFunction, inFile index: Int, by thread: TracedThread)
    -> Bool
  {
    let process: TracedProcess = thread.process
    guard let hadRivals = process.code[index].rivals?.arePresent else { return false }
    let stays: Bool = process.code[index].rivals?.hit(function, by: thread) == true
    guard !hadRivals, process.code[index].rivals?.arePresent == true else { return stays }
    // The goroutine that starts the first rival is the test's own, although it has reached no site.
    if let sites = process.code[index].sites {
      _ = kernel.stalls?.tests?.window.key(of: Actor(thread, in: sites))
    }
    noteRivals(inFile: index, of: thread)
    return stays
  }

  /// Handles a thread's SIGTRAP at one of the supervisor's breakpoints; nil if the signal is the program's own.
  func hit(by thread: TracedThread, reaper: Reaper) -> Preemptor.Outcome? {
    thread.transferRegisters(.getRegisters)
    let (process, address) = (thread.process, thread.registers.breakpointAddress)
    guard let index = process.code.firstIndex(where: { $0.addresses.contains(address) }),
      let function = process.code[index].instruction(at: address)
    else {
      if concernsAllCode || !process.code.isEmpty { noteOwnTrap(of: thread) }
      return nil
    }
    thread.registers.repeatBreakpoint()
    thread.transferRegisters(.setRegisters)
    // The pending interruption comes first, and then this hit again.
    guard !thread.awaitsInterruption else { return .goesOn }
    // A stall must come before the instruction, which may take a lock; but a mark must count an entry once.
    var isWanted: Bool = false
    switch watch?.hit(at: function.offset, inFile: index, by: thread) {
    case .isHeld(let outcome): return outcome
    case .passes(let keepsBreakpoint): isWanted = keepsBreakpoint
    case nil: break
    }
    if seekRivals(at: function, inFile: index, by: thread) { isWanted = true }
    let code: LoadedCode = process.code[index]
    coverage?.reach(function, of: code.table)
    let (hits, stays) = failpoints.enter(
      function, of: code.table, withRare: countsRareFunctions(of: thread))
    kernel.streams.step.failpoints += hits
    if !stays, !isWanted { remove(from: function, of: code, inParentOf: process) }
    // A loop around a marked function must let time pass.
    if !hits.isEmpty { thread.chargeWithinTurn(by: kernel.clock, isPolling: false) }
    code.remove(from: function, in: thread)
    if stays || isWanted {
      let unexpected: Reaper.Report? = Stepper.stepping(thread, by: reaper) { $0.stepAtomically() }
      code.plant(at: function, in: thread)
      if let unexpected { return .reports(unexpected) }
    }
    return hits.isEmpty ? .goesOn : .isPreempted
  }

  /// Removes a breakpoint that is no longer needed from a process's parent too.
  ///
  /// Otherwise each child of a forking server would inherit it, and stop at it again.
  private func remove(
    from function: CodeFunction, of code: LoadedCode, inParentOf process: TracedProcess
  ) {
    guard let parent = process.parent,
      let same = parent.code.first(where: { $0.table === code.table && $0.shift == code.shift }),
      same.budgets[function.offset] == nil, same.rivals == nil, code.isWatched || !same.isWatched,
      let thread = kernel.table.threads.first(where: { $0.process === parent }),
      code.isIntact(at: function, in: thread)
    else { return }
    code.remove(from: function, in: thread)
  }

  /// Reports a SIGTRAP that the program has no handler for, since the supervisor's breakpoints may have caused it.
  ///
  /// Linux drops the handler if a breakpoint is hit while SIGTRAP is blocked, and code that a program copies keeps its
  /// breakpoints.
  private func noteOwnTrap(of thread: TracedThread) {
    let caught: UInt64 = ProcessFile("status", of: thread.identifier).signalSets(["SigCgt"]).reduce(
      0, |)
    guard caught >> (SIGTRAP - 1) & 1 == 0 else { return }
    _ = kernel.refuse("SIGTRAP beside breakpoints", with: ENOSYS)
  }
}
#endif

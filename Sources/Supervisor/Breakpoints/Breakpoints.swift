#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Stops a program at the entries of functions, for preemption, failpoints and coverage.
///
/// A hit that only coverage wants costs no virtual time and no draw, so it leaves the run as it is.
struct Breakpoints {
  /// For so long a process keeps the functions that it has drawn.
  private static let epoch: Int64 = 1_000_000_000
  /// A hit costs two stops, so a drawn function has few.
  private static let mostHits: UInt64 = 64
  /// A preempted thread waits for a microsecond times a power of two below this one.
  private static let stallPowers: UInt64 = 14

  private unowned let kernel: SimulatedKernel
  private let failpoints: Failpoints
  private let preempts: Bool
  private let hasRareFunctions: Bool

  private var coverage: CoverageLog? { kernel.instruments.coverage }

  /// Nil if nothing needs any.
  init?(of kernel: SimulatedKernel, for launch: Launch) {
    guard let host = kernel.host, !launch.isSetup, kernel.table.hasFilter else { return nil }
    let isDriver: Bool = launch.server?.1 == true
    (self.kernel, failpoints) = (kernel, host.failpoints)
    preempts = host.plan.breakpoints.preempts && !isDriver
    hasRareFunctions = failpoints.isAutomatic && !isDriver
    guard hasOtherUse || hasRareFunctions, !isDriver || failpoints.hasMarks else { return nil }
  }

  /// Whether anything but `rare-function` needs breakpoints.
  private var hasOtherUse: Bool { preempts || failpoints.hasMarks || coverage != nil }

  /// A command beside the server, such as its admin tool, has had no boot, so all of its functions would be rare.
  private func countsRareFunctions(of thread: TracedThread) -> Bool {
    hasRareFunctions && thread.process.traits.command == nil
  }

  /// Takes in the program that a thread has just executed, and its loader, which for musl is the C library.
  func loadProgram(of thread: TracedThread) {
    thread.process.code = []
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
    guard withRare || hasOtherUse, let table = FunctionTable.of(file, isProgram: isProgram) else {
      return
    }
    var code = LoadedCode(table: table, addresses: addresses, shift: addresses.lowerBound - offset)
    let offsets: [Int] = failpoints.offsets(in: table, withRare: withRare)
    code.plant(at: (offsets + (coverage?.unreached(in: table) ?? [])).sorted(), in: thread)
    if preempts { draw(in: &code, of: thread) }
    thread.process.code.append(code)
    thread.process.nextDraw = kernel.clock.now + Self.epoch
  }

  func beginTurn(of thread: TracedThread) {
    let process: TracedProcess = thread.process
    guard preempts, process.nextDraw <= kernel.clock.now else { return }
    process.nextDraw = kernel.clock.now + Self.epoch
    for place in process.code.indices { draw(in: &process.code[place], of: thread) }
  }

  /// Most functions of a large program never run, so it draws more of them; earlier ones go at their next hits.
  private func draw(in code: inout LoadedCode, of thread: TracedThread) {
    let (own, locks, draw) = (code.table.own, code.table.locks, kernel.randomness.draw(.breakpoint))
    func some(_ count: Int, of all: [CodeFunction]) -> [CodeFunction] {
      all.count <= count
        ? all : (0..<count).map { all[Int(draw.purpose(UInt64($0)).below(UInt64(all.count)))] }
    }
    code.budgets = [:]
    for function in some(8 + own.count / 100, of: own) + some(512, of: locks) {
      code.budgets[function.offset] =
        1 + Int(draw.purpose(UInt64(function.offset)).below(Self.mostHits))
      code.plant(at: function, in: thread)
    }
  }

  /// Acts on a SIGTRAP; nil if that is the program's own.
  func hit(by thread: TracedThread, reaper: Reaper) -> Preemptor.Outcome? {
    thread.transferRegisters(.getRegisters)
    let (process, address) = (thread.process, thread.registers.breakpointAddress)
    guard let place = process.code.firstIndex(where: { $0.addresses.contains(address) }),
      case let code = process.code[place], let function = code.function(at: address)
    else {
      noteOwnTrap(of: thread)
      return nil
    }
    thread.registers.repeatBreakpoint()
    thread.transferRegisters(.setRegisters)
    // The pending interruption comes first, and then this hit again.
    guard !thread.awaitsInterruption else { return .goesOn }
    coverage?.reach(function, of: code.table)
    let (hits, stays) = failpoints.enter(
      function, of: code.table, withRare: countsRareFunctions(of: thread))
    kernel.streams.step.failpoints += hits
    if !stays, !preempts { remove(from: function, of: code, inParentOf: process) }
    // A loop around a marked function must let time pass.
    if !hits.isEmpty { thread.chargeWithinTurn(by: kernel.clock, isPolling: false) }
    let budget: Int = code.budgets[function.offset] ?? 0
    if budget > 0 { process.code[place].budgets[function.offset] = budget - 1 }
    let stall: Int64? = budget > 0 ? drawStall() : nil
    if stall != nil, code.table.isGo { thread.preemptGoroutine() }
    // A stall must come before the instruction, which may take a lock; but a mark must count an entry once.
    if stays || stall == nil { code.remove(from: function, in: thread) }
    if stays || stall == nil && budget > 1 {
      let unexpected: Reaper.Report? = Stepper.stepping(thread, by: reaper) { _ = $0.step() }
      code.plant(at: function, in: thread)
      if let unexpected { return .reports(unexpected) }
    }
    guard let stall else { return hits.isEmpty ? .goesOn : .isPreempted }
    kernel.log?.notePreemption(of: thread, saying: "at \(function.name)")
    thread.stall(until: kernel.clock.now + stall)
    return .isPreempted
  }

  /// Otherwise each child of a forking server would inherit a spent breakpoint, and stop at it again.
  private func remove(
    from function: CodeFunction, of code: LoadedCode, inParentOf process: TracedProcess
  ) {
    guard let parent = process.parent,
      parent.code.contains(where: { $0.table === code.table && $0.shift == code.shift }),
      let thread = kernel.table.threads.first(where: { $0.process === parent }),
      code.isIntact(at: function, in: thread)
    else { return }
    code.remove(from: function, in: thread)
  }

  /// Linux drops the handler of SIGTRAP if a breakpoint is hit while that is blocked, and copied code keeps ours.
  private func noteOwnTrap(of thread: TracedThread) {
    let caught: UInt64 = ProcessFile("status", of: thread.identifier).signalSets(["SigCgt"]).reduce(
      0, |)
    guard caught >> (SIGTRAP - 1) & 1 == 0 else { return }
    _ = kernel.refuse("SIGTRAP beside breakpoints", with: ENOSYS)
  }

  private func drawStall() -> Int64? {
    guard !kernel.clock.isStopped else { return nil }
    let draw: Draw = kernel.randomness.draw(.breakpoint)
    return draw.happens(.percent(25)) ? 1_000 << draw.purpose(1).below(Self.stallPowers) : nil
  }
}

extension TracedThread {
  /// Makes the next stack check yield to another goroutine, as Go's own monitor thread does.
  ///
  /// A goroutine's record begins with the bounds of its stack and two guards.
  /// The second guard is -1 except on the stacks of the scheduler and of signals, where a yield is fatal.
  fileprivate func preemptGoroutine() {
    let stackPreempt: Int = -1_314
    for case let record? in [read(registers.goroutineSlot), registers.goroutine] {
      guard let words: [Int] = read(4, at: Pointer(record)), words[3] == -1, words[0] < words[2],
        words[2] &- words[0] < 4_096, words[2] < registers.stack, registers.stack < words[1]
      else { continue }
      write(stackPreempt, to: Pointer(record + 16))
      return
    }
  }
}
#endif

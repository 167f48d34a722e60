#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The state of the Linux kernel that Orrery simulates for one program: its clock, processes, futexes, signals and
/// files.
final class SimulatedKernel {
  /// The most distinct unsimulated features that are reported, since a program could ask for ever new files below
  /// `/proc`.
  private static let mostRefusals: Int = 500

  let clock: VirtualClock
  let randomness: ProgramRandomness
  let table: ProcessTable
  let scheduler: ThreadScheduler
  let futexes: FutexQueues
  let signals: SignalDelivery
  let terminals: TerminalTable = TerminalTable()
  let files: FileTable = FileTable()
  let bytecode: BytecodeStore = BytecodeStore()
  var streams: Streams
  var memory: MemoryAccount
  var hasHadTurn: Bool = false
  /// The instant before which no thread of the program runs.
  var heldUntil: ProgramInstant = .distantPast
  var retries: RetryStreak = RetryStreak()
  var prompt: DebuggerPrompt = DebuggerPrompt()
  /// Why the program has ended or has to be killed; nil while it runs.
  var failure: ProgramFailure?
  /// A reason why no snapshot of this program can be taken, if one was recorded; see `UnrestoredState`.
  var snapshotObstacle: String?
  /// The open files that had no name at the snapshot from which the program was restored; its runs share them.
  var namelessAtSnapshot: [Inode] = []
  /// The simulated machine on which the program runs, if it is a real server; nil for a Maelstrom node.
  unowned let host: Host?
  /// Whether the program is a `setup` command, such as `initdb`, which prepares a node's files before the cluster
  /// starts.
  let isSetup: Bool
  /// Whether the program is a suite or one of its services, in a scenario with variations.
  let isUnderTest: Bool
  let instruments: Instruments
  let log: CallLogger?
  let debugger: GDBStub?
  /// The injector of delays into single threads, which provoke races.
  ///
  /// It is nil for a workload's client (a driver), a setup command and a Maelstrom node.
  private(set) var stalls: NodeStalls?
  private(set) var breakpoints: Breakpoints?
  private(set) lazy var view: FileView = FileView(
    of: table.group, layout: host?.layout ?? NodeLayout())
  private(set) lazy var procMount: ProcMount = ProcMount(
    in: view, at: clock.reading(of: .monotonic))
  private var refused: Set<String> = []

  /// Starts the program, which is then stopped after its exec.
  init(_ launch: Launch, seed: UInt64, switching: UInt64, on host: Host?) throws(ProgramFailure) {
    (self.host, randomness) = (host, ProgramRandomness(seed: seed, sources: host?.randomSources))
    isSetup = launch.isSetup
    isUnderTest = host?.plan.conditions != nil
    clock = VirtualClock(
      randomness: randomness, epoch: host?.plan.epoch ?? CalendarTime.usual.nanoseconds,
      uptimeShift: host?.plan.conditions?.uptimeShift ?? .zero)
    memory = MemoryAccount(limits: launch.limits)
    streams = try Streams(limits: launch.limits)
    let outputs: [Inode] =
      streams.outputs.map(\.status.inode) + [host?.assertionsInode].compactMap(\.self)
    for (stream, inode) in outputs.enumerated() { files.record(of: inode).output = stream }
    instruments = launch.instruments
    debugger = launch.isSetup ? nil : launch.instruments.debugger?.stub
    let hasFilter: Bool = instruments.handOver == nil
    let listener: CallLog? = instruments.callLog?.covering(launch.node)
    let filter: [UInt] = CallTable.of(host).filter(showingAnswers: listener != nil)
    let group: pid_t = try streams.connect(
      to: launch, group: 0, filter: hasFilter ? filter : [],
      confine: host.map { host in { host.sandbox.confining(host, texts: $0, work: $1) } })
    table = ProcessTable(
      group: group, hasFilter: hasFilter, hasProcessOne: launch.isProcessOne, randomness: randomness
    )
    scheduler = ThreadScheduler(of: table, randomness: randomness, switching: switching)
    futexes = FutexQueues(of: table)
    signals = SignalDelivery(table: table, clock: clock)
    log = listener.map { [table, clock] in
      CallLogger(of: launch, to: $0, table: table, clock: clock)
    }
    if !launch.isSetup, launch.server?.replies == false { stalls = host?.stalls }
    breakpoints = Breakpoints(of: self, for: launch)
  }

  /// Whether the program was restored from a snapshot, and so shares its namespaces with other runs from that snapshot.
  var isRestored: Bool { table.processes.first?.isRestored == true }

  /// The nanoseconds that a reading of the clock takes in the vDSO.
  var readingTime: RawDuration {
    isUnderTest ? VirtualClock.readingTimeInTests : VirtualClock.readingTime
  }

  /// Captures the output of an extra command, started as by `docker exec`, from the reading end of a pipe; returns the
  /// number that identifies this output stream.
  func addCommand(writingTo output: Descriptor) -> Int {
    let stream: Int = streams.addCommand(writingTo: output)
    files.record(of: output.status.inode).output = stream
    return stream
  }

  /// Fails a system call with the errno `code` because the feature `name` is not simulated, and records that for
  /// reports.
  func refuse(_ name: String, with code: Int32) -> Treatment {
    if refused.count < Self.mostRefusals, refused.insert(name).inserted {
      streams.step.refusedCalls.append(name)
    }
    if refused.contains(name) { streams.noteRefusal(of: name) }
    return .failure(code)
  }

  /// Fires the timers that are due, and returns the next deadline of any timer, or `never`.
  func ringTimers() -> ProgramInstant {
    var earliest: ProgramInstant = .never
    terminals.sendSignals(by: signals)
    for process in table.processes where !process.hasEnded {
      if process.timers.countsProcessorTime { signals.ringProcessorTimers(of: process) }
      if process.timers.takeAlarm(by: clock) { signals.send(SIGALRM, to: process) }
      if process.files.hasReadableFiles { earliest = min(earliest, ringTimerFiles(of: process)) }
      for (signal, thread) in process.timers.takeSignals(until: clock.now) {
        let target: TracedThread? = thread.flatMap(table.thread(named:))
        if thread == nil || target != nil { signals.queue(signal, to: process, thread: target) }
      }
      earliest = min(earliest, process.timers.deadline)
    }
    return earliest
  }

  private func ringTimerFiles(of process: TracedProcess) -> ProgramInstant {
    var earliest: ProgramInstant = .never
    for case let file as TimerFile in process.files.all.values
    where !file.placeholder.isReadable {
      guard let deadline = file.timer.deadline, deadline <= clock.now else {
        earliest = min(earliest, file.timer.deadline ?? .never)
        continue
      }
      file.placeholder.raise()
      scheduler.noteChange()
    }
    return earliest
  }
}
#endif

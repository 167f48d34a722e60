#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// A program under ptrace and seccomp: one thread runs at a time, from one trapped call to the next.
///
/// A call that would wait is held at its seccomp stop, so the program is quiescent exactly when no thread
/// is runnable. Time passes only by the cost of calls and between two calls of `run`.
final class SupervisedProgram: ExternalProgram {
  /// The draws of a program are keyed by one of these and their ordinal.
  enum Purpose: UInt64 {
    case schedule, randomBytes, processIdentifier
  }

  /// Every thread that has not ended, in the order of creation.
  var threads: [TracedThread] = []
  /// The first process, and every other that lives or that its parent may still wait for.
  var processes: [TracedProcess] = []
  var streams: Streams
  var clock: VirtualClock = VirtualClock()
  var failure: ProgramFailure?
  /// Whether threads that wait for a `change` have to look again.
  var hasChanged: Bool = false
  /// New threads whose first stop came before their parent's event.
  var earlyStops: [pid_t] = []
  var futexTickets: Int = 0
  /// The latest virtual IDs.
  var processCount: pid_t = 0
  var threadCount: pid_t = 0

  /// The first process, which leads the process group of all.
  let group: pid_t
  let hasFilter: Bool = !HandOver.isPrepared
  let watchdog: Watchdog
  let outputInodes: [Inode]
  /// The node of a real server, which owns this program.
  unowned let host: Host?
  private(set) lazy var view: FileView = FileView(of: group)
  private let limits: ProgramLimits
  private let randomness: Randomness
  private let switching: Ratio
  private var drawCounts: [UInt64] = [0, 0, 0]
  private var current: TracedThread?
  private var isDead: Bool = false

  init(
    _ launch: Launch, seed: UInt64, switching: UInt64, on host: Host? = nil
  ) throws(ProgramFailure) {
    (limits, randomness, self.host) = (launch.limits, Randomness(seed: seed), host)
    self.switching = Ratio(switching, in: 1_000_000)
    streams = try Streams(limits: limits)
    outputInodes = streams.outputs.map(\.status.inode) + [host?.assertionsInode].compactMap(\.self)
    let filter: [UInt] = host == nil ? SystemCall.filter : SystemCall.filterOfServers
    group = try streams.connect(
      to: launch, group: 0, filter: hasFilter ? filter : [],
      confine: host.map { host in { host.sandbox.confining(host, texts: $0, work: $1) } })
    watchdog = Watchdog(group: group, limits: limits)
    processCount =
      TracedProcess.leastVirtualIdentifier + pid_t(draw(.processIdentifier).below(1_000_000))
    threadCount = processCount + 2_000_000
    try adoptFirstProcess()
  }

  deinit { kill() }

  func draw(_ purpose: Purpose) -> Draw {
    drawCounts[Int(purpose.rawValue)] += 1
    return randomness.draw(.nodeChoice, purpose.rawValue, drawCounts[Int(purpose.rawValue)])
  }

  var unendedLine: String { streams.unendedLine }

  func feed(_ line: String) { streams.feed(line) }

  func run(at now: Int64, wallClock: Int64) -> ProgramStep {
    guard !isDead else { return ProgramStep() }
    clock.catchUp(with: now, wallClock: wallClock)
    if streams.flushInput() { hasChanged = true }
    if !hasFilter, HandOver.isDue {
      handOver()
      return ProgramStep()
    }
    let wake = TimeStampTrap.sharing(runThreads)
    watchdog.pause(endingStretch: clock.takeRest())
    if failure == nil, residentBytes > limits.memory << 20 { failure = .exceedsMemory }
    if failure != nil || watchdog.verdict != nil { kill() }
    var step = streams.takeStep(at: clock.now, failure: watchdog.verdict ?? failure)
    if step.failure == nil { step.wake = wake }
    return step
  }

  private var residentBytes: Int {
    processes.reduce(0) { $0 + ($1.memory?.resident.anonymous ?? 0) }
  }

  /// Runs until the program is quiescent or too far ahead of the world; returns when it goes on.
  private func runThreads() -> Int64? {
    while failure == nil {
      guard !clock.isFarAhead else { return clock.now }
      let deadline = wakeThreads()
      if let thread = nextThread() {
        guard takeTurn(of: thread) else { return clock.now }
      } else if streams.flushInput() {
        hasChanged = true
      } else if deadline.map({ clock.skip(to: $0) }) != true {
        clock.noteIdleness()
        return deadline
      }
    }
    return nil
  }

  /// Makes runnable the threads whose waits may be over; returns the earliest deadline that is left.
  private func wakeThreads() -> Int64? {
    var earliest = ringAlarms()
    for thread in threads where !thread.isRunnable {
      let deadline = thread.call?.deadline ?? .max
      thread.isRunnable = deadline <= clock.now || hasChanged && thread.wait == .change
      if !thread.isRunnable { earliest = min(earliest, deadline) }
    }
    hasChanged = false
    return earliest == .max ? nil : earliest
  }

  private func nextThread() -> TracedThread? {
    let count = threads.count { $0.isRunnable }
    guard count > 1 else {
      current = threads.first { $0.isRunnable }
      return current
    }
    let draw = draw(.schedule)
    if let current, current.isRunnable, !draw.happens(switching) { return current }
    current = draw.purpose(1).element(of: threads.filter { $0.isRunnable })
    return current
  }

  /// Decides a thread's call, and lets it run to its next one; false if the world must catch up first.
  ///
  /// A call is decided just before its thread runs, so what was ready then still is.
  private func takeTurn(of thread: TracedThread) -> Bool {
    switch thread.call.map({ handle($0, of: thread) }) ?? .execute {
    case .postpone: return false
    case .hold(let wait):
      thread.hold(until: wait)
      return true
    case let treatment: thread.apply(treatment)
    }
    guard failure == nil else { return true }
    if thread.call?.kind == .yield { current = nil }
    resume(thread)
    return true
  }

  func kill() {
    guard !isDead else { return }
    isDead = true
    watchdog.dismiss()
    // Without a thread that we have not reaped, the number of the group may be somebody else's.
    if !threads.isEmpty {
      OrreryPlatform.kill(-group, SIGKILL)
      while nextStop() != nil {}
    }
    // Sockets close in an order of our choice, not in that in which their owners are released.
    for process in processes { process.files.close { _ in true } }
    (threads, processes, current) = ([], [], nil)
  }
}
#endif

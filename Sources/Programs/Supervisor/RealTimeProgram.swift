import OrreryPlatform

/// A clock that slows a simulation down so that its time does not pass faster than real time.
package final class RealTimeClock {
  private let origin: ContinuousClock.Instant = .now
  fileprivate var programs: [RealTimeProgram] = []

  /// Starts the clock at zero.
  package init() {}

  /// Sleeps until as much real time has passed as the simulation's time `now`, in nanoseconds.
  ///
  /// A program that has missed its time to be polled belongs to a paused node, and gets SIGSTOP.
  fileprivate func wait(until now: RawInstant) {
    for program in programs where program.due < now { program.suspend() }
    let (seconds, attoseconds) = (origin + .nanoseconds(now) - .now).components
    guard seconds > 0 || attoseconds > 0 else { return }
    var span = timespec(tv_sec: Int(seconds), tv_nsec: Int(attoseconds / 1_000_000_000))
    var rest = timespec()
    while nanosleep(&span, &rest) != 0, errno == EINTR { span = rest }
  }
}

/// A program that runs as an ordinary process with polled pipes, as the fallback where ptrace cannot be used.
final class RealTimeProgram: ExternalProgram {
  /// A shell script that kills the program's process group when the script's stdin ends, which happens however Orrery
  /// dies.
  ///
  /// It first reads the program's ID, because a wrapper such as `timeout` starts a group of its own.
  private static let guardScript: String =
    "trap '' HUP PIPE; read program; read line; kill -s KILL -- -$program $program; kill -s KILL 0"
  /// The bounds of the time between two polls of the pipes, which is a quarter of the time since the last activity.
  private static let intervals: ClosedRange<RawDuration> = 250_000...5_000_000

  private let clock: RealTimeClock
  private let limits: ProgramLimits
  private var streams: Streams
  private let lifeline: Descriptor
  /// The ID of the program's process group, which is that of the shell that kills the group if Orrery dies; zero once
  /// the group was killed.
  private var group: pid_t
  private var identifier: pid_t = 0
  private var lastActivity: RawInstant?
  private var isSuspended: Bool = false
  /// The simulation time, in nanoseconds, at which the program's pipes are next to be polled.
  fileprivate private(set) var due: RawInstant = .max

  init(_ launch: Launch, clock: RealTimeClock) throws(ProgramFailure) {
    (self.clock, limits) = (clock, launch.limits)
    streams = try Streams(limits: launch.limits)
    let pipe = try Descriptor.programPipe()
    lifeline = pipe.writing
    group = try Launch(
      command: ["/bin/sh", "-c", Self.guardScript], directory: "/", limits: limits
    )
    .spawn(streams: Array(repeating: pipe.reading.number, count: 3), group: 0, filter: nil)
    identifier = try streams.connect(to: launch, group: group, filter: nil)
    let line = "\(identifier)\n"
    _ = withExtendedLifetime(pipe) { write(lifeline.number, line, line.utf8.count) }
    clock.programs.append(self)
  }

  deinit { kill() }

  var unendedLine: String { streams.unendedLine }

  func feed(_ line: String) {
    streams.feed(line)
    lastActivity = nil
  }

  func run(at now: RawInstant, wallClock: RawInstant) -> ProgramStep {
    guard group != 0 else { return ProgramStep() }
    due = .max
    clock.wait(until: now)
    if isSuspended { signal(SIGCONT) }
    isSuspended = false
    _ = streams.flushInput()
    do throws(ProgramFailure) {
      try collect(at: now)
    } catch {
      kill()
      return streams.takeStep(at: now, failure: error)
    }
    var step = streams.takeStep(at: now, failure: nil)
    let since = step.output.isEmpty ? lastActivity ?? now : now
    lastActivity = since
    due = now + min(max((now - since) / 4, Self.intervals.lowerBound), Self.intervals.upperBound)
    step.wake = due
    return step
  }

  /// Reads all pending output, and throws if the program has ended or exceeded a limit.
  ///
  /// It checks for the exit before it reads, so that the program's last output is not missed.
  private func collect(at now: RawInstant) throws(ProgramFailure) {
    var status: Int32 = 0
    let hasEnded = waitpid(identifier, &status, WNOHANG) == identifier
    if hasEnded { identifier = 0 }
    for (stream, descriptor) in streams.outputs.enumerated() {
      while descriptor.ready(for: POLLIN) & POLLIN != 0 {
        let bytes = [UInt8](unsafeUninitializedCapacity: 1 << 16) {
          $1 = max(0, read(descriptor.number, $0.baseAddress, $0.count))
        }
        try streams.add(bytes[...], to: stream, at: now)
      }
    }
    if hasEnded { throw ProgramFailure(waitStatus: status) }
    guard MemoryGauge(of: identifier).resident.anonymous <= limits.memory << 20 else {
      throw .exceedsMemory
    }
  }

  private func signal(_ number: Int32) {
    for leader in [group, identifier] where leader != 0 { OrreryPlatform.kill(-leader, number) }
  }

  fileprivate func suspend() {
    guard !isSuspended else { return }
    isSuspended = true
    signal(SIGSTOP)
    OrreryPlatform.kill(group, SIGCONT)
  }

  func kill() {
    guard group != 0 else { return }
    signal(SIGKILL)
    for child in [group, identifier] where child != 0 {
      // It may have left the group.
      OrreryPlatform.kill(child, SIGKILL)
      while waitpid(child, nil, 0) < 0, errno == EINTR {}
    }
    group = 0
    clock.programs.removeAll { $0 === self }
  }
}

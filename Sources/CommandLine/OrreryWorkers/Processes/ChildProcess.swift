import OrreryLinux
package import OrreryPlatform
import Synchronization
import Terminal

/// A child process with a pipe to its stdin, a pipe from its stdout and, optionally, a pipe from its stderr.
///
/// The child leads its own process group, so Ctrl-C reaches only the parent, which decides what to do. A child must
/// therefore exit when its stdin is closed. Releasing this object kills a child that is still running.
package final class ChildProcess {
  /// Whether the child writes to the parent's stderr, or into a pipe that `readErrors` reads.
  package enum StandardError {
    case inherited
    case captured
  }

  /// The IDs of the children that have not been reaped.
  ///
  /// The kernel cannot reuse these IDs, so they are safe to signal.
  private static let living = Mutex<Set<pid_t>>([])

  /// The child's process ID.
  package let identifier: pid_t
  private var input: Descriptor?
  private var output: LineReader
  private var errors: LineReader?
  private var exit: ChildExit?
  /// The CPU time and memory that the child has used; all zero until it has been reaped.
  package private(set) var usage: rusage = rusage()

  private init(
    _ identifier: pid_t, input: Descriptor, output: consuming LineReader,
    errors: consuming LineReader?
  ) {
    self.identifier = identifier
    self.input = input
    self.output = consume output
    self.errors = consume errors
    _ = Self.living.withLock { $0.insert(identifier) }
  }

  /// Kills all children that are still running.
  ///
  /// Call it before exiting, since work that was abandoned at a limit never releases its `ChildProcess` objects.
  package static func killRemaining() {
    living.withLock { for identifier in $0 { kill(identifier, SIGKILL) } }
    Orphans.reapDying()
  }

  /// Reaps the orphaned descendants of children, which the kernel has reparented to this process.
  static func reapOrphans() { living.withLock { Orphans.reapEnded(except: $0) } }

  deinit {
    guard exit == nil else { return }
    kill(identifier, SIGKILL)
    _ = wait()
  }

  /// Starts the executable of this process again, with other arguments.
  package static func spawnSelf(
    _ arguments: [String], standardError: StandardError = .inherited
  ) throws(ProcessError) -> ChildProcess {
    try spawn(
      OwnProcess.executable, arguments: arguments, named: Program.name, standardError: standardError
    )
  }

  /// Starts the executable of this process again, with inherited stdout and stderr and with a socket as its stdin.
  ///
  /// `send` and `readOutput` then talk to the child's `ParentSocket`. `closeInput` has no effect on that socket.
  package static func spawnSelfWithSocket(_ arguments: [String]) throws(ProcessError)
    -> ChildProcess
  {
    let (own, childEnd) = try Descriptor.socketPair()
    var plan = SpawnPlan()
    plan.connect(childEnd.number, to: 0)
    let identifier = try plan.start(OwnProcess.executable, words: [Program.name] + arguments)
    return ChildProcess(identifier, input: own, output: LineReader(own), errors: nil)
  }

  /// Starts the program at a path.
  ///
  /// `name` replaces the path as the program's `argv[0]`.
  package static func spawn(
    _ path: String, arguments: [String], named name: String? = nil,
    standardError: StandardError = .inherited
  ) throws(ProcessError) -> ChildProcess {
    let input = try Descriptor.pipe()
    let output = try Descriptor.pipe()
    let errors = standardError == .captured ? try Descriptor.pipe() : nil
    var plan = SpawnPlan()
    plan.connect(input.reading.number, to: 0)
    plan.connect(output.writing.number, to: 1)
    if let errors { plan.connect(errors.writing.number, to: 2) }
    let identifier = try plan.start(path, words: [name ?? path] + arguments)
    var errorReader: LineReader?
    if let errors { errorReader = LineReader(errors.reading) }
    // Our copies of the child's pipe ends close here, so that we read end-of-file when the child exits.
    return ChildProcess(
      identifier, input: input.writing, output: LineReader(output.reading), errors: errorReader)
  }

  /// Sends a line to the child's stdin, and returns false if the child no longer reads it.
  ///
  /// The call blocks while the pipe is full, so a child must keep reading while it writes.
  package func send(_ line: String) -> Bool {
    input.map { RawOutput.write(line + "\n", to: $0.number) } == .complete
  }

  /// Tells the child that no more input will come.
  package func closeInput() { input = nil }

  /// The descriptors to poll for the child's output, stdout before stderr; empty once both are at end-of-file.
  package var openDescriptors: [Int32] {
    [output.openDescriptor, errors?.openDescriptor ?? nil].compactMap { $0 }
  }

  /// Returns the lines that the child has written to stdout since the last call, without blocking.
  package func readOutput() -> [String] { output.readAvailable() }

  /// Returns the new lines of stdout after waiting until the child writes or exits, a signal arrives or time is up.
  package func readOutput(waitingMilliseconds timeout: Int32) -> [String] {
    guard let descriptor = output.openDescriptor else { return [] }
    var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    poll(&request, 1, timeout)
    return readOutput()
  }

  /// Returns the lines that the child has written to a captured stderr since the last call, without blocking.
  package func readErrors() -> [String] { errors?.readAvailable() ?? [] }

  /// Sends a signal to the child and to whatever it has started in its process group.
  package func signal(_ number: Int32) {
    if exit == nil { kill(-identifier, number) }
  }

  /// Returns how the child has ended, or nil if it is still running.
  ///
  /// The call does not block.
  package func exitIfEnded() -> ChildExit? { reap(WNOHANG) }

  /// Waits for the child to exit.
  ///
  /// Read its output first, or a full pipe may block the child for ever.
  package func wait() -> ChildExit { reap(0) ?? .signal(SIGKILL) }

  private func reap(_ options: Int32) -> ChildExit? {
    if let exit { return exit }
    var status: Int32 = 0
    var result = wait4(identifier, &status, options, &usage)
    while result < 0 && errno == EINTR { result = wait4(identifier, &status, options, &usage) }
    guard result == identifier else { return nil }
    _ = Self.living.withLock { $0.remove(identifier) }
    exit = ChildExit(waitStatus: status)
    return exit
  }
}

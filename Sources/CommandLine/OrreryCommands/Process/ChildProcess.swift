import Terminal
import OrreryLinux
import OrreryPlatform
import Synchronization

/// Another process with a pipe to its stdin and pipes from its stdout and, if wanted, stderr.
///
/// The child leads its own process group, so that Ctrl-C reaches only the parent, which then
/// decides. A child must therefore end when its stdin does. Letting go of a running child kills it.
final class ChildProcess {
  /// Where the child's diagnostics go.
  enum StandardError {
    case inherited
    case captured
  }

  /// The children that have not been reaped, so that their numbers are still theirs.
  private static let living = Mutex<Set<pid_t>>([])

  let identifier: pid_t
  private var input: Descriptor?
  private var output: LineReader
  private var errors: LineReader?
  private var exit: ChildExit?
  /// What the child has used, once it has been reaped.
  private(set) var usage: rusage = rusage()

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

  /// Kills the children of work that was given up, which nobody will let go of; call before exit.
  static func killRemaining() {
    living.withLock { for identifier in $0 { kill(identifier, SIGKILL) } }
    Orphans.reapDying()
  }

  /// Reaps what the programs of children have left to this process.
  static func reapOrphans() { living.withLock { Orphans.reapEnded(except: $0) } }

  deinit {
    guard exit == nil else { return }
    kill(identifier, SIGKILL)
    _ = wait()
  }

  /// Starts this very executable again with other arguments.
  static func spawnSelf(
    _ arguments: [String], standardError: StandardError = .inherited
  ) throws(ProcessError) -> ChildProcess {
    try spawn(
      OwnProcess.executable, arguments: arguments, named: Program.name, standardError: standardError
    )
  }

  /// Starts this executable with our own stdout and stderr, and a socket for its stdin.
  ///
  /// `send` and `readOutput` then talk to the child's `ParentSocket`. `closeInput` does not reach it.
  static func spawnSelfWithSocket(_ arguments: [String]) throws(ProcessError) -> ChildProcess {
    let (own, childEnd) = try Descriptor.socketPair()
    var plan = SpawnPlan()
    plan.connect(childEnd.number, to: 0)
    let identifier = try plan.start(OwnProcess.executable, words: [Program.name] + arguments)
    return ChildProcess(identifier, input: own, output: LineReader(own), errors: nil)
  }

  /// Starts a program by its path.
  static func spawn(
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
    // Our copies of the child's ends close here, so that its end is the end of the pipes.
    return ChildProcess(
      identifier, input: input.writing, output: LineReader(output.reading), errors: errorReader)
  }

  /// Sends a line to the child's stdin; false if the child no longer reads.
  ///
  /// Waits while the pipe is full, so a child must go on reading while it writes.
  func send(_ line: String) -> Bool {
    input.map { RawOutput.write(line + "\n", to: $0.number) } == .complete
  }

  /// Tells the child that no more input will come.
  func closeInput() { input = nil }

  /// The descriptors to poll for reading, stdout before stderr; none once both have ended.
  var openDescriptors: [Int32] {
    [output.openDescriptor, errors?.openDescriptor ?? nil].compactMap { $0 }
  }

  /// The lines that have arrived from stdout since last time.
  func readOutput() -> [String] { output.readAvailable() }

  /// The same after waiting until the child writes or ends, a signal arrives, or the time is over.
  func readOutput(waitingMilliseconds timeout: Int32) -> [String] {
    guard let descriptor = output.openDescriptor else { return [] }
    var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    poll(&request, 1, timeout)
    return readOutput()
  }

  /// The lines that have arrived from a captured stderr since last time.
  func readErrors() -> [String] { errors?.readAvailable() ?? [] }

  /// Sends a signal to the child and to whatever it has started in its process group.
  func signal(_ number: Int32) {
    if exit == nil { kill(-identifier, number) }
  }

  /// How the child ended, or nil while it runs; does not wait.
  func exitIfEnded() -> ChildExit? { reap(WNOHANG) }

  /// Waits for the end of the child; read its output first, or a full pipe may block it for ever.
  func wait() -> ChildExit { reap(0) ?? .signal(SIGKILL) }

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

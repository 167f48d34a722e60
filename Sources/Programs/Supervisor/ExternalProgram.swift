import Determinism
import OrreryPlatform

/// A running program that reads lines on stdin and writes lines on stdout and stderr.
///
/// Times are nanoseconds on the monotonic clock of the program's node. All calls come from one thread.
package protocol ExternalProgram: AnyObject {
  /// Queues a line for stdin.
  func feed(_ line: String)

  /// Runs the program at the time `now` until it has to wait, and returns what it did.
  ///
  /// `wallClock` is what the node's wall clock shows at that time.
  func run(at now: RawInstant, wallClock: RawInstant) -> ProgramStep

  /// What the program has written to stdout since the last line break.
  var unendedLine: String { get }

  /// Kills the program and every process that it started; later calls do nothing.
  func kill()
}

/// What a supervised program did, such as writing output or exiting, from being resumed until it had to wait again.
package struct ProgramStep: Sendable {
  /// The name that is listed among the unsimulated calls and features when a sanitizer's leak check was turned off.
  ///
  /// Unlike the other names in that list, it explains no failure.
  package static let leakCheck: String = "detect_leaks"

  /// The complete lines of stdout.
  package var output: [String] = []
  /// The lines of stderr, each with the time at which it was completed.
  package var errors: [(time: RawInstant, text: String)] = []
  /// How many bytes the program has written to stderr since the last line break.
  package var unendedLength: Int = 0
  /// The lines that a real server has written to the Antithesis SDK's assertion file, each with its line break.
  ///
  /// A last line without a line break is unfinished, and comes again in a later step when it has grown.
  package var assertions: [String] = []
  /// A checksum of all output of the program and its auxiliary commands, unfinished lines included, and of how they
  /// ended.
  package var checksum: UInt64 { digest.value }
  var digest: Digest = Digest()
  /// When the program has to run again even without input; nil if only input can wake it.
  package var wake: RawInstant?
  /// Why the program has ended or was killed; nil while it runs.
  package var failure: ProgramFailure?
  /// The names of the system calls and features that the program asked for, and that the supervisor does not simulate.
  package var refusedCalls: [String] = []
  /// Each refusal, also a repeated one, with the number of `errors` and the `unendedLength` at that moment.
  package var refusalsInLog: [(name: String, lines: Int, unendedLength: Int)] = []
  /// What the hooks of test runners have written, each after so many `errors` and `refusalsInLog`.
  package var testRecords: [(text: String, lines: Int, refusals: Int)] = []
  /// How many system calls the supervisor has handled, which measures the step's cost alike on every machine.
  package var calls: Int = 0
  /// The failpoints that the program has just reached, where it is paused so that a fault can be injected.
  package var failpoints: [FailpointHit] = []
  /// The runtimes, such as CPython, that have started a thread, and whether Orrery's hook preempts their threads.
  package var runtimes: [(name: String, isPreempted: Bool)] = []
  /// The names of the tests during which a stall has begun, as their runner announced them.
  package var stalledTests: [String] = []
  /// The names of the tests that have just used up their budget of stops.
  package var stressTests: [String] = []
  /// Whether the program has paused because its first test begins, as `MachineConditions.sharesStart` asks.
  package var hasBegunTests: Bool = false
  /// Whether a test has ended, by the output of a test program.
  package var hasEndedTest: Bool = false
  /// The first of Orrery's limits that has failed a call.
  package var limitHit: LimitHit?
  /// What a test runner has just begun, where it has paused as `MachineConditions.pausesAtTests` asks.
  package var testStages: [TestStage] = []
  /// The function and the thread in which the program exceeded its limit of processor time, `ProgramLimits.spin`.
  package var spinningPlace: String?
  /// The threads of a deadlock, each of which waits without a timeout for a lock that the next one holds.
  package var lockCycle: [ThreadPlace] = []
  /// Whether every thread waits of its own accord, and none is computing or held by an injected stall.
  package var isIdle: Bool = false
  /// Whether the program waits on futexes that no timer, child or input can wake.
  package var isStuck: Bool = false
  /// Whether other processes of the program were still alive when its first one ended.
  package var hasSurvivors: Bool = false
  /// The output lines and exits of the auxiliary commands that run on a real server's node, each with its command's
  /// number.
  ///
  /// The lines are in `errors` too.
  package var commandEvents: [(command: Int, event: CommandEvent)] = []
  var unmaskedLines: [String: [String]] = [:]

  /// Returns the original of a log line whose secrets were masked, for parsing.
  ///
  /// Whatever is shown of the result must be masked again.
  package func unmasked(_ line: String) -> String { unmaskedLines[line]?.last ?? line }

  /// Returns the originals of log lines whose secrets were masked.
  ///
  /// Lines that differ only in a secret get their originals in order.
  package func unmasked(_ lines: [String]) -> [String] {
    var left: [String: ArraySlice<String>] = unmaskedLines.mapValues { $0[...] }
    return lines.map { left[$0]?.popFirst() ?? $0 }
  }
  /// The stdout lines of the auxiliary commands on the program's node that take requests on stdin and reply on stdout,
  /// each with its command's number.
  package var commandOutput: [(command: Int, line: String)] = []
}

/// How a program ended, or which limit it exceeded; the program is dead in either case.
package enum ProgramFailure: Error, Hashable, Sendable {
  /// The program could not be started, because a call such as `execve` failed with an errno.
  case notStarted(call: String, code: Int32)
  /// One of the supervisor's own system calls failed while the program ran, probably for lack of file descriptors.
  case lostControl(call: String, code: Int32)
  /// The program was not started, because `AllowedCommands` does not have its command.
  case notAllowed
  /// The program's container image cannot be run; the text names the image and the reason.
  case unusableImage(String)
  case exited(code: Int32)
  case killed(signal: Int32)
  /// A thread computed for too long without a system call, or the whole program did without ever waiting.
  case spins
  /// A thread computed for longer than `ProgramLimits.spin` and could not be preempted, while a timer or another thread
  /// could have run.
  case starvesOthers
  /// A thread waits in a system call that the supervisor does not simulate.
  case blocks(call: String)
  case floodsOutput
  case exceedsMemory
  case exceedsThreads
  case exceedsBuffers
  /// The program began LeakSanitizer's check, which cannot run under ptrace.
  case checksForLeaks
}

extension ProgramFailure {
  /// Whether the failure is a limitation of the supervisor or of this machine, and so says nothing about the program.
  package var isBeyondSimulation: Bool {
    switch self {
    case .notStarted(let call, _): call != "execve"
    case .checksForLeaks: true
    case .unusableImage, .lostControl, .blocks, .spins, .starvesOthers, .exceedsThreads,
      .exceedsBuffers:
      true
    default: false
    }
  }

  /// Creates the failure for a process that has exited or was killed, from the status that `waitpid` gives.
  init(waitStatus status: Int32) {
    switch ChildExit(waitStatus: status) {
    case .code(let code): self = .exited(code: code)
    case .signal(let signal): self = .killed(signal: signal)
    }
  }
}

extension ProgramFailure: CustomStringConvertible {
  /// What the program did, as a phrase that follows its name, such as `exited with code 1`.
  package var description: String {
    switch self {
    case .notStarted(let call, let code):
      "could not be started: \(call) failed (\(SystemMessage.text(of: code)))"
        + (call == "execve" && [ENOENT, ENOEXEC].contains(code) ? "; check its #! line" : "")
    case .lostControl(let call, let code):
      "could not be supervised any longer: \(call) failed (\(SystemMessage.text(of: code)))"
    case .unusableImage(let reason): "cannot run the image \(reason)"
    case .notAllowed: "was not started, because no --allow names its command"
    case .exited(let code): "exited with code \(code)"
    case .killed(let signal): "died of signal \(signal) (\(String(cString: strsignal(signal))))"
    case .spins, .starvesOthers: "computed without waiting"
    case .blocks(let call): "waited in system call \(call), which is not simulated,"
    case .floodsOutput: "wrote too much"
    case .exceedsMemory: "used too much memory"
    case .exceedsThreads: "had too many threads"
    case .exceedsBuffers: "held too much in the buffers of its sockets"
    case .checksForLeaks:
      "began LeakSanitizer's leak check, which cannot run under Orrery's ptrace (set detect_leaks=0)"
    }
  }
}

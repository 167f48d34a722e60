import Terminal
import Exploration
import OrreryPlatform

/// Why the process of a run ended before the run did, and who is to blame.
enum WorkerLoss {
  case outOfTime
  case outOfMemory
  /// The process raised the signal itself.
  case trapped(Death)
  /// Another process sent the signal, or the kernel for lack of memory.
  case killed(signal: Int32)

  init(_ death: Death) {
    let isTrap: Bool = [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV].contains(death.signal)
    self = isTrap ? .trapped(death) : .killed(signal: death.signal)
  }

  /// Whether the same run may well end in another process.
  var isWorthRetrying: Bool { if case .killed = self { true } else { false } }

  /// The death to report as a finding; nil if the system under test is not to blame.
  ///
  /// A Swift system runs in the process. External programs do not, and the supervisor has limits for them.
  func death(runningPrograms: Bool) -> Death? {
    guard !runningPrograms else { return nil }
    return switch self {
    case .outOfTime: Death(signal: SIGXCPU)
    case .outOfMemory: Death(signal: SIGXFSZ)
    case .trapped(let death): death
    case .killed: nil
    }
  }

  /// Why the run is undecided, if it is no finding.
  var reason: String {
    switch self {
    case .outOfTime:
      "the run reached Orrery's time limit; raise --run-timeout of \(Program.name) fuzz"
    case .outOfMemory:
      "the run reached Orrery's memory limit; raise --run-memory of \(Program.name) fuzz"
    case .trapped(let death):
      "Orrery itself crashed with signal \(death.signal)\(death.place.map { " at \($0)" } ?? ""); please report this"
    case .killed(let signal):
      "the run's process was killed from outside, by signal \(signal)"
        + (signal == SIGKILL ? "; the machine may be out of memory" : "")
    }
  }

  /// The same with what a run that has frozen was doing.
  func reason(ofSeed seed: UInt64, busyIn thread: String?) -> String {
    guard case .outOfTime = self else { return reason }
    let place: String = thread.map { "was busy in \($0)" } ?? "did not end"
    return "\(reason); seed \(SeedText.format(seed)) \(place)"
  }

  /// The end of a command that cannot do without the run.
  var failure: CommandFailure { Self.failure(because: reason) }

  static func failure(because reason: String) -> CommandFailure {
    let lines: String = reason.replacing("; ", with: "\n  ")
    return CommandFailure("\(Program.name): no verdict: \(lines)\n", code: .inconclusive)
  }
}

extension CommandContext {
  /// Whether the command line names a scenario of external programs.
  var namesPrograms: Bool {
    arguments.positionals.contains { word in
      let reference: String? =
        switch word {
        case .runReference(let run): run.scenario
        case .text(let text): text
        default: nil
        }
      return reference.flatMap { try? product.scenarioToInspect($0) }?.runsPrograms == true
    }
  }
}

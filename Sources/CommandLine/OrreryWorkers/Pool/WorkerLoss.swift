package import Exploration
import OrreryPlatform
import Reporting
package import Terminal

/// The reason for which a worker process ended in the middle of a run.
///
/// It decides whether the run is retried, is a finding of the system under test, or stays without a verdict.
package enum WorkerLoss {
  /// Orrery killed the process because the run exceeded its time limit.
  case outOfTime
  /// Orrery killed the process because the run exceeded its memory limit.
  case outOfMemory
  /// The process crashed, such as by a failed precondition or a bad memory access.
  case trapped(Death)
  /// Another process killed it, or the kernel did for lack of memory.
  case killed(signal: Int32)

  /// Classifies a death by its signal, as a crash or as a kill from outside.
  package init(_ death: Death) {
    let isTrap: Bool = [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV].contains(death.signal)
    self = isTrap ? .trapped(death) : .killed(signal: death.signal)
  }

  /// Whether the cause lay outside the run, so that the same run may succeed in a new process.
  package var isWorthRetrying: Bool { if case .killed = self { true } else { false } }

  /// Returns the crash or exceeded limit to report as a bug of the system under test, or nil if that system is not to
  /// blame.
  ///
  /// A system written in Swift runs inside the lost process, and so can crash or exhaust it. External programs run
  /// in processes of their own, under the supervisor's limits, and are never to blame.
  package func death(runningPrograms: Bool) -> Death? {
    guard !runningPrograms else { return nil }
    return switch self {
    case .outOfTime: Death(signal: SIGXCPU)
    case .outOfMemory: Death(signal: SIGXFSZ)
    case .trapped(let death): death
    case .killed: nil
    }
  }

  /// The error that ends a command which needed the result of the lost run.
  package var failure: CommandFailure { explanation.failure }

  /// Returns why a run has no verdict.
  ///
  /// After a timeout, the explanation includes the run's seed and the thread that was busy.
  func explanation(forSeed seed: UInt64, busyThread: String?) -> Explanation {
    guard case .outOfTime = self else { return explanation }
    let activity: String = busyThread.map { "was busy in \($0)" } ?? "did not end"
    return Explanation(
      clauses: explanation.clauses + ["seed \(RunReport.seedText(seed)) \(activity)"])
  }

  private var explanation: Explanation {
    let clauses: [String]
    switch self {
    case .outOfTime:
      clauses = [
        "the run reached Orrery's time limit", "raise --run-timeout of \(Program.name) fuzz",
      ]
    case .outOfMemory:
      clauses = [
        "the run reached Orrery's memory limit", "raise --run-memory of \(Program.name) fuzz",
      ]
    case .trapped(let death):
      let location: String = death.place.map { " at \($0)" } ?? ""
      clauses = [
        "Orrery itself crashed with signal \(death.signal)\(location)", "please report this",
      ]
    case .killed(let signal):
      let hint: [String] = signal == SIGKILL ? ["the machine may be out of memory"] : []
      clauses = ["the run's process was killed from outside, by signal \(signal)"] + hint
    }
    return Explanation(clauses: clauses)
  }

  /// The words that tell a user why a lost run has no verdict.
  struct Explanation {
    /// The parts of the explanation: first the cause, then advice and details.
    let clauses: [String]

    /// The clauses as one sentence, for a run that a campaign counts as undecided.
    var sentence: String { clauses.joined(separator: "; ") }

    /// The clauses as the error that ends a command, with one clause on each line.
    var failure: CommandFailure {
      CommandFailure(
        "\(Program.name): no verdict: \(clauses.joined(separator: "\n  "))\n", code: .inconclusive)
    }
  }
}

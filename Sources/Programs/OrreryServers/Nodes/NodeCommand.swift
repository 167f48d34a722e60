import OrreryCapture
import OrreryDrivers
import Supervisor
import Text

/// A command that runs on a node beside its program, as with `docker exec`.
final class NodeCommand {
  enum Outcome {
    case ended(ProgramFailure)
    case notStarted(ProgramFailure)
    /// The program has ended in good order while it ran, as after `redis-cli shutdown`.
    case stoppedProgram
    /// Something else has ended the program, and the command with it.
    case cutOff
    /// It was withdrawn before its node was ready.
    case neverRan
    /// It is a change of members that must not start, with the reason as a clause.
    case skipped(String)

    var isSuccess: Bool {
      switch self {
      case .ended(.exited(code: 0)), .stoppedProgram: true
      default: false
      }
    }
  }

  private static let mostLines: Int = 100

  let command: ServerCommand
  /// What its host calls it and when it started, once it has.
  var start: (number: Int, time: Int64)?
  /// Whether it gives the node its role behind a hostname, so that the node is not ready without it.
  var isDuty: Bool = false
  /// An action is routine: it excuses no exit of the server, and casts no doubt on its readiness.
  var action: OperatorAction?
  /// Called just before it starts; returns why it must not.
  var admit: (() -> String?)?
  /// How long after its start it is killed.
  var timeLimit: Int64?
  private(set) var outcome: Outcome?
  /// The end of its output.
  private(set) var lines: [String] = []
  /// Hears each line of it.
  var listener: ((String) -> Void)?
  private var finish: ((Outcome) -> Void)?

  /// How a story names it.
  let name: String

  init(_ command: ServerCommand, hiding secrets: Secrets, then finish: @escaping (Outcome) -> Void)
  {
    self.command = command
    self.finish = finish
    name = "`\(secrets.masking(command.words.joined(separator: " ")).clipped(to: 80))`"
  }

  var isRunning: Bool { start != nil && outcome == nil }

  var deadline: Int64? { start.flatMap { start in timeLimit.map { start.time + $0 } } }

  func add(_ line: String) {
    listener?(line)
    lines.append(line)
    if lines.count > Self.mostLines { lines.removeFirst() }
  }

  func end(as outcome: Outcome) {
    self.outcome = outcome
    finish.take()?(outcome)
  }
}

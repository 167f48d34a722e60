import OrreryCapture
import OrreryDrivers
import Supervisor
import Text

/// The commands that run on a node beside its program.
final class CommandQueue {
  /// Those that wait or run, in the order of their arrival.
  private(set) var all: [NodeCommand] = []
  private unowned let node: HostedNode

  init(of node: HostedNode) {
    self.node = node
  }

  /// Queues a command as the scenario writes it; it gets the variables of the node's program, and some more.
  ///
  /// It starts in the first step in which the node is ready. The caller sees to it that a step comes.
  func add(
    _ written: [String], given: [ServerProgram.Pair] = [], hiding secrets: Secrets,
    isAskedByProgram: Bool = false,
    then finish: @escaping (NodeCommand.Outcome) -> Void = { _ in }
  ) -> NodeCommand {
    var expanded: ServerCommand = node.program.expand(written, with: node.variables + given)
    expanded.isAskedByProgram = isAskedByProgram
    let command: NodeCommand = NodeCommand(expanded, hiding: secrets, then: finish)
    all.append(command)
    return command
  }

  /// Gives up a command that has not started; one that runs goes on.
  func withdraw(_ command: NodeCommand) {
    if command.start == nil, command.outcome == nil { finish(command, as: .neverRan) }
  }

  /// Starts the commands that wait, if the node is up; false if none has started.
  func start(at now: Int64) -> Bool {
    guard node.acceptsCommands else { return false }
    var hasStarted: Bool = false
    while let next = all.first(where: { $0.start == nil }) {
      if let obstacle = next.admit?() {
        finish(next, as: .skipped(obstacle))
        continue
      }
      do throws(ProgramFailure) {
        next.start = (try node.host.execute(next.command), now)
        node.tell("runs the command \(next.name)")
        if next.action == nil, node.faults.orders.contains(where: { $0.command === next }) {
          node.reassessment.disturb()
        }
        hasStarted = true
      } catch {
        finish(next, as: .notStarted(error))
      }
    }
    return hasStarted
  }

  /// Kills a command that has reached its time limit; false if there is none.
  func killOverdue(at now: Int64) -> Bool {
    guard let command = all.first(where: { ($0.deadline ?? .max) <= now }),
      let number = command.start?.number
    else { return false }
    command.timeLimit = nil
    node.tell("kills the command \(command.name) after half of ready_within")
    node.host.kill(command: number)
    return true
  }

  /// Takes in the output and the ends of commands.
  func follow(_ step: ProgramStep) {
    for (number, event) in step.commandEvents {
      let command: NodeCommand? = all.first { $0.start?.number == number }
      switch (command, event) {
      case (let command?, .wrote(let line)): command.add(line)
      case (let command?, .ended(let end)): finish(command, as: .ended(end))
      case (nil, _): break
      }
    }
  }

  func finishRunning(as outcome: NodeCommand.Outcome) {
    for command in all where command.isRunning { finish(command, as: outcome) }
  }

  private func finish(_ command: NodeCommand, as outcome: NodeCommand.Outcome) {
    all.removeAll { $0 === command }
    let name: String = command.name
    switch outcome {
    case .ended(.exited(code: 0)): node.tell(ending: "has run \(name), which exited with code 0")
    case .ended(let end):
      let last: String? = command.lines.last { !$0.allSatisfy(\.isWhitespace) }
      node.tell(
        ending:
          "has run \(name), which failed: it \(end)\(last.map { " (\($0.clipped(to: 200)))" } ?? "")"
      )
    case .notStarted(let cause): node.tell(ending: "has not run \(name), which \(cause)")
    case .skipped(let obstacle): node.tell("skips the command \(name), since \(obstacle)")
    case .stoppedProgram: break
    case .cutOff: node.tell(ending: "went down before the command \(name) had ended")
    case .neverRan: node.tell(ending: "was not ready for the command \(name), which never ran")
    }
    command.end(as: outcome)
  }
}

import ProtocolKit
import Supervisor

/// The test commands that are scheduled or running, on all nodes.
///
/// A node starts and kills its commands in its own steps, so nothing happens on one that is paused.
final class ActiveCommands {
  private struct Entry {
    let command: TestCommand
    /// Its number on the host, and the life of its node in which it started.
    var start: (number: Int, life: UInt64)?
    var isCancelled: Bool = false
  }

  /// The paths of those that have run to their end.
  private(set) var ended: [String] = []
  private var entries: [Entry] = []
  private var interruptedDriver: TestCommand?
  private let verdicts: Verdicts

  init(reportingTo verdicts: Verdicts) {
    self.verdicts = verdicts
  }

  var all: [TestCommand] { entries.map(\.command) }

  func add(_ command: TestCommand) { entries.append(Entry(command: command)) }

  func cancelAll() {
    entries.removeAll { $0.start == nil }
    for place in entries.indices { entries[place].isCancelled = true }
  }

  /// Drops the commands that went down with their nodes, and judges those that have ended in a node's step.
  func follow(_ step: ProgramStep, of node: HostedNode) {
    while let place = entries.firstIndex(where: isLost) {
      noteInterruption(of: entries.remove(at: place).command)
    }
    for case (let number, .ended(let end)) in step.commandEvents {
      let place: Int? = entries.firstIndex {
        $0.command.node === node && $0.start?.number == number
      }
      if let place { judge(end, of: entries.remove(at: place).command) }
    }
  }

  /// Starts or kills one command of a node; false if none is due.
  func act(on node: HostedNode) -> Bool {
    let place: Int? = entries.firstIndex {
      $0.command.node === node && ($0.isCancelled || $0.start == nil && node.acceptsCommands)
    }
    guard let place else { return false }
    var entry: Entry = entries.remove(at: place)
    if let start = entry.start {
      node.host.kill(command: start.number)
      return true
    }
    let path: String = "\(AntithesisFiles.templateFolder)/\(entry.command.path)"
    do throws(ProgramFailure) {
      let number: Int = try node.host.execute(
        node.program.command(ofImage: [path], with: node.variables))
      entry.start = (number, node.lives)
      node.hasRunTestCommand = true
      entries.append(entry)
    } catch {
      judge(error, of: entry.command)
    }
    return true
  }

  private func isLost(_ entry: Entry) -> Bool {
    let node: HostedNode = entry.command.node
    guard let start = entry.start else { return !entry.command.isAvailable }
    return start.life != node.lives || !node.hasProgram
  }

  private func noteInterruption(of command: TestCommand) {
    if TestCommand.Kind.drivers.contains(command.kind) { interruptedDriver = command }
    guard !command.kind.runsInChaos else { return }
    verdicts.leaveUndecided(
      .testPasses, because: "\(command.path) was cut off on \(command.node.id)")
  }

  private func judge(_ end: ProgramFailure, of command: TestCommand) {
    verdicts.count(.testPasses)
    if !ended.contains(command.path) { ended.append(command.path) }
    guard end != .exited(code: 0), verdicts.failure == nil else { return }
    verdicts.fail(
      command.kind == .first ? .starts : .testPasses, "failed the command \(command.path)",
      at: command.node, detail: "ran \(command.path), which \(end)",
      hints: interruptedDriver.map { ["\($0.path) had been cut off on \($0.node.id)"] } ?? [],
      cause: end)
    verdicts.goOnAfterFailedTest()
  }
}

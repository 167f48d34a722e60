import Simulation
import Determinism
import ProtocolKit
import Supervisor

/// Runs the commands whose output invariants read: on each server after a fault has ended, and at the end of the run.
///
/// It follows only the events of the run, so a script of faults gets the same commands as the nemesis that placed them.
final class InvariantProbes {
  /// A line of a command's output; the last one of a command that has failed may be cut off.
  typealias Line = (command: [String], text: String, isWhole: Bool)

  /// The commands of one server.
  private struct Probe {
    var isDue: Bool = false
    /// The commands that have not ended, by their numbers on the host, and the life of the server beside them.
    var running: [(number: Int, words: [String])] = []
    var life: UInt64 = 0
    var lastStart: Int64?
  }

  /// The least time between two starts on a server; a process costs as much as many faults do.
  private static let leastGap: Nanoseconds = .seconds(1)
  /// A command is killed after this time, since a server that is cut off may never answer it.
  private static let timeLimit: Nanoseconds = .seconds(5)

  private unowned let cluster: Cluster
  /// The servers whose roles have commands.
  private var probes: SortedMap<NodeID, Probe> = SortedMap()
  private var activeFaults: [Int] = []
  private var isClosing: Bool = false

  init(in cluster: Cluster) {
    self.cluster = cluster
    for node in cluster.servers where !node.program.invariants.commands.isEmpty {
      probes[node.id] = Probe()
    }
  }

  /// Follows the world, and makes the commands due when a fault has ended.
  func follow(activeFaults: [Int]) {
    guard !probes.isEmpty, activeFaults != self.activeFaults else { return }
    let hasEnded: Bool = exchange(&self.activeFaults, with: activeFaults).contains {
      !activeFaults.contains($0)
    }
    if isClosing { releaseClients() } else if hasEnded { makeDue() }
  }

  /// Starts the last round when the clients are done; returns whether that is over, so that the run may end.
  func close() -> Bool {
    if !exchange(&isClosing, with: true) { makeDue() }
    return !isAwaited
  }

  private var isAwaited: Bool {
    probes.contains { id, probe in
      canRun(on: cluster[id]) && (probe.isDue || !probe.running.isEmpty)
    }
  }

  /// Lets the clients end the run if the last round is over, or a fault has cut it off.
  private func releaseClients() {
    if !isAwaited { cluster.options.cluster.clients.forEach(cluster.alert) }
  }

  private func makeDue() {
    for id in probes.keys {
      probes[id]?.isDue = true
      // A node learns only in its next step that its pause is over.
      if cluster[id].state == .ready { cluster.alert(id) }
    }
  }

  private func canRun(on node: HostedNode) -> Bool {
    node.state == .ready && node.isMember && !node.isGone && !node.pause.isInEffect
  }

  /// Takes in a step of a server; returns what its commands have printed, and when it has to run again.
  func follow(_ step: ProgramStep, of node: HostedNode, at now: Int64)
    -> (output: [Line], wake: Int64?)
  {
    guard var probe = probes[node.id] else { return ([], nil) }
    var output: [Line] = []
    if exchange(&probe.life, with: node.lives) != node.lives { probe.running = [] }
    for (number, event) in step.commandEvents {
      guard let place = probe.running.firstIndex(where: { $0.number == number }) else { continue }
      switch event {
      case .wrote(let line): output.append((probe.running[place].words, line, true))
      case .ended(let end):
        let words: [String] = probe.running.remove(at: place).words
        if end != .exited(code: 0), let last = output.lastIndex(where: { $0.command == words }) {
          output[last].isWhole = false
        }
      }
    }
    if step.failure != nil { (probe.running, probe.isDue) = ([], probe.isDue && !isClosing) }
    let wake: Int64? =
      step.failure == nil && node.hasProgram ? advance(&probe, on: node, at: now) : nil
    let wasAwaited: Bool = isClosing && isAwaited
    probes[node.id] = probe
    if wasAwaited { releaseClients() }
    return (output, wake)
  }

  /// Kills the commands that are overdue, or starts those that are due; returns when to look again.
  private func advance(_ probe: inout Probe, on node: HostedNode, at now: Int64) -> Int64? {
    if let start = probe.lastStart, !probe.running.isEmpty {
      guard now >= start + Self.timeLimit.count else { return start + Self.timeLimit.count }
      for (number, _) in exchange(&probe.running, with: []) { node.host.kill(command: number) }
      return now
    }
    guard probe.isDue, canRun(on: node) else { return nil }
    if !isClosing, let next = probe.lastStart.map({ $0 + Self.leastGap.count }), now < next {
      return next
    }
    (probe.isDue, probe.lastStart) = (false, now)
    for words in node.program.invariants.commands {
      do throws(ProgramFailure) {
        probe.running.append(
          (try node.host.execute(node.program.expand(words, with: node.variables)), words))
      } catch {
        for invariant in node.program.invariants.all where invariant.command == words {
          cluster.verdicts.leaveUndecided(invariant.name, because: "its command \(error)")
        }
      }
    }
    return now
  }
}

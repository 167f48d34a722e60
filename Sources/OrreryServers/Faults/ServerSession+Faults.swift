import OrreryCapture
import ProtocolKit
import Supervisor

extension ServerSession: StrikableHosts {
  func begin(_ fault: HostFault, at id: NodeID) {
    guard let node = booted(id) else { return }
    switch fault {
    case .killProcess: node.faults.begin(fault)
    case .command(let words):
      if let action = node.program.actions.action(with: words) {
        return node.faults.begin(fault, command: cluster.queue(action, on: node))
      }
      let command: NodeCommand = node.commands.add(
        words, hiding: cluster.options.plan.secrets,
        isAskedByProgram: desk.askedCommands.contains(words)
      ) { [unowned node] outcome in
        if outcome.isSuccess { node.strikes.append(HostStrike(.commandsRun, at: id, text: nil)) }
      }
      node.faults.begin(fault, command: command)
    case .resetConnection, .dropConnection, .loseReply, .moveName, .failLookups:
      begin(networkFault: fault, at: node)
    }
  }

  func end(_ fault: HostFault, at id: NodeID) {
    guard let node = booted(id) else { return }
    switch fault {
    case .killProcess, .command: if node.faults.end(fault) { collectStrikes(of: node) }
    case .resetConnection, .dropConnection, .loseReply, .moveName, .failLookups:
      end(networkFault: fault, at: node)
    }
  }

  func stopGracefully(_ id: NodeID, withinNanoseconds grace: Int64) {
    guard let node = booted(id), !node.host.processes.isEmpty else { return stopPrograms(of: id) }
    node.faults.stopGracefully(within: grace)
  }

  func isStopping(_ id: NodeID) -> Bool { booted(id)?.faults.isStopping == true }

  func observe(event: UInt64, atNanoseconds time: UInt64) {
    log.recording?.details?.begin(event: Int(event), at: Int64(time))
  }

  func collectStrikes(of node: HostedNode) {
    strikes += node.strikes
    node.strikes = []
  }

  func takeStrikes() -> [HostStrike] {
    defer { strikes = [] }
    return strikes
  }
}

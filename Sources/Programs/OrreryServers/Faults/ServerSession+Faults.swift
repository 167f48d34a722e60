import OrreryCapture
import ProtocolKit
import Supervisor

extension ServerSession: StrikableHosts {
  func begin(_ fault: HostFault, at id: NodeID) {
    guard let node = booted(id) else { return }
    switch fault {
    case .killProcess, .deploy: node.faults.begin(fault)
    case .pauseProcesses: node.pause.begin()
    case .exhaust(let resource): node.shortages.begin(resource)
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
    case .resetConnection, .dropConnection, .loseReply, .holdRequest, .moveName, .failLookups,
      .failHTTP,
      .loseDatagrams:
      begin(networkFault: fault, at: node)
    }
  }

  func end(_ fault: HostFault, at id: NodeID) {
    guard let node = booted(id) else { return }
    switch fault {
    case .pauseProcesses: node.pause.end()
    case .exhaust(let resource): node.shortages.end(resource)
    case .killProcess, .command, .deploy: if node.faults.end(fault) { collectStrikes(of: node) }
    case .resetConnection, .dropConnection, .loseReply, .holdRequest, .moveName, .failLookups,
      .failHTTP,
      .loseDatagrams:
      end(networkFault: fault, at: node)
    }
  }

  func stopGracefully(_ id: NodeID, withinNanoseconds grace: Int64) {
    guard let node = booted(id), node.state != .finished else { return }
    guard !node.host.processes.isEmpty else { return node.stop(as: .stopped) }
    node.faults.stopGracefully(within: grace)
  }

  func notePause(of id: NodeID) {
    if !cluster.isBooting { booted(id)?.pause.isOfMachine = true }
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
    for strike in strikes { capture(strike.effect?.name, on: strike.node, text: strike.text) }
    return strikes
  }

  func capture(_ effect: String?, on id: NodeID, text: String?) {
    guard let capture = log.recording?.details else { return }
    capture.strikes.append(
      CapturedStrike(effect, on: id.denseIndex, at: capture.stamp(), text: text))
  }
}

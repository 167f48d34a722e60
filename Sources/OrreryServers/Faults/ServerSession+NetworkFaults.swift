import Determinism
import OrreryTCP
import ProtocolKit
import Supervisor

/// The faults of connections, names and bandwidth.
extension ServerSession {
  func begin(networkFault fault: HostFault, at node: HostedNode) {
    if let fault = ConnectionFault(fault) { node.host.begin(fault) }
    if let fault = NameFault(fault) { node.host.begin(fault) }
    guard case .moveName(let name) = fault else { return }
    strikes += network.move(name, to: node.id).map { HostStrike(nil, at: node.id, text: $0) }
  }

  func end(networkFault fault: HostFault, at node: HostedNode) {
    if let fault = ConnectionFault(fault) { node.host.end(fault) }
    if let fault = NameFault(fault) { node.host.end(fault) }
  }

  func limit(from: NodeID, to: NodeID, bytesPerSecond: Int64?) {
    guard let node = booted(from) else { return }
    network.limit(from: node, to: to, bytesPerSecond: bytesPerSecond)
  }

  /// Called after each step of a node.
  func takeNetworkStrikes(of node: HostedNode) {
    for strike in node.host.takeNetworkStrikes() {
      let effect: HostEffect =
        switch strike.kind {
        case .connection(.reset): .connectionsReset
        case .connection(.drop): .connectionsDropped
        case .connection(.lostReply): .repliesLost
        case .failedLookup: .lookupsFailed
        case .newAddress: .movedNamesResolved
        }
      strikes.append(HostStrike(effect, at: node.id, text: strike.text))
    }
  }
}

extension ConnectionFault {
  fileprivate init?(_ fault: HostFault) {
    switch fault {
    case .resetConnection(let which): self.init(.reset, of: which, request: nil)
    case .dropConnection(let which): self.init(.drop, of: which, request: nil)
    case .loseReply(let which, let request): self.init(.lostReply, of: which, request: request)
    case .killProcess, .command, .moveName, .failLookups: return nil
    }
  }

  private init(_ kind: Kind, of which: HostFault.Connections, request: String?) {
    self.init(
      kind, peers: which.peers?.map(\.denseIndex), port: which.port, request: request,
      pick: which.pick)
  }
}

extension NameFault {
  fileprivate init?(_ fault: HostFault) {
    guard case .failLookups(let name, let error) = fault else { return nil }
    switch error {
    case .servfail: self.init(name: name, failure: .serverFailure)
    case .nxdomain: self.init(name: name, failure: .unknownName)
    case .timeout: self.init(name: name, failure: .timeout)
    }
  }
}

import Determinism
import OrreryTCP
import ProtocolKit
import Supervisor

/// The faults of connections, names and bandwidth.
extension ServerSession {
  func begin(networkFault fault: HostFault, at node: HostedNode, entry: Int) {
    if let fault = ConnectionFault(fault, entry: entry) { node.host.begin(fault) }
    for (peer, fault) in counterparts(of: fault, at: node, entry: entry) { peer.host.begin(fault) }
    if let fault = NameFault(fault, entry: entry) { node.host.begin(fault) }
    guard case .moveName(let name) = fault else { return }
    strikes += network.move(name, to: node.id, entry: entry).map {
      HostStrike(nil, of: entry, at: node.id, text: $0)
    }
  }

  func end(networkFault fault: HostFault, at node: HostedNode, entry: Int) {
    if let fault = ConnectionFault(fault, entry: entry) { node.host.end(fault) }
    for (peer, fault) in counterparts(of: fault, at: node, entry: entry) { peer.host.end(fault) }
    if let fault = NameFault(fault, entry: entry) { node.host.end(fault) }
  }

  /// Datagrams are lost where they arrive, so the peers lose those that the victim sends.
  private func counterparts(of fault: HostFault, at node: HostedNode, entry: Int)
    -> [(HostedNode, ConnectionFault)]
  {
    guard case .loseDatagrams(let which, let loss, let reordering, let duplication) = fault else {
      return []
    }
    let reverse: ConnectionFault = ConnectionFault(
      .datagramLoss(loss: loss, reordering: reordering, duplication: duplication),
      entry: entry, peers: [node.id.denseIndex], port: which.port, pick: which.pick)
    return cluster.nodes.filter { $0 !== node && which.peers?.contains($0.id) != false }
      .map { ($0, reverse) }
  }

  func releaseResponses() -> [NodeID] {
    guard !cluster.isBooting else { return [] }
    let holders: [HostedNode] = cluster.nodes.filter { booted($0.id)?.host.holdsResponse == true }
    for node in holders { node.host.releaseResponses() }
    return holders.map(\.id)
  }

  func limit(from: NodeID, to: NodeID, bytesPerSecond: Int64?) {
    guard let node = booted(from) else { return }
    network.limit(from: node, to: to, bytesPerSecond: bytesPerSecond)
  }

  /// Called after each step of a node.
  func takeNetworkStrikes(of node: HostedNode) {
    for strike in node.host.takeNetworkStrikes() {
      if strike.kind == .hiddenByTLS {
        if !network.blindSpots.contains(strike.text) { network.blindSpots.append(strike.text) }
        continue
      }
      let effect: HostEffect? =
        switch strike.kind {
        case .connection(.reset): .connectionsReset
        case .connection(.drop): .connectionsDropped
        case .connection(.lostReply): .repliesLost
        case .connection(.lateRequest): .requestsHeld
        case .connection(.httpError): .httpErrors
        case .connection(.httpDelay): .httpDelays
        case .connection(.httpTruncation): .httpTruncations
        case .connection(.datagramLoss): .datagramsDisturbed
        case .sequel, .hiddenByTLS: nil
        case .failedLookup: .lookupsFailed
        case .newAddress: .movedNamesResolved
        }
      if effect == .repliesLost { cluster.episodes?.traffic.loserOfReply = node.id }
      if effect != nil { cluster.episodes?.noteHit(by: strike.entry) }
      strikes.append(
        HostStrike(
          effect, of: strike.entry, at: node.id, text: strike.text.isEmpty ? nil : strike.text))
    }
  }
}

extension ConnectionFault {
  fileprivate init?(_ fault: HostFault, entry: Int) {
    switch fault {
    case .resetConnection(let which): self.init(.reset, entry: entry, of: which, request: nil)
    case .dropConnection(let which): self.init(.drop, entry: entry, of: which, request: nil)
    case .loseReply(let which, let request):
      self.init(.lostReply, entry: entry, of: which, request: request)
    case .holdRequest(let which, let request):
      self.init(.lateRequest, entry: entry, of: which, request: request)
    case .pauseProcesses, .deploy, .exhaust: return nil
    case .failHTTP(let which, let request, let share, let failure):
      self.init(Kind(failure), entry: entry, of: which, request: request, share: share)
    case .loseDatagrams(let which, let loss, let reordering, let duplication):
      let kind: Kind = .datagramLoss(loss: loss, reordering: reordering, duplication: duplication)
      self.init(kind, entry: entry, of: which, request: nil)
    case .killProcess, .command, .moveName, .failLookups: return nil
    }
  }

  private init(
    _ kind: Kind, entry: Int, of which: HostFault.Connections, request: String?,
    share: PerMillion? = nil
  ) {
    self.init(
      kind, entry: entry, peers: which.peers?.map(\.denseIndex), port: which.port, request: request,
      share: share, pick: which.pick)
  }
}

extension ConnectionFault.Kind {
  fileprivate init(_ failure: HostFault.HTTPFailure) {
    switch failure {
    case .error(let status, let isAfter, let retryAfter):
      self = .httpError(HTTPError(status: status, isAfter: isAfter, retryAfter: retryAfter))
    case .delay(let span): self = .httpDelay(nanoseconds: span)
    case .truncation: self = .httpTruncation
    }
  }
}

extension NameFault {
  fileprivate init?(_ fault: HostFault, entry: Int) {
    guard case .failLookups(let name, let error) = fault else { return nil }
    switch error {
    case .servfail: self.init(name: name, failure: .serverFailure, entry: entry)
    case .nxdomain: self.init(name: name, failure: .unknownName, entry: entry)
    case .timeout: self.init(name: name, failure: .timeout, entry: entry)
    }
  }
}

import Determinism
import ProtocolKit

/// What a nemesis does to single servers, and for how long.
extension Nemesis {
  /// Restarts as many of some servers as the budgets allow, mostly for too short a time to be missed.
  mutating func restart(_ nodes: [NodeID], from begins: Instant, by draw: Draw)
    -> [FaultPlan.Entry]
  {
    let kinds: [(FaultProfile.Entry, UInt64)] = [(FaultKind.powerLoss, 4), (.crash, 1)]
      .compactMap { kind, weight in profile.entry(of: kind).map { ($0, weight) } }
    guard let source = choose(from: kinds, topic: 8, by: draw) else { return [] }
    let budgets: [DownBudget] = [
      profile.restartsAll ? nil : profile.maxDown, profile.contract?.maxDown,
    ].compactMap(\.self)
    var entries: [FaultPlan.Entry] = []
    for node in nodes where source.victims.contains(node) {
      let own: Draw = draw.purpose(64 + UInt64(node.index))
      let drawn: Nanoseconds =
        own.happens(.percent(85))
        ? own.purpose(1).between(timeout / 100, timeout / 10)
        : length(of: source.parameters.kind, by: own.purpose(2))
      let lasts: Nanoseconds = min(drawn, healsAt - begins)
      let fault: Fault = source.parameters.kind.fault(at: node, in: cluster)
      let down: [NodeID] = downtimes.filter { $0.begins <= begins + lasts }.map(\.server) + [node]
      guard isPermitted(fault), budgets.allSatisfy({ !cluster.exceeds($0, down: down) })
      else { continue }
      downtimes.append(Downtime(server: node, begins: begins, ends: begins + lasts))
      entries.append(FaultPlan.Entry(begins: begins, lasts: lasts, fault: fault))
    }
    return entries
  }

  /// Pauses a server, or holds back what it sends to a peer.
  func delay(_ node: NodeID, to peer: NodeID?, from begins: Instant, by draw: Draw)
    -> [FaultPlan.Entry]
  {
    var faults: [Fault] = pauses(of: [node])
    if let peer, profile.entry(of: .clog) != nil,
      [node, peer].allSatisfy(separable(by: .clog).contains)
    {
      faults.append(clog([node], from: [peer], isOneWay: true))
    }
    guard let fault = draw.purpose(45).element(of: faults.filter(isPermitted)) else { return [] }
    let lasts: Nanoseconds = min(length(of: fault.kind, by: draw.purpose(46)), healsAt - begins)
    return [FaultPlan.Entry(begins: begins, lasts: lasts, fault: fault)]
  }

  /// Either about as long as one of the timers of the servers, or as long as the scenario says.
  func length(of kind: FaultKind, by draw: Draw) -> Nanoseconds {
    if let rhythm = profile.entry(of: kind)?.rhythm, draw.happens(.percent(30)) {
      return max(draw.purpose(1).between(rhythm.shortest, rhythm.longest), Move.delay)
    }
    let delay: Nanoseconds = draw.purpose(2).element(of: observations.delays + [timeout]) ?? timeout
    return draw.purpose(3).between(delay / 2, delay * 2)
  }

  /// Pauses those of some servers that the scenario lets it pause.
  func pauses(of nodes: [NodeID]) -> [Fault] {
    let victims: [NodeID] = profile.entry(of: .pause)?.victims ?? []
    return nodes.filter(victims.contains).map { FaultKind.pause.fault(at: $0, in: cluster) }
  }

  func isPermitted(_ fault: Fault) -> Bool { profile.contract?.permits(fault) ?? true }
}

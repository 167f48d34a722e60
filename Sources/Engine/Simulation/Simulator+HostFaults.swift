import Determinism
import ProtocolKit

/// What the faults that only real servers have do to the world.
extension Simulator {
  var strikable: (any StrikableHosts)? { hosts as? any StrikableHosts }

  mutating func stop(_ node: NodeID, within grace: Nanoseconds?) {
    guard let grace, let strikable else { return crash(node, losingPower: false) }
    nodes[node].process.downs += 1
    strikable.stopGracefully(node, withinNanoseconds: grace.count, entry: actingEntry)
    attend(to: node)
  }

  mutating func begin(_ fault: HostFault, at node: NodeID) {
    hostFaults.append((fault, node, actingEntry))
    strikable?.begin(fault, at: node, entry: actingEntry)
    // The node that loses the name has a command to run too.
    if case .moveName = fault {
      for other in configuration.cluster.servers where other != node { alert(other) }
    }
    attend(to: node)
  }

  mutating func endHostFault() { endHostFault(of: actingEntry) }

  private mutating func endHostFault(of entry: Int) {
    guard let place = hostFaults.firstIndex(where: { $0.entry == entry }) else { return }
    let (fault, node, _): (HostFault, NodeID, Int) = hostFaults.remove(at: place)
    strikable?.end(fault, at: node, entry: entry)
    attend(to: node)
  }

  mutating func endHostFaults() {
    for (_, _, entry) in hostFaults { endHostFault(of: entry) }
    for node in strikable?.releaseResponses() ?? [] { alert(node) }
    for limit in network.throttles {
      unthrottle(from: limit.from, to: limit.to, at: limit.bytesPerSecond)
    }
  }

  mutating func throttle(from: NodeID, to: NodeID, at rate: Int64) {
    network.throttle(Throttle(from: from, to: to, bytesPerSecond: rate))
    strikable?.limit(from: from, to: to, bytesPerSecond: network.limit(from: from, to: to))
  }

  mutating func unthrottle(from: NodeID, to: NodeID, at rate: Int64) {
    network.unthrottle(Throttle(from: from, to: to, bytesPerSecond: rate))
    strikable?.limit(from: from, to: to, bytesPerSecond: network.limit(from: from, to: to))
  }

  /// Counts and tells what faults have done on the hosts.
  mutating func takeStrikes() {
    for strike in strikable?.takeStrikes() ?? [] {
      if let effect = strike.effect { evidence[host: effect] += 1 }
      guard recorder.isNarrating, let text = strike.text else { continue }
      recorder.add(.told(Sentence("\(text)", about: [.destruction, strike.node.subject])))
    }
  }

  private mutating func attend(to node: NodeID) {
    takeStrikes()
    alert(node)
  }
}

import Determinism
import ProtocolKit
import Supervisor

/// What the nodes of a run share of the network: where the hostnames point, and how fast the links are.
final class ClusterNetwork {
  /// The command that a move has last asked of a node for a hostname.
  private struct Duty {
    let hostname: Int
    let node: NodeID
    let written: [String]
    var command: NodeCommand
  }

  private let cluster: Cluster
  /// The node of each hostname.
  private var owners: [NodeID]
  private var duties: [Duty] = []
  /// The limits of faults, by sender and recipient.
  private var throttles: SortedMap<Int, Int64> = SortedMap()
  /// Where TLS has hidden requests from a fault, as sentences with the remedy.
  var blindSpots: [String] = []

  init(of cluster: Cluster) {
    (self.cluster, owners) = (cluster, cluster.options.hostnames.map { $0.nodes[0] })
    for node in cluster.nodes where rates(from: node.id).contains(where: { $0 != nil }) {
      node.host.setRates(rates(from: node.id))
    }
  }

  private func link(from: NodeID, to: NodeID) -> Int {
    from.denseIndex * cluster.nodes.count + to.denseIndex
  }

  private func rates(from: NodeID) -> [Int64?] {
    cluster.nodes.map { node in
      [
        cluster.options.rates.rate(from: from, to: node.id),
        throttles[link(from: from, to: node.id)],
      ]
      .compactMap(\.self).min()
    }
  }

  func limit(from: HostedNode, to: NodeID, bytesPerSecond: Int64?) {
    throttles[link(from: from.id, to: to)] = bytesPerSecond
    from.host.setRates(rates(from: from.id))
  }

  /// Moves a hostname, or each that a node can have; returns a sentence about each.
  func move(_ name: String?, to wanted: NodeID, entry: Int) -> [String] {
    let hostnames: [Hostname] = cluster.options.hostnames
    let places: [Int] = hostnames.indices.filter { place in
      name.map { $0.lowercased() == hostnames[place].name }
        ?? hostnames[place].nodes.contains(wanted)
    }
    guard !places.isEmpty else { return ["no hostname can move to \(wanted)"] }
    return places.map { move(at: $0, to: wanted, entry: entry) }
  }

  private func move(at place: Int, to wanted: NodeID, entry: Int) -> String {
    let (hostname, old): (Hostname, NodeID) = (cluster.options.hostnames[place], owners[place])
    let next: Int = ((hostname.nodes.firstIndex(of: old) ?? 0) + 1) % hostname.nodes.count
    let new: NodeID =
      wanted != old && hostname.nodes.contains(wanted) ? wanted : hostname.nodes[next]
    guard new != old else { return "the name \(hostname.name) has no node but \(old)" }
    owners[place] = new
    for node in cluster.nodes { node.host.move(hostname: place, to: new.denseIndex, entry: entry) }
    ask(hostname.promote, of: new, for: place)
    ask(hostname.demote, of: old, for: place)
    return "the name \(hostname.name) moves from \(old) to \(new)"
  }

  /// What an earlier move has asked of the node no longer holds.
  private func ask(_ written: [String]?, of node: NodeID, for hostname: Int) {
    if let place = duties.firstIndex(where: { $0.hostname == hostname && $0.node == node }) {
      cluster[node].commands.withdraw(duties.remove(at: place).command)
    }
    guard let written else { return }
    let command: NodeCommand = execute(written, on: node, for: hostname)
    duties.append(Duty(hostname: hostname, node: node, written: written, command: command))
  }

  private func execute(_ written: [String], on node: NodeID, for hostname: Int) -> NodeCommand {
    let owner: String = cluster.options.plan.names[owners[hostname].denseIndex]
    let command: NodeCommand = cluster[node].commands.add(
      written, given: [ServerProgram.Pair(name: "ORRERY_PROMOTED", text: owner)],
      hiding: cluster.options.plan.secrets)
    command.isDuty = true
    return command
  }

  /// Called before each step of a node: one that is about to start again gets its commands again.
  ///
  /// Its own command line gives it its first role, and the name would point at a replica for ever.
  func prepare(_ node: HostedNode) {
    guard case .due = node.state else { return }
    for (place, duty) in duties.enumerated()
    where duty.node == node.id && duty.command.outcome != nil {
      duties[place].command = execute(duty.written, on: duty.node, for: duty.hostname)
    }
  }
}

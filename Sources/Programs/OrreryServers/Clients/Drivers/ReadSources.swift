import ProtocolKit

/// The servers that have answered one reader's final reads; a client library may ask another than it was given.
struct ReadSources {
  /// Nil stands for an answer that came without any data from a server of the role.
  private var all: [NodeID?] = []

  mutating func add(_ server: NodeID?) { if !all.contains(server) { all.append(server) } }

  /// The one server whose data these reads have shown; nil if that is not known.
  func server(assigned: HostedNode, in cluster: Cluster) -> NodeID? {
    if all.isEmpty || cluster.members(ofRole: assigned.role).count == 1 { return assigned.id }
    return all.count == 1 ? all[0] : nil
  }
}

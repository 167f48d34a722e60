import Determinism
import ProtocolKit
import Simulation

/// How often one kind of fault hit the nodes of one role.
package struct RoleFaults: Codable, Hashable, Sendable {
  package let role: String
  package let fault: String
  package internal(set) var count: Int
}

extension [RoleFaults] {
  /// The faults that have hit the nodes of a world.
  init(of world: Simulator) {
    let roles = world.configuration.cluster.roles.map { (name: $0.name, nodes: $0.nodes) }
    self = []
    for (kind, node) in world.nodeFaults {
      guard let role = roles.first(where: { $0.nodes.contains(node) }) else { continue }
      add([RoleFaults(role: role.name, fault: kind.rawValue, count: 1)])
    }
  }

  /// Adds counts; the list stays sorted by role and fault, whatever the order of adding.
  package mutating func add(_ others: [RoleFaults]) {
    for other in others {
      let place = firstIndex { ($0.role, $0.fault) >= (other.role, other.fault) } ?? count
      if place < count, (self[place].role, self[place].fault) == (other.role, other.fault) {
        self[place].count = self[place].count.saturatingSum(with: other.count)
      } else {
        insert(other, at: place)
      }
    }
  }
}

/// The names that the name server of a cluster knows.
package struct NameZone {
  /// A name that resolves to several nodes, as that of a service does in Compose.
  package struct Service: Hashable, Sendable {
    package let name: String
    /// Places in `names`.
    package let nodes: [Int]

    package init(name: String, nodes: [Int]) {
      self.name = name
      self.nodes = nodes
    }
  }

  /// A name that only the name server knows, and that can move from one node to another.
  package struct Hostname: Hashable, Sendable {
    /// In lower case.
    package let name: String
    /// The place of the node at which it points at first.
    package let node: Int
    /// For how many nanoseconds a node keeps an answer.
    package let timeToLive: Int64

    package init(name: String, node: Int, timeToLive: Int64) {
      self.name = name
      self.node = node
      self.timeToLive = timeToLive
    }
  }

  /// The host names of all nodes, in order.
  let names: [String]
  let services: [Service]
  let hostnames: [Hostname]

  package init(names: [String], services: [Service], hostnames: [Hostname]) {
    self.names = names
    self.services = services
    self.hostnames = hostnames
  }
}

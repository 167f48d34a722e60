/// The names that the name server of a cluster knows.
package struct NameZone {
  /// A name that resolves to several nodes, as that of a service does in Compose.
  package struct Service: Hashable, Sendable {
    package let name: String
    /// Places in `names`.
    package let nodes: [Int]
    /// Where the mocks of an outside service speak plain HTTP; nil for any other name.
    let mockPort: UInt16?

    /// The name of an outside service resolves to the public addresses of its mocks.
    var isPublic: Bool { mockPort != nil }

    package init(name: String, nodes: [Int], mockPort: UInt16? = nil) {
      self.mockPort = mockPort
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

  /// The host name of a node after some deployments.
  package static func hostname(ofNode name: String, instance: Int) -> String {
    instance == 0 ? name : "\(name)-r\(instance + 1)"
  }

  /// The node that has such a host name; nil if none has.
  static func node(withHostname hostname: String, among names: [String]) -> String? {
    names.first { hostname.hasPrefix("\($0)-r") && UInt(hostname.dropFirst($0.count + 2)) != nil }
  }

  package init(names: [String], services: [Service], hostnames: [Hostname]) {
    self.names = names
    self.services = services
    self.hostnames = hostnames
  }
}

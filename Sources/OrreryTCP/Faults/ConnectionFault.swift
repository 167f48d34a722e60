/// A fault that strikes one TCP connection between a node and another.
package struct ConnectionFault: Hashable, Sendable {
  package enum Kind: Sendable {
    case reset, drop, lostReply
  }

  let kind: Kind
  /// The places of the nodes at the other end; nil for any.
  let peers: [Int]?
  /// The port of either end.
  let port: UInt16?
  /// What the request of a lost reply has to contain.
  let request: String?
  /// The number from which each choice follows; zero makes the likeliest ones.
  let pick: UInt64

  package init(_ kind: Kind, peers: [Int]?, port: UInt16?, request: String? = nil, pick: UInt64) {
    self.kind = kind
    self.peers = peers
    self.port = port
    self.request = request
    self.pick = pick
  }

  func covers(peer: Int?, ports: [UInt16]) -> Bool {
    (peers?.contains { $0 == peer } ?? true) && (port.map(ports.contains) ?? true)
  }
}

/// A fault that fails the look-ups of a node.
package struct NameFault: Hashable, Sendable {
  package enum Failure: Sendable {
    case serverFailure, unknownName, timeout
  }

  /// In lower case; nil for all names.
  let name: String?
  let failure: Failure

  package init(name: String?, failure: Failure) {
    self.name = name?.lowercased()
    self.failure = failure
  }
}

/// What a fault of the network has really done to a node.
package struct NetworkStrike: Sendable {
  package enum Kind: Equatable, Sendable {
    case connection(ConnectionFault.Kind)
    case failedLookup, newAddress
  }

  package let kind: Kind
  /// A sentence for the story.
  package let text: String
}

/// A fault that strikes the connections or datagrams between a node and others.
package struct ConnectionFault: Hashable, Sendable {
  package typealias PerMillion = UInt64

  package enum Kind: Hashable, Sendable {
    case reset, drop, lostReply, lateRequest
    case httpError(HTTPError)
    case httpDelay(nanoseconds: Int64)
    case httpTruncation
    case datagramLoss(loss: PerMillion, reordering: PerMillion, duplication: PerMillion)
  }

  let kind: Kind
  /// Its index in the fault plan, which its strikes give back.
  let entry: Int
  /// The places of the nodes at the other end; nil for any.
  let peers: [Int]?
  /// The port of either end.
  let port: UInt16?
  /// What a request has to contain.
  let request: String?
  /// How many of the HTTP requests it hits; nil for only one.
  let share: PerMillion?
  /// The number from which each choice follows; zero makes the likeliest ones.
  let pick: UInt64

  package init(
    _ kind: Kind, entry: Int, peers: [Int]?, port: UInt16?, request: String? = nil,
    share: PerMillion? = nil, pick: UInt64
  ) {
    self.kind = kind
    self.entry = entry
    self.peers = peers
    self.port = port
    self.request = request
    self.share = share
    self.pick = pick
  }

  /// Whether it strikes for as long as it lasts.
  package var isRepeated: Bool { if case .datagramLoss = kind { true } else { share != nil } }

  /// Whether it has to read a request to hit it.
  var needsPlaintext: Bool {
    switch kind {
    case .httpError, .httpDelay, .httpTruncation: true
    case .lostReply, .lateRequest: request != nil
    case .reset, .drop, .datagramLoss: false
    }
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
  /// Its index in the fault plan, which its strikes give back.
  let entry: Int

  package init(name: String?, failure: Failure, entry: Int) {
    self.name = name?.lowercased()
    self.failure = failure
    self.entry = entry
  }
}

/// What a fault of the network has really done to a node.
package struct NetworkStrike: Sendable {
  package enum Kind: Equatable, Sendable {
    case connection(ConnectionFault.Kind)
    case failedLookup, newAddress
    /// What follows from an earlier strike.
    case sequel
    /// A fault could not read a request.
    case hiddenByTLS
  }

  package let kind: Kind
  /// The index of its fault in the plan.
  package let entry: Int
  /// A sentence for the story; empty if the strike is only counted.
  package let text: String
}

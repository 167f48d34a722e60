/// What a fault asks of the operating system of one node; only real servers have one.
package enum HostFault: Hashable, Sendable {
  /// Which connections of the node may be hit.
  package struct Connections: Hashable, Sendable {
    /// The nodes at the other end; nil for any.
    package let peers: [NodeID]?
    /// The port at either end; nil for any.
    package let port: UInt16?
    /// The number from which every choice is derived.
    package let pick: UInt64

    package init(peers: [NodeID]?, port: UInt16?, pick: UInt64) {
      (self.peers, self.port, self.pick) = (peers, port, pick)
    }
  }

  /// How a lookup fails.
  package enum LookupError: String, Hashable, Sendable, CaseIterable {
    case servfail, nxdomain, timeout
  }

  package typealias PerMillion = UInt64

  /// What becomes of an HTTP request.
  package enum HTTPFailure: Hashable, Sendable {
    /// `retryAfter` is in seconds.
    case error(status: Int, isAfter: Bool, retryAfter: Int64?)
    case delay(nanoseconds: Int64)
    case truncation
  }

  /// What becomes of a connection beyond a limit.
  package enum Denial: String, Hashable, Sendable, CaseIterable {
    case closed, refused, timeout
  }

  /// What a node can run out of.
  package enum Resource: Hashable, Sendable {
    case descriptors
    /// Those to a port; nil for all ports.
    case connections(port: UInt16?, Denial)
  }

  /// Kills one process, whose command line has the text if there is one.
  case killProcess(matching: String?, pick: UInt64)
  case command([String])
  case exhaust(Resource)
  case pauseProcesses
  /// Starts a new instance of the program beside the old one, which then has so many nanoseconds to stop.
  case deploy(grace: Int64)
  case resetConnection(Connections)
  case dropConnection(Connections)
  /// Breaks a connection before the answer to one request, which has the text if there is one.
  case loseReply(Connections, request: String?)
  /// Holds one request, which has the text if there is one, until its retry has been answered.
  case holdRequest(Connections, request: String?)
  /// Hits a share of the requests that the node serves; nil for only one.
  case failHTTP(Connections, request: String?, share: PerMillion?, with: HTTPFailure)
  case loseDatagrams(Connections, loss: PerMillion, reordering: PerMillion, duplication: PerMillion)
  /// Moves a host name to the node; nil for each name that it can have.
  case moveName(String?)
  /// Fails the node's lookups of a name; nil for all names.
  case failLookups(of: String?, with: LookupError)
}

/// The evidence of the faults that only real servers have.
package enum HostEffect: String, CaseIterable, Sendable {
  case gracefulStops = "graceful-stops"
  case processesKilled = "processes-killed"
  case commandsRun = "commands-run"
  case connectionsReset = "connections-reset"
  case connectionsDropped = "connections-dropped"
  case repliesLost = "replies-lost"
  case requestsHeld = "requests-held"
  case movedNamesResolved = "moved-names-resolved"
  case lookupsFailed = "lookups-failed"
  case segmentsThrottled = "segments-throttled"
  case processPauses = "process-pauses"
  case deployments
  case descriptorsDenied = "descriptor-limits-hit"
  case connectionsDenied = "connection-limits-hit"
  case httpErrors = "http-errors"
  case httpDelays = "http-delays"
  case httpTruncations = "http-truncations"
  case datagramsDisturbed = "datagrams-disturbed"

  /// The name that reports use.
  package var name: String { rawValue }
}

/// Something that a fault has done on a node, at once or later.
package struct HostStrike: Sendable {
  package let effect: HostEffect?
  /// The index of its fault in the plan; never nil with an effect.
  package let entry: Int?
  package let node: NodeID
  /// A sentence of the story without its full stop, such as "n2 gets SIGTERM".
  package let text: String?

  /// Without an effect it is only told, and without a text only counted.
  package init(_ effect: HostEffect?, of entry: Int, at node: NodeID, text: String?) {
    (self.effect, self.entry, self.node, self.text) = (effect, entry, node, text)
  }

  /// Creates what is only told, and may follow from several faults.
  package init(telling text: String, at node: NodeID) {
    (effect, entry, self.node, self.text) = (nil, nil, node, text)
  }
}

/// Hosts that faults of processes, connections and names can act on.
///
/// After a stop, a beginning or an end the world fires timer zero of the node, if that has power. An `entry` is the
/// index of a fault in the plan, which the strikes of that fault give back.
package protocol StrikableHosts: Hosts {
  /// Asks the programs of a node to stop, and kills them after a grace period.
  ///
  /// `startPrograms` may come before they are gone.
  func stopGracefully(_ node: NodeID, withinNanoseconds grace: Int64, entry: Int)
  /// Whether the programs of a node are still in their grace period.
  func isStopping(_ node: NodeID) -> Bool
  /// Tells that the machine of a node is paused, until its next event.
  func notePause(of node: NodeID)
  /// Tells the lowest limit that faults put on one direction of a link; nil for none.
  func limit(from: NodeID, to: NodeID, bytesPerSecond: Int64?)
  /// Lets a fault strike, or wait for its chance.
  func begin(_ fault: HostFault, at node: NodeID, entry: Int)
  /// Takes back one fault that has begun, whether or not it has struck; the heal does that for all.
  func end(_ fault: HostFault, at node: NodeID, entry: Int)
  /// Ends the delays of HTTP responses and late requests, which outlast their faults; returns the nodes that had any.
  func releaseResponses() -> [NodeID]
  /// What faults have done since this was asked last: after the calls above, and after a handler with a mark.
  func takeStrikes() -> [HostStrike]
  /// Tells the number and the true time of each event of a run that is recorded.
  func observe(event: UInt64, atNanoseconds time: UInt64)
}

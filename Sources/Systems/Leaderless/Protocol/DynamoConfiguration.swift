import Determinism
import ProtocolKit

/// What every server of a leaderless database is told at the start.
struct DynamoConfiguration: ValidatedConfiguration {
  /// Where times come from.
  enum Times: String, Hashable, Sendable, CaseIterable {
    /// The wall clock of the coordinator.
    case wall
    /// A hybrid clock: later than all that the coordinator and the user have seen.
    case hybrid
    /// A read quorum is asked first: later than all that was written before.
    case quorum
  }

  /// What a read does about replicas that missed something.
  enum ReadRepair: String, Hashable, Sendable, CaseIterable {
    /// Nothing.
    case none
    /// It tells them after it has answered.
    case later
    /// It answers only when a write quorum has what it answers.
    case blocking
  }

  /// Who may answer for a replica.
  enum QuorumKind: String, Hashable, Sendable, CaseIterable {
    /// No other server.
    case strict
    /// A stand-in.
    case sloppy
  }

  /// The servers.
  let servers: Membership
  /// The servers that fail together.
  let domains: [[NodeID]]
  /// How many replicas a key has: N.
  var replicas = 3
  /// How many replicas a read asks: R.
  var readQuorum = 2
  /// How many replicas a write needs: W.
  var writeQuorum = 2
  /// At how many places of the ring a server stands.
  var virtualNodes = 8
  /// What becomes of conflicts.
  var rules = ConflictRules()
  /// Where times come from.
  var times = Times.hybrid
  /// What a read does about replicas that missed something.
  var readRepair = ReadRepair.later
  /// Who may answer for a replica.
  var quorum = QuorumKind.strict
  /// Whether replicas agree on everything that is asked about a key, one request after the other.
  var isSerial = false
  /// Whether keys hold sets, which only grow.
  var holdsSets: Bool = false
  /// The longest time for which the network holds a message back.
  var holdBack: Nanoseconds = .zero
  /// The same for its adversary, which may keep a message until the heal.
  var adversaryDelay: Nanoseconds = .zero
  /// How long a coordinator works on a request.
  var timeout = Nanoseconds.milliseconds(100)
  /// The same for a read; nil if that is `timeout` too.
  var readTimeout: Nanoseconds?
  /// How long a coordinator waits for a replica before it asks a stand-in.
  var standInAfter = Nanoseconds.milliseconds(20)
  /// How long a stand-in keeps what it has for a replica; zero for no stand-ins.
  var hintLifetime = Nanoseconds.seconds(10)
  /// How often a server compares notes with another one; zero for never.
  var antiEntropy = Nanoseconds.milliseconds(50)
  /// How long a deletion is kept after everybody knows of it; zero for ever.
  var grace = Nanoseconds.zero
  /// The age at which a replica purges a tombstone without asking the others; nil for never.
  var tombstoneLifetime: Nanoseconds?
  /// The interval between the fsyncs of a server that answers without waiting for them; zero if it waits.
  var syncPeriod: Nanoseconds = .zero

  /// After how many records of its journal a server writes a snapshot and forgets them.
  var snapshotEvery: UInt64 = 1_000

  /// The server that joins the ring while users go on; nil for none.
  var joining: NodeID?
  /// The server that leaves the ring while users go on; nil for none.
  var leaving: NodeID?
  /// When they do, by the clock of the server that leads the change.
  var changeAt = Nanoseconds.seconds(1)

  /// Known bugs that are switched on.
  var defects: DynamoDefects { rules.defects }

  /// Creates the usual configuration of some servers.
  init(servers: Membership, domains: [[NodeID]] = []) {
    self.servers = servers
    self.domains = domains.map { $0.filter(servers.nodes.contains) }
  }

  /// The rings that follow from it: without who joins later, and without who has left then.
  var ring: RingPlan { RingPlan(old: ring(without: joining), new: ring(without: leaving)) }

  private func ring(without absent: NodeID?) -> Ring {
    Ring(
      servers: others(than: absent), domains: domains, count: replicas, places: virtualNodes)
  }

  private func others(than absent: NodeID?) -> [NodeID] { servers.nodes.filter { $0 != absent } }

  /// The server that leads a change of the ring, as an operator's tool would; nil if nothing changes.
  var changeLeader: NodeID? { joining ?? leaving }

  /// How often a server hands over hints, and compares and forgets if it ever does.
  var round: Nanoseconds { antiEntropy > .zero ? antiEntropy : timeout }

  /// Whether the order of writes rests on the times that a read quorum shows.
  var ordersWritesByQuorum: Bool {
    times == .quorum && rules.conflicts == .lastWriteWins && !isSerial
  }

  /// The setting under which a server answers before its fsync; nil if it waits.
  var durabilityWaiver: String? { syncPeriod > .zero ? "sync_period" : nil }

  /// The setting under which a deleted value may come back; nil if none may.
  var resurrectionWaiver: String? {
    if tombstoneLifetime != nil { return "tombstone_lifetime" }
    guard grace > .zero else { return nil }
    if holdBack >= grace { return "network.hold_back of gc_grace or more" }
    return adversaryDelay >= grace ? "network.adversary" : nil
  }

  /// Quorums have replicas only, and replicas fail apart.
  var complaint: ConfigurationComplaint? {
    let apart = min(
      Ring.domainCount(of: others(than: joining), domains: domains),
      Ring.domainCount(of: others(than: leaving), domains: domains))
    if replicas > apart {
      return ConfigurationComplaint(
        "replicas", text: "is \(replicas), but the servers are in \(apart, of: "failure domain")",
        hint: "at most \(apart, of: "replica") can fail apart; add servers or domains for more")
    }
    for (name, size) in [("read_quorum", readQuorum), ("write_quorum", writeQuorum)]
    where size > replicas {
      return ConfigurationComplaint(
        name, text: "is \(size), but a key has only \(replicas, of: "replica")",
        hint: "1 to \(replicas)")
    }
    if let joining, joining == leaving {
      return ConfigurationComplaint("leaves", text: "must be another server than joins")
    }
    if standInAfter >= timeout {
      return ConfigurationComplaint(
        "stand_in_after", text: "must be shorter than timeout", hint: "use about a fifth of it")
    }
    return complaintAboutSyncs ?? complaintAboutTombstones
  }

  /// Surveys and the stages of a ring change rest on answers that no power loss takes back.
  private var complaintAboutSyncs: ConfigurationComplaint? {
    guard syncPeriod > .zero else { return nil }
    if rules.conflicts == .siblings {
      return ConfigurationComplaint("sync_period", text: "needs versions: \"last-write-wins\"")
    }
    guard grace > .zero || changeLeader != nil else { return nil }
    return ConfigurationComplaint(
      "sync_period", text: "cannot be combined with gc_grace, joins or leaves",
      hint: "they need every answer to be on disk")
  }

  private var complaintAboutTombstones: ConfigurationComplaint? {
    if grace > .zero, tombstoneLifetime != nil {
      return ConfigurationComplaint(
        "tombstone_lifetime", text: "cannot be combined with gc_grace",
        hint: "it purges tombstones by age alone, gc_grace only after every server has confirmed")
    }
    if grace > .zero, antiEntropy == .zero {
      return ConfigurationComplaint(
        "gc_grace",
        text: "needs anti_entropy, which asks all servers before a deletion is forgotten")
    }
    // Until then a coordinator may still spread what it has read before the deletion.
    if grace > .zero, grace < max(timeout, readTimeout ?? .zero) * 2 {
      return ConfigurationComplaint("gc_grace", text: "must be at least twice the timeout")
    }
    return nil
  }
}

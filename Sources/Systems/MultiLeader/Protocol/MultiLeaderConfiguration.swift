import Determinism
import ProtocolKit

/// What every replica is told at the start.
struct MultiLeaderConfiguration: ValidatedConfiguration {
  /// Along which links leaders replicate.
  enum Topology: String, Hashable, Sendable, CaseIterable {
    /// Every leader tells all others what it did.
    case allToAll = "all-to-all"
    /// Every leader tells the next one all that is new to it; the last tells the first.
    case circular
    /// The first leader hears from all others, and tells them.
    case star
  }

  /// What a write is timed by, where the latest survives.
  enum Clock: String, Hashable, Sendable, CaseIterable {
    /// The wall clock of the leader, right or wrong.
    case wall
    /// A hybrid clock, which never contradicts cause and effect.
    case hybrid
  }

  /// What travels between replicas.
  enum Delivery: String, Hashable, Sendable, CaseIterable {
    /// The changes themselves, each to be applied once and after its causes.
    case operations
    /// What has become of the keys that changed, to be merged.
    case deltas
  }

  /// The leaders, one for each data centre or device.
  var leaders: Membership
  /// The followers, each in the data centre of a leader, in turn.
  var followers: [NodeID] = []
  /// What is kept, and what becomes of concurrent changes.
  var schema = Schema()
  var topology = Topology.allToAll
  var clock = Clock.hybrid
  var delivery = Delivery.operations
  /// The finest difference that timestamps show.
  var clockUnit = Nanoseconds.milliseconds(1)
  /// How often a replica asks for what it may have missed, at the latest; longer than a round trip.
  var exchangeInterval = Nanoseconds.milliseconds(100)
  /// How many changes one message carries at the most.
  var maxChangesPerMessage = 64
  /// How many records the journal gets before all there is is written anew and the old ones are dropped.
  var snapshotInterval = 500
  /// How many changes and how many requests may wait for what came before them.
  var maxWaiting = 1_000
  /// Known bugs that are switched on.
  var defects: MultiLeaderDefects = []

  init(leaders: Membership) {
    self.leaders = leaders
  }

  /// Only where the latest write survives may clocks contradict cause and effect.
  var complaint: ConfigurationComplaint? {
    guard clock == .wall, schema.conflicts != .lastWriteWins else { return nil }
    return ConfigurationComplaint(
      "clock", text: "must be \"hybrid\" unless the last write wins",
      hint: "conflicts: \"last-write-wins\"")
  }
}

/// Whom a replica speaks to.
struct Links: Sendable {
  /// The leader that makes changes for this replica: itself, if it leads.
  let leader: NodeID
  /// The followers that it tells everything.
  var followers: [NodeID] = []
  /// The leaders that it tells what is new.
  var peers: [NodeID] = []
  /// Whether it tells them also what it heard from others.
  var isRelay = false
  /// The replicas that it asks for what it may have missed.
  let sources: [NodeID]
}

extension MultiLeaderConfiguration {
  /// The links of a replica.
  func links(of node: NodeID) -> Links {
    if let place = followers.firstIndex(of: node) {
      let leader = leaders.wrapping(place)
      return Links(leader: leader, sources: [leader])
    }
    let own = followers.indices.filter { leaders.wrapping($0) == node }.map { followers[$0] }
    let others = leaders.others(than: node)
    switch topology {
    case .allToAll: return Links(leader: node, followers: own, peers: others, sources: others)
    case .circular:
      let place = leaders.place(of: node)
      return Links(
        leader: node, followers: own, peers: [leaders.wrapping(place + 1)], isRelay: true,
        sources: [leaders.wrapping(place + leaders.count - 1)])
    case .star:
      let hub = leaders.nodes[0]
      let peers = node == hub ? others : [hub]
      return Links(
        leader: node, followers: own, peers: peers, isRelay: node == hub, sources: peers)
    }
  }
}

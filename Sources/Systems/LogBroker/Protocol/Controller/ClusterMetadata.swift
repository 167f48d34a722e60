import Determinism
import ProtocolKit

/// The metadata of the cluster behind the controllers' log: who lives, who leads, who is in sync.
///
/// What a leader wants for its partition names the version that it knows. Whatever comes of it, the version
/// grows: so a copy of the request that comes late changes nothing, and the leader hears that it was
/// decided.
struct ClusterMetadata: ReplicatedApplication {
  /// What may change.
  enum Command: Hashable, Sendable {
    /// A broker has started, in some release; whether it has every record that it had promised to keep.
    case register(NodeID, incarnation: Int, release: UInt64, isComplete: Bool)
    /// A broker has been silent for too long, in this life.
    case fence(NodeID, BrokerEpoch)
    /// A broker knows what there is to know, and may be relied on.
    case unfence(NodeID, BrokerEpoch)
    /// A leader wants others to be in sync.
    case alterInSync(InSyncProposal)
    /// The preferred replicas shall lead again.
    case electPreferred
    /// Other brokers shall have a partition, whose version was this.
    case reassign(PartitionID, to: [NodeID], after: UInt64)
    /// The partitions that still wait for some replica shall start without it.
    case startPartitions
  }

  /// Nothing is asked; brokers are told.
  struct Query: Hashable, Sendable {}

  /// The version after a command.
  struct Response: Hashable, Sendable {
    let version: UInt64
  }

  var image = ClusterImage()
  /// How many replicas must be in sync for anything to count.
  private var least = 1
  /// Whether a replica may lead that is not known to have everything, if no other replica is there.
  private var isUncleanAllowed = false
  private var eligibleLeaders: BrokerConfiguration.EligibleLeaders = .on
  private var defects: LogBrokerDefects = []

  init() {}

  /// Assigns the partitions to brokers; every controller must do so before the first command.
  mutating func create(_ configuration: BrokerConfiguration) {
    least = configuration.leastInSync
    isUncleanAllowed = configuration.uncleanElection == .allowed
    eligibleLeaders = configuration.eligibleLeaders
    defects = configuration.defects
    for partition in configuration.partitions {
      image.partitions[partition] = PartitionState(replicas: configuration.replicas(of: partition))
    }
  }

  mutating func apply(_ command: Command) -> Response {
    switch command {
    case .register(let node, let incarnation, let release, let isComplete):
      let known = image.brokers[node]
      guard known.map({ $0.incarnation < incarnation }) ?? true else { break }
      image.version += 1
      image.brokers[node] = ClusterImage.Broker(
        epoch: BrokerEpoch(image.version), incarnation: incarnation, release: release,
        isFenced: true)
      // One that was never here has promised nothing.
      dropOut(node, isComplete: isComplete || known == nil)
    case .fence(let node, let epoch):
      guard let known = image.brokers[node], known.epoch == epoch, !known.isFenced else { break }
      image.version += 1
      image.brokers[node]?.isFenced = true
      dropOut(node, isComplete: true)
    case .unfence(let node, let epoch):
      guard let known = image.brokers[node], known.epoch == epoch, known.isFenced else { break }
      image.version += 1
      image.brokers[node]?.isFenced = false
      electLeaders()
    case .alterInSync(let proposal): alter(proposal)
    case .electPreferred: electPreferred()
    case .startPartitions: startPartitions()
    case .reassign(let partition, let target, let version):
      reassign(partition, to: target, after: version)
    }
    return Response(version: image.version)
  }

  func answer(_ query: Query) -> Response { Response(version: image.version) }

  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(image) }
}

/// What a leader wants: who is in sync from now on.
struct InSyncProposal: Hashable, Sendable {
  /// A replica in the life in which the leader knows it (KIP-903).
  struct Member: Hashable, Sendable {
    let node: NodeID
    let epoch: BrokerEpoch
  }

  let partition: PartitionID
  let leader: NodeID
  let epoch: LeaderEpoch
  /// The version of the partition that the leader knows.
  let version: UInt64
  let members: [Member]
}

/// Who is in sync.
extension ClusterMetadata {
  /// Takes a broker out of every partition: it is silent or has started anew.
  private mutating func dropOut(_ node: NodeID, isComplete: Bool) {
    for partition in image.partitions.keys {
      // Before the first leader there was nothing to lose.
      guard var state = image.partitions[partition], state.epoch > .zero else { continue }
      if state.inSync != [node] || !defects.contains(.lastReplicaStanding) {
        let remaining = state.inSync.filter { $0 != node }
        set(&state, inSync: remaining, dropping: isComplete ? nil : node)
      }
      if state.leader == node { state.leader = nil }
      replace(partition, by: state)
    }
    electLeaders()
  }

  /// Changes who is in sync; while too few are, nothing more counts, and who leaves still has everything.
  ///
  /// Without eligible leaders, Kafka leaves the last member in the ISR. Here that member alone is eligible, or
  /// is elected as the last leader if its log is incomplete: the same broker leads, and the rules learn of the loss.
  private func set(
    _ state: inout PartitionState, inSync: [NodeID], dropping lost: NodeID? = nil
  ) {
    let left = state.inSync.filter { !inSync.contains($0) }
    let known = state.eligible + left.filter { !state.eligible.contains($0) }
    let enough: Int = eligibleLeaders == .on ? least : 1
    let countsMore = inSync.count >= enough || defects.contains(.lastReplicaStanding)
    state.eligible = countsMore ? [] : known.filter { $0 != lost && !inSync.contains($0) }
    state.inSync = inSync
  }

  mutating func replace(_ partition: PartitionID, by next: PartitionState) {
    guard image.partitions[partition] != next else { return }
    image.partitions[partition] = next
    image.partitions[partition]?.version += 1
    image.partitions[partition]?.changedAt = image.version
  }

  private mutating func alter(_ proposal: InSyncProposal) {
    guard var state = image.partitions[proposal.partition], state.leader == proposal.leader,
      state.epoch == proposal.epoch, state.version == proposal.version
    else { return }
    image.version += 1
    let areAllKnown = proposal.members.allSatisfy { member in
      guard let broker = image.brokers[member.node], !broker.isFenced else { return false }
      return broker.epoch == member.epoch || defects.contains(.zombieInSync)
    }
    if areAllKnown { set(&state, inSync: proposal.members.map(\.node)) }
    finishReassignment(&state)
    state.version += 1
    state.changedAt = image.version
    image.partitions[proposal.partition] = state
    if state.leader == nil { electLeaders() }
  }
}

/// Who leads.
extension ClusterMetadata {
  private mutating func electLeaders() {
    for partition in image.partitions.keys {
      guard var state = image.partitions[partition], state.leader == nil else { continue }
      let live = state.replicas.filter { image.isActive($0) }
      let isNobodyLeft = state.inSync.isEmpty && state.eligible.isEmpty
      if state.epoch == .zero {
        guard live == state.replicas else { continue }
        start(&state)
      } else if let heir = live.first(where: { state.inSync.contains($0) }) {
        appoint(heir, &state)
      } else if let heir = live.first(where: { state.eligible.contains($0) }) {
        set(&state, inSync: [heir])
        appoint(heir, &state)
      } else if let heir = isNobodyLeft ? live.first(where: { $0 == state.lastLeader }) : nil {
        set(&state, inSync: [heir])
        appoint(heir, isUnclean: true, &state)
      } else if let heir = live.first, isUncleanAllowed || defects.contains(.uncleanElection) {
        (state.inSync, state.eligible) = ([heir], [])
        appoint(heir, isUnclean: true, &state)
      } else {
        continue
      }
      replace(partition, by: state)
    }
  }

  /// The partitions that have had no leader yet, and could start on some of their replicas.
  var unstarted: [PartitionID] {
    image.partitions.filter { _, state in
      state.epoch == .zero && state.replicas.contains(where: image.isActive)
    }.map(\.key)
  }

  private mutating func startPartitions() {
    for partition in unstarted {
      guard var state = image.partitions[partition] else { continue }
      start(&state)
      image.version += 1
      replace(partition, by: state)
    }
  }

  /// Starts a partition as Kafka creates one: its active replicas are in sync, and the first of them leads.
  private func start(_ state: inout PartitionState) {
    // They are all empty, so any of them has everything.
    state.eligible = state.replicas
    set(&state, inSync: state.replicas.filter(image.isActive))
    appoint(state.inSync[0], &state)
  }

  private func appoint(
    _ leader: NodeID, isUnclean: Bool = false, _ state: inout PartitionState
  ) {
    (state.leader, state.lastLeader, state.isUnclean) = (leader, leader, isUnclean)
    state.epoch = state.epoch.next
  }

  /// The partitions whose preferred leader could lead and does not.
  var unbalanced: [PartitionID] {
    image.partitions.filter { _, state in
      state.leader != state.replicas[0] && state.inSync.contains(state.replicas[0])
        && image.isActive(state.replicas[0])
    }.map(\.key)
  }

  private mutating func electPreferred() {
    for partition in unbalanced {
      guard var state = image.partitions[partition] else { continue }
      appoint(state.replicas[0], &state)
      image.version += 1
      replace(partition, by: state)
    }
  }
}

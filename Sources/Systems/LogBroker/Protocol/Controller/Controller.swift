import Consensus
import Determinism
import ProtocolKit

/// A controller: a Raft server with the cluster's metadata behind its log.
///
/// The leader hears the brokers' signs of life, on a clock of its own, and tells them what has changed.
struct Controller: EmbeddingHost {
  typealias Message = LogMessage
  typealias Configuration = BrokerConfiguration
  typealias Timer = NestedTimer<Watch, Raft<ClusterMetadata>.Timer>
  typealias Rules = EmbeddedRules<Self>

  /// What it waits for beside Raft.
  enum Watch: UInt64, Sendable {
    /// Time to see who is silent.
    case sessions = 1
    /// Time to see who should lead again.
    case balance
  }

  private let id: NodeID
  private let release: UInt64
  private let configuration: BrokerConfiguration
  @Boxed var embedded: Embedded<ControllerLink>
  /// When it heard from each broker, while it leads.
  private var heard = SortedMap<NodeID, LocalTime>()
  /// The version of the metadata that each broker had then.
  private var seen = SortedMap<NodeID, UInt64>()
  /// When it began to lead, or last let a broker join.
  private var joinedAt: LocalTime = LocalTime(nanoseconds: 0)
  /// The term in which it leads.
  private var term: RaftTerm?
  /// The latest version that it told anybody of.
  private var told: UInt64 = 0

  init(
    id: NodeID, configuration: BrokerConfiguration, recovery: Recovery
  ) throws(RecoveryFailure) {
    self.id = id
    self.configuration = configuration
    release = UInt64(recovery.version)
    var metadata = ClusterMetadata()
    metadata.create(configuration)
    embedded = Embedded(
      try Raft(
        id: id, configuration: Self.groups(in: configuration)[0], recovery: recovery,
        from: metadata))
  }

  static func groups(in configuration: BrokerConfiguration) -> [RaftConfiguration] {
    var raft = RaftConfiguration(members: configuration.controllers)
    raft.electionTimeout = configuration.controllerElectionTimeout
    raft.heartbeatInterval = raft.electionTimeout / 3
    return [raft]
  }

  private var raft: Raft<ClusterMetadata> { _read { yield embedded.inner } }

  var isLeading: Bool { raft.isLeading }

  /// What is decided, as far as this controller knows.
  var image: ClusterImage { raft.application.image }

  mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    try embedded.start(&effects)
    finishStep(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    let earlier = effects.isNarrated ? image : nil
    if try !embedded.offer(message, from: sender, &effects), raft.isLeading {
      hear(message, from: sender, &effects)
    }
    finishStep(&effects)
    if let earlier { note(changesSince: earlier, &effects) }
    if case .heartbeat(let heartbeat) = message { answer(heartbeat, of: sender, &effects) }
  }

  mutating func timerFired(
    _ timer: Timer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch timer {
    case .inner(let timer): try embedded.timerFired(.inner(timer), &effects)
    case .own(.sessions):
      fenceTheSilent(&effects)
      startWithoutTheMissing(&effects)
    case .own(.balance):
      if !raft.application.unbalanced.isEmpty { propose(.electPreferred, &effects) }
      if effects.now < configuration.reassignmentsEnd { movePartition(&effects) }
    }
    finishStep(&effects)
    guard case .own(let timer) = timer, raft.isLeading else { return }
    set(timer, &effects)
  }

  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    let earlier = effects.isNarrated ? image : nil
    try embedded.journalSynced(position, &effects)
    finishStep(&effects)
    if let earlier { note(changesSince: earlier, &effects) }
  }

  /// Tells what the active controller has decided in this step; the others only repeat it.
  private func note(changesSince earlier: ClusterImage, _ effects: inout Effects<Message>) {
    guard raft.isLeading, image.version > earlier.version else { return }
    for change in image.notes(since: earlier) { effects.note("controller \(id) \(change)") }
  }

  private mutating func propose(
    _ command: ClusterMetadata.Command, _ effects: inout Effects<Message>
  ) {
    embedded.act(&effects) { $0.propose(command, &$1) }
  }

  private mutating func finishStep(_ effects: inout Effects<Message>) {
    let isNews = image.version > told
    if isNews {
      told = image.version
      effects.observe(.decided(image))
    }
    let ledTerm = raft.isLeading ? raft.term : nil
    if ledTerm != term {
      (term, joinedAt) = (ledTerm, effects.now)
      // No broker is silent for longer than we listen.
      for node in configuration.brokers.nodes { heard[node] = effects.now }
      if term != nil { for timer in [Watch.sessions, .balance] { set(timer, &effects) } }
    }
    guard isNews, raft.isLeading else { return }
    for node in image.brokers.keys { tell(node, &effects) }
  }

  private func set(_ timer: Watch, _ effects: inout Effects<Message>) {
    effects.setTimer(
      Timer.own(timer),
      after: timer == .sessions ? configuration.heartbeat : configuration.balanceInterval)
  }
}

/// Embeds the Raft quorum of controllers in the cluster of a log.
enum ControllerLink: Embedding {
  typealias Inner = Raft<ClusterMetadata>

  static var rulePrefix: String { "controller-raft-" }

  static func wrap(_ message: RaftMessage<ClusterMetadata>) -> LogMessage { .controllers(message) }

  static func unwrap(_ message: LogMessage) -> RaftMessage<ClusterMetadata>? {
    if case .controllers(let message) = message { message } else { nil }
  }
}

/// Brokers, as the leading controller hears them.
extension Controller {
  private mutating func hear(
    _ message: Message, from broker: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .change(let command): propose(command, &effects)
    case .heartbeat(let heartbeat):
      seen[broker] = heartbeat.seen
      guard let known = image.brokers[broker], known.epoch == heartbeat.epoch else { return }
      heard[broker] = effects.now
      guard known.isFenced, heartbeat.seen == image.version else { return }
      joinedAt = effects.now
      propose(.unfence(broker, known.epoch), &effects)
    case .controllers, .cluster, .produce, .produced, .fetch, .fetched, .transaction, .transacted,
      .marker, .marked, .group, .grouped, .apply, .applied, .framed, .reset:
      break  // for others
    }
  }

  /// Moves some partition by one replica, as an operator who balances the load of brokers does all the time.
  private mutating func movePartition(_ effects: inout Effects<Message>) {
    let partition = configuration.partitions[
      Int(effects.choose().below(UInt64(configuration.partitions.count)))]
    let brokers = configuration.brokers.nodes
    guard let state = image.partitions[partition],
      let target = raft.application.nextTarget(of: partition, among: brokers)
    else { return }
    effects.mark("partition-moved")
    propose(.reassign(partition, to: target, after: state.version), &effects)
  }

  private mutating func fenceTheSilent(_ effects: inout Effects<Message>) {
    for (node, broker) in image.brokers where !broker.isFenced {
      guard let last = heard[node], effects.now - last > configuration.session else { continue }
      let silence = effects.now - last
      effects.note(
        """
        controller \(id) has had no heartbeat from \(node) for \(silence), and proposes to \
        fence it
        """)
      propose(.fence(node, broker.epoch), &effects)
    }
  }

  /// Stops waiting for the replicas of new partitions once no broker has joined for a session.
  private mutating func startWithoutTheMissing(_ effects: inout Effects<Message>) {
    guard effects.now - joinedAt > configuration.session, !raft.application.unstarted.isEmpty
    else { return }
    propose(.startPartitions, &effects)
  }

  /// Who leads the controllers, for all we know.
  private var leader: NodeID? {
    guard case .follower(let leader) = raft.role else { return raft.isLeading ? id : nil }
    return leader
  }

  private func answer(
    _ heartbeat: Heartbeat, of broker: NodeID, _ effects: inout Effects<Message>
  ) {
    if raft.isLeading, heartbeat.seen < image.version { return tell(broker, &effects) }
    effects.send(.cluster(ClusterUpdate(controller: leader, image: nil)), to: broker)
  }

  private func tell(_ broker: NodeID, _ effects: inout Effects<Message>) {
    let oldest = min(release, image.brokers[broker]?.release ?? 0)
    let base = oldest >= BrokerRelease.tellsChanges ? seen[broker] ?? 0 : 0
    effects.send(
      .cluster(ClusterUpdate(controller: id, image: image.changes(since: base), base: base)),
      to: broker)
  }
}

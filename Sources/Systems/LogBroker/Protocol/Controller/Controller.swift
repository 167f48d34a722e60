import Consensus
import Determinism
import ProtocolKit

/// A controller: a Raft server with the cluster's metadata behind its log.
///
/// The leader hears the brokers' signs of life, on a clock of its own, and tells them what has changed.
struct Controller: StateMachine {
  typealias Message = LogMessage
  typealias Configuration = BrokerConfiguration
  typealias Timer = NestedTimer<Watch, Raft<ClusterMetadata>.Timer>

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
  private var raft: Raft<ClusterMetadata>
  private var sink = Effects<RaftMessage<ClusterMetadata>>(isNarrated: false)
  /// When it heard from each broker, while it leads.
  private var heard = SortedMap<NodeID, LocalTime>()
  /// The version of the metadata that each broker had then.
  private var seen = SortedMap<NodeID, UInt64>()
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
    raft = try Raft(
      id: id, configuration: RaftConfiguration(members: configuration.controllers),
      recovery: recovery, from: metadata)
  }

  var isLeading: Bool { raft.isLeading }

  /// What is decided, as far as this controller knows.
  var image: ClusterImage { raft.application.image }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.lend(to: &sink)
    raft.start(&sink)
    finishStep(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    if case .controllers(let message) = message {
      effects.lend(to: &sink)
      try raft.receive(message, from: sender, &sink)
    } else if raft.isLeading {
      effects.lend(to: &sink)
      hear(message, from: sender)
    }
    finishStep(&effects)
    if case .heartbeat(let heartbeat) = message { answer(heartbeat, of: sender, &effects) }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    effects.lend(to: &sink)
    switch timer {
    case .inner(let timer): raft.timerFired(timer, &sink)
    case .own(.sessions): fenceTheSilent()
    case .own(.balance):
      if !raft.application.unbalanced.isEmpty { raft.propose(.electPreferred, &sink) }
      if sink.now < configuration.reassignmentsEnd { movePartition() }
    }
    finishStep(&effects)
    guard case .own(let timer) = timer, raft.isLeading else { return }
    set(timer, &effects)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    effects.lend(to: &sink)
    raft.journalSynced(position, &sink)
    finishStep(&effects)
  }

  private mutating func finishStep(_ effects: inout Effects<Message>) {
    effects.reclaim(from: &sink) { .controllers($0) }
    let isNews = image.version > told
    if isNews {
      told = image.version
      effects.observe(.decided(image))
    }
    let ledTerm = raft.isLeading ? raft.term : nil
    if ledTerm != term {
      term = ledTerm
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

/// Brokers, as the leading controller hears them.
extension Controller {
  private mutating func hear(_ message: Message, from broker: NodeID) {
    switch message {
    case .change(let command): raft.propose(command, &sink)
    case .heartbeat(let heartbeat):
      seen[broker] = heartbeat.seen
      guard let known = image.brokers[broker], known.epoch == heartbeat.epoch else { return }
      heard[broker] = sink.now
      guard known.isFenced, heartbeat.seen == image.version else { return }
      raft.propose(.unfence(broker, known.epoch), &sink)
    case .controllers, .cluster, .produce, .produced, .fetch, .fetched, .transaction, .transacted,
      .marker, .marked, .group, .grouped, .apply, .applied:
      break  // for others
    }
  }

  /// Moves some partition by one replica, as an operator who balances the load of brokers does all the time.
  private mutating func movePartition() {
    let partition = configuration.partitions[
      Int(sink.choose().below(UInt64(configuration.partitions.count)))]
    let brokers = configuration.brokers.nodes
    guard let state = image.partitions[partition],
      let target = raft.application.nextTarget(of: partition, among: brokers)
    else { return }
    sink.mark("partition-moved")
    raft.propose(.reassign(partition, to: target, after: state.version), &sink)
  }

  private mutating func fenceTheSilent() {
    for (node, broker) in image.brokers where !broker.isFenced {
      guard let last = heard[node], sink.now - last > configuration.session else { continue }
      let silence = sink.now - last
      sink.note("\(id) has not heard from \(node) for \(silence)")
      raft.propose(.fence(node, broker.epoch), &sink)
    }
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

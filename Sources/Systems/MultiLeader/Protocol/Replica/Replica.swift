import Determinism
import ProtocolKit

/// A leader or a follower of a database that has several leaders.
///
/// A leader makes changes without asking anybody and tells the others later. Each change has a name of
/// its own and says what its maker knew, so every replica applies it once and after its causes,
/// whatever the network does. Followers are replicas that make none. Replicas tell what is new at once,
/// and ask now and then for what they have missed (anti-entropy): no replica keeps account of what others
/// have got. Terry and others, *Managing Update Conflicts in Bayou* (1995).
struct Replica: StateMachine {
  typealias Message = MultiLeaderMessage
  typealias Configuration = MultiLeaderConfiguration
  typealias Rules = ReplicaRules

  /// What a replica waits for.
  enum Timer: UInt64, Sendable {
    /// Time to ask for what was missed.
    case exchange = 1
  }

  /// A request that waits for changes that its client has seen elsewhere.
  struct WaitingRequest: Sendable {
    let request: ClientRequest
    let sender: NodeID
  }

  let id: NodeID
  /// The release that runs.
  let release: Int
  let configuration: MultiLeaderConfiguration
  let links: Links

  /// The name under which it makes changes.
  private(set) var actor: ActorID
  var clock: HybridClock
  /// What it holds.
  var store = Store()
  var log = ChangeLog()
  /// Changes whose causes have not come yet.
  var early = SortedMap<Dot, Change>()
  /// What it did last for each session.
  var served = SortedMap<SessionID, Served>()
  var waiting: [WaitingRequest] = []
  /// What it knew when it last told others.
  var told = VersionVector()

  private var gate = PromiseGate<Message>()
  private var syncRequested = JournalPosition.start
  /// How many records there are from the last snapshot on; none only at the very first start.
  private var recordCount = 0
  private var compaction = JournalCompaction()

  var defects: MultiLeaderDefects { configuration.defects }

  /// Whether this replica makes changes.
  var isLeading: Bool { links.leader == id }

  /// Creates a replica from what survived in its journal.
  init(
    id: NodeID, configuration: MultiLeaderConfiguration, recovery: Recovery
  ) throws(RecoveryFailure) {
    (self.id, release) = (id, recovery.version)
    self.configuration = configuration
    links = configuration.links(of: id)
    // Who finds an empty journal may have lost one: what it made then is known elsewhere by its old name.
    let life = configuration.defects.contains(.reusedActor) ? 0 : recovery.incarnation
    actor = ActorID(UInt64(id.denseIndex + 1 + 1_000 * life))
    clock = HybridClock(of: actor)
    try recovery.replay(ReplicaRecord.self) { record, _ in recover(record) }
    told = store.known
  }

  /// Takes up what a record holds; returns what it expected instead if there is no beginning.
  private mutating func recover(_ record: ReplicaRecord) -> String? {
    if case .snapshot(let snapshot) = record {
      (actor, served, recordCount) = (snapshot.actor, snapshot.served, 1)
      (clock, store) = (HybridClock(of: actor), Store())
      merge(snapshot.state)
      return nil
    }
    guard recordCount > 0 else { return "a snapshot" }
    recordCount += 1
    switch record {
    case .snapshot: break  // taken up already
    case .served(let session, let last, let change):
      served[session] = last
      if let change { apply(change) }
    case .received(let change): apply(change)
    case .merged(let delta): merge(delta)
    case .receivedTogether(let changes):
      guard release >= ReplicaRecord.releaseOfTogether else {
        return "a record of release \(release), not \(ReplicaRecord.releaseOfTogether)"
      }
      for change in changes { apply(change) }
    }
    return nil
  }

  /// Begins to work, and asks for what was missed.
  mutating func start(_ effects: inout Effects<Message>) {
    if recordCount == 0, isLeading {
      effects.note(
        """
        \(id) starts with an empty disk as actor a\(actor.number); its first change will be \
        \(Dot(actor, counter: 1).words)
        """)
    }
    if recordCount == 0 { writeSnapshot(&effects) }
    askSources(&effects)
    finishStep(&effects)
  }

  /// Handles a message from another replica or a client.
  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .ask(let request): receive(request, from: sender, &effects)
    case .changes(let changes): receive(changes, &effects)
    case .delta(let delta): receive(delta, from: sender, &effects)
    case .known(let known): tell(sender, whatIsMissingIn: known, &effects)
    case .reply: break  // only clients ask
    }
    finishStep(&effects)
  }

  /// Asks for what was missed.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    askSources(&effects)
  }
}

/// How a replica keeps its promises.
extension Replica {
  /// Sends a message as soon as everything written so far is on the disk.
  ///
  /// A change that others know and its maker forgot would be followed by another one of the same name;
  /// what a client was shown must not disappear.
  mutating func promise(
    _ message: Message, to recipient: NodeID, _ effects: inout Effects<Message>
  ) {
    gate.promise(message, to: recipient, &effects)
  }

  mutating func write(_ record: ReplicaRecord, _ effects: inout Effects<Message>) {
    effects.append(record)
    recordCount += 1
  }

  /// Writes all there is anew; what it replaces goes once it is on the disk.
  private mutating func writeSnapshot(_ effects: inout Effects<Message>) {
    let state = store.delta(since: VersionVector(), time: clock.latest)
    let end = effects.journalEnd
    effects.append(
      ReplicaRecord.snapshot(ReplicaSnapshot(actor: actor, served: served, state: state)))
    compaction.supersede(through: end, &effects)
    recordCount = 1
    log.age(at: store.known)
  }

  /// Ends every step: what is new is told, and what was written gets synced.
  private mutating func finishStep(_ effects: inout Effects<Message>) {
    if store.known != told {
      serveWaiting(&effects)
      tellNews(&effects)
    }
    if recordCount > configuration.snapshotInterval, !compaction.isUnderWay {
      writeSnapshot(&effects)
    }
    guard effects.journalEnd > syncRequested else { return }
    effects.observe(.wrote(through: effects.journalEnd))
    syncRequested = effects.journalEnd
    effects.syncJournal()
  }

  /// Lets go what waited for the disk.
  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    gate.open(through: position, &effects)
    compaction.synced(position, &effects)
  }
}

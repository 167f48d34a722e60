import Determinism
import ProtocolKit

/// A server of a leaderless database: a replica of some keys, and a coordinator for any client that asks it.
///
/// After DeCandia and others, *Dynamo: Amazon's Highly Available Key-value Store* (2007).
struct DynamoServer: StateMachine {
  /// What servers and clients send each other.
  typealias Message = DynamoMessage
  /// What must hold between the replicas.
  typealias Rules = DynamoInvariants

  /// What every server is told, and the ring that follows from it.
  struct Configuration: Sendable {
    let options: DynamoConfiguration
    let ring: RingPlan

    init(_ options: DynamoConfiguration) {
      self.options = options
      ring = options.ring
    }
  }

  /// What a server waits for.
  enum Timer: Hashable, Sendable {
    /// The next round of handing over, comparing and forgetting.
    case round
    /// The next periodic fsync.
    case sync
    /// Replicas that might be asked in vain.
    case standIns(RequestID)
    /// The end of a request.
    case deadline(RequestID)
    /// A ballot without a majority.
    case ballot(RequestID)
  }

  let id: NodeID
  let options: DynamoConfiguration
  let ring: RingPlan

  /// What is on the disk, or on its way there.
  private(set) var store: ReplicaStore
  /// The requests that it coordinates.
  var tasks = SortedMap<RequestID, Task>()
  /// The deletions that it would like to forget.
  var farewells = SortedMap<UInt64, Farewell>()
  /// The servers that are at its stage of a change of the ring, if it leads that.
  var entered = NodeSet()
  /// Gives times to versions.
  var clock: HybridClock
  /// How many rounds there have been.
  var rounds = 0

  private var numbers: RequestCounter
  private var gate = PromiseGate<Message>()
  /// What it tells itself as a replica, which waits for its own disk like any other promise.
  private var own: [(until: JournalPosition, message: Message)] = []
  private let incarnation: Int
  /// The release that runs.
  let release: Int
  /// How many deletions it has forgotten in this life.
  private var forgotten = 0
  private var syncRequested = JournalPosition.start
  /// Where the last snapshot in the journal ends.
  private var snapshotEnd = JournalPosition.start
  private var compaction = JournalCompaction()

  /// Creates a server from what survived in its journal.
  init(
    id: NodeID, configuration: Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    self.id = id
    options = configuration.options
    ring = configuration.ring
    (incarnation, release) = (recovery.incarnation, recovery.version)
    numbers = RequestCounter(incarnation: recovery.incarnation)
    clock = HybridClock(of: ActorID(UInt64(id.index) + 1))
    var store = ReplicaStore(rules: options.rules)
    try recovery.replay(ReplicaStore.Change.self) { change, _ in
      guard change.release <= recovery.version else {
        return "a record of release \(recovery.version), not \(change.release)"
      }
      store.apply(change)
      return nil
    }
    self.store = store
    if let latest = store.latest { clock.observe(latest) }
  }

  /// Begins to serve; what an earlier life wrote is promised once it is on the disk.
  mutating func start(_ effects: inout Effects<Message>) {
    if effects.journalEnd > .start { effects.syncJournal() }
    syncRequested = effects.journalEnd
    effects.setTimer(Timer.round, between: .zero, and: options.round)
    guard options.syncPeriod > .zero else { return }
    effects.setTimer(Timer.sync, between: .zero, and: options.syncPeriod)
    guard incarnation > 0 else { return }
    effects.note(
      """
      \(id) restarts with what its journal has kept; its latest timestamp is \
      \(store.latest?.inWords ?? "none")\(about: Subject.recovery)
      """)
  }

  /// Handles a message.
  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    handle(message, from: sender, &effects)
    finishStep(&effects)
  }

  /// Goes on with a request, or begins a round.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .round:
      goRound(&effects)
      effects.setTimer(Timer.round, after: options.round)
    case .sync:
      if effects.journalEnd > gate.synced { effects.syncJournal() }
      effects.setTimer(Timer.sync, after: options.syncPeriod)
    case .standIns(let number): askStandIns(number, &effects)
    case .deadline(let number): giveUp(number, &effects)
    case .ballot(let number): openBallot(number, &effects)
    }
    finishStep(&effects)
  }

  /// Lets the promises go whose records are on the disk.
  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    gate.open(through: position, &effects)
    while let first = own.first, first.until <= gate.synced {
      own.removeFirst()
      handle(first.message, from: id, &effects)
    }
    compaction.synced(gate.synced, &effects)
    finishStep(&effects)
  }

  private mutating func handle(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .request(let request): coordinate(request, for: sender, &effects)
    case .passedOn(let request, let client): coordinate(request, for: client, &effects)
    case .reply: break  // Servers send no client requests.
    case .fetch(let number, let key): tell(.held(number, view(of: key)), to: sender, &effects)
    case .held(let number, let cell): hear(cell, from: sender, for: number, &effects)
    case .store(let number, let keyed, let replica):
      if let replica {
        standIn(for: replica, keyed: keyed, &effects)
      } else {
        take(keyed, &effects)
      }
      tell(.stored(number, latest: release > 1 ? store.latest : nil), to: sender, &effects)
    case .stored(let number, let latest):
      if let latest { clock.observe(latest) }
      noteStored(by: sender, for: number, &effects)
    case .handoff(let keyed):
      take(keyed, &effects)
      tell(.handedOff(keyed), to: sender, &effects)
    case .handedOff(let keyed): standDown(for: sender, keyed: keyed, &effects)
    case .compare(let digests): compare(digests, with: sender, &effects)
    case .exchange(let leaf, let cells, let isAnswer):
      for keyed in cells { take(keyed, &effects) }
      if !isAnswer { offer(leaf, to: sender, isAnswer: true, &effects) }
    case .survey(let keyed): survey(keyed, for: sender, &effects)
    case .surveyed(let keyed): noteClear(keyed, at: sender, &effects)
    case .forget(let keyed): forget(keyed, &effects)
    case .enter(let stage): enter(stage, for: sender, &effects)
    case .entered(let stage): if stage == store.stage { entered.insert(sender) }
    case .ballot(let question): takePart(in: question, of: sender, &effects)
    case .ballotAnswer(let answer): hear(answer, from: sender, &effects)
    }
  }
}

/// How it keeps its promises.
extension DynamoServer {
  /// The number of the next request that it coordinates.
  mutating func nextNumber() -> RequestID { numbers.next() }

  /// Tells a server something, itself included, once everything written so far is on the disk.
  ///
  /// With a `sync_period` nothing waits for the disk.
  mutating func tell(
    _ message: Message, to node: NodeID, _ effects: inout Effects<Message>
  ) {
    let waits: Bool = options.syncPeriod == .zero
    if node != id {
      guard waits else { return effects.send(message, to: node) }
      gate.promise(message, to: node, &effects)
    } else if waits, gate.synced < effects.journalEnd {
      own.append((effects.journalEnd, message))
    } else {
      handle(message, from: id, &effects)
    }
  }

  /// Makes a change, and writes it to the journal.
  mutating func keep(_ change: ReplicaStore.Change, _ effects: inout Effects<Message>) {
    store.apply(change)
    if case .forget = change { forgotten += 1 }
    effects.append(change)
    effects.observe(.recorded(change, until: effects.journalEnd))
  }

  /// The name under which it makes versions of a key of which it holds nothing.
  ///
  /// It may have held something before, and others may know versions that it does not remember making:
  /// under the old name new ones would pass for those. The number reads as node, deletions, lives.
  var freshActor: ActorID {
    let name = UInt64(id.index) + 1
    guard !options.defects.contains(.reusedActor) else { return ActorID(name) }
    return ActorID(name + 100 * UInt64(forgotten) + 1_000_000 * UInt64(incarnation))
  }

  /// Whether a power loss may have taken versions that it made under a name, and that others still know.
  func mayHaveLostVersions(of actor: ActorID) -> Bool {
    options.syncPeriod > .zero && actor.number / 1_000_000 != incarnation
  }

  /// The name under which it opens ballots and makes versions in them: one that no other life has.
  var proposer: ActorID {
    // Above all names of replicas, which count up from one.
    ActorID(1 << 40 | UInt64(incarnation) << 8 | UInt64(id.index))
  }

  /// Syncs what a step has written, and begins a snapshot when the journal has grown long.
  private mutating func finishStep(_ effects: inout Effects<Message>) {
    guard effects.journalEnd > syncRequested else { return }
    let length = effects.journalEnd.count - snapshotEnd.count
    if length > options.snapshotEvery, !compaction.isUnderWay {
      let end = effects.journalEnd
      for change in store.asChanges { effects.append(change) }
      snapshotEnd = effects.journalEnd
      compaction.supersede(through: end, &effects)
    }
    syncRequested = effects.journalEnd
    if options.syncPeriod == .zero { effects.syncJournal() }
  }
}

extension DynamoServer.Timer: RawRepresentable {
  /// The timer with a raw value: its kind in the lowest two bits, the request above.
  init(rawValue: UInt64) {
    let number = RequestID(rawValue >> 2)
    switch rawValue & 3 {
    case 0: self = rawValue == 0 ? .round : .sync
    case 1: self = .standIns(number)
    case 2: self = .deadline(number)
    default: self = .ballot(number)
    }
  }

  /// The kind in the lowest two bits, the request above.
  var rawValue: UInt64 {
    switch self {
    case .round: 0
    case .sync: 4
    case .standIns(let number): number.number << 2 | 1
    case .deadline(let number): number.number << 2 | 2
    case .ballot(let number): number.number << 2 | 3
    }
  }
}

extension DynamoServer.Timer: CustomStringConvertible {
  /// What it is about.
  var description: String {
    switch self {
    case .round: "round"
    case .sync: "periodic fsync"
    case .standIns(let number): "stand-ins for request \(number.number)"
    case .deadline(let number): "deadline of request \(number.number)"
    case .ballot(let number): "ballot for request \(number.number)"
    }
  }
}

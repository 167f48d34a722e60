import Consensus
import Determinism
import ProtocolKit
import Workloads

/// A coordinator or participant whose journal is a Raft log: when its node is away, another one takes it up.
///
/// The leader of the group runs the same machine as a node of its own would. What that one writes goes
/// into the log, and counts as synced when it is committed there; a new leader is to it a restart. Corbett
/// and others, *Spanner: Google's Globally-Distributed Database* (2012), section 4.2, commit like this.
struct Shared<Machine: Shareable>: EmbeddingHost {
  typealias Message = CommitMessage
  typealias Configuration = CommitConfiguration
  typealias Journal = SharedJournal<Machine.State>
  typealias Timer = NestedTimer<TransactionTimer, Raft<Journal>.Timer>
  typealias Rules = EmbeddedRules<Self>

  let id: NodeID
  let configuration: CommitConfiguration
  @Boxed var embedded: Embedded<JournalLink<Machine>>
  /// The machine, while this node leads and has applied all that was written before.
  var machine: Machine?
  var machineSink = Effects<Message>(isNarrated: false)
  /// The term in which it leads.
  var term = RaftTerm.zero
  /// How much of the journal the machine knows to be certain.
  var synced = LogIndex.zero
  /// The end of the journal as the machine has written it.
  var written = JournalPosition.start
  /// Who spoke last for each group of participants: it is likely to lead.
  var speakers = SortedMap<NodeID, NodeID>()
  /// The last entry that rules were shown.
  private var shown = LogIndex.zero

  init(
    id: NodeID, configuration: CommitConfiguration, recovery: Recovery
  ) throws(RecoveryFailure) {
    self.id = id
    self.configuration = configuration
    let name = configuration.groups.participant(at: id)
    embedded = Embedded(
      try Raft(
        id: id, configuration: configuration.raft(of: id), recovery: recovery,
        from: Journal(state: Machine.beginning(of: name, in: configuration))))
  }

  static func groups(in configuration: CommitConfiguration) -> [RaftConfiguration] {
    Machine.groups(in: configuration).map { configuration.raft(of: $0.nodes[0]) }
  }

  static func group(of node: NodeID, in configuration: CommitConfiguration) -> Int {
    Machine.groups(in: configuration).firstIndex { $0.nodes.contains(node) } ?? 0
  }

  var raft: Raft<Journal> { _read { yield embedded.inner } }

  var isLeading: Bool { raft.isLeading }

  mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    try embedded.start(&effects)
    try finishStep(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    if try embedded.offer(message, from: sender, &effects) { return try finishStep(&effects) }
    if machine != nil {
      let speaker = configuration.groups.participant(at: sender)
      speakers[speaker] = sender
      try act(&effects) { (machine, effects) throws(InvariantViolation) in
        try machine.receive(message, from: speaker, &effects)
      }
    } else if case .request(let request) = message {
      effects.send(.reply(DatabaseReply(id: request.id, body: .notHere(hint: leader))), to: sender)
    }
    try finishStep(&effects)
  }

  mutating func timerFired(
    _ timer: Timer, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch timer {
    case .own(let timer):
      // Who does not answer may lead no longer: what is said again goes to all.
      speakers = SortedMap()
      try act(&effects) { (machine, effects) throws(InvariantViolation) in
        try machine.timerFired(timer, &effects)
      }
    case .inner(let timer): try embedded.timerFired(.inner(timer), &effects)
    }
    try finishStep(&effects)
  }

  mutating func journalSynced(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try embedded.journalSynced(position, &effects)
    try finishStep(&effects)
  }

  private var leader: NodeID? {
    if case .follower(let leader) = raft.role { leader } else { nil }
  }

  private mutating func finishStep(
    _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    showEntries(&effects)
    if !raft.isLeading || raft.term != term { machine = nil }
    if machine == nil, raft.isLeading, raft.log.term(at: raft.appliedIndex) == raft.term {
      try takeOver(&effects)
    }
    guard machine != nil, raft.appliedIndex > synced else { return }
    synced = raft.appliedIndex
    let position = JournalPosition(synced)
    try act(&effects) { (machine, effects) throws(InvariantViolation) in
      try machine.journalSynced(position, &effects)
    }
  }

  /// A node that applies an entry knows that it is decided, whatever becomes of the leader.
  private mutating func showEntries(_ effects: inout Effects<Message>) {
    shown = max(shown, raft.log.start)
    while shown < raft.appliedIndex {
      shown = shown.next
      guard case .command(_, _, let record) = raft.log[shown].payload else { continue }
      record.show(at: .start, to: &effects)
    }
  }
}

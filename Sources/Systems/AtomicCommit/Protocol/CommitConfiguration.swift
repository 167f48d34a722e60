import Consensus
import Determinism
import ProtocolKit
import Workloads

/// What coordinator and participants are told.
struct CommitConfiguration: ValidatedConfiguration {
  /// How a transaction comes to its end; all of them lock, vote and ask in the same way.
  enum Variant: String, Hashable, Sendable, CaseIterable {
    /// Two phases; whatever the coordinator has no record of was aborted.
    case presumedAbort = "presumed-abort"
    /// Two phases; whatever the coordinator has no record of was committed.
    case presumedCommit = "presumed-commit"
    /// Three phases: participants in doubt can find an end while the coordinator is away.
    case threePhase = "three-phase"
    /// Two phases with presumed abort, decided by the leader of a group that keeps one journal.
    case consensus
  }

  /// What becomes of a transaction that changes something at one participant only.
  enum Lone: String, Hashable, Sendable, CaseIterable {
    /// The participant decides.
    case onePhase = "one-phase"
    /// It votes like others.
    case twoPhase = "two-phase"
  }

  /// What becomes of transactions that wait for each other's locks.
  enum Deadlocks: String, Hashable, Sendable, CaseIterable {
    /// They do not: younger ones give way to older ones unless they have voted.
    case woundWait = "wound-wait"
    /// They wait until the coordinator has had enough.
    case timeout
  }

  /// Whom a participant in doubt asks.
  enum Termination: String, Hashable, Sendable, CaseIterable {
    /// The coordinator alone.
    case coordinator
    /// The other participants as well.
    case cooperative
  }

  /// Who decides: the first, or their leader where they share a journal.
  var coordinators: Membership
  /// Who keeps the accounts, each those whose turn it is; a group goes by its first node.
  var participants: Membership
  /// The groups of which each is one participant; none where every node is one.
  var groups: [Membership] = []
  /// Who keeps the messages about orders; without it a transfer changes both accounts at once.
  var queue: NodeID?
  /// Who takes messages from the queue.
  var consumers: [NodeID] = []
  /// How many accounts there are.
  var accounts: UInt64 = 0
  /// What every account holds at first.
  var balance: Int64 = 0
  var variant = Variant.presumedAbort
  var lone = Lone.onePhase
  var deadlocks = Deadlocks.woundWait
  var termination = Termination.cooperative
  /// How long the coordinator waits before it says something again.
  var resend = Nanoseconds.milliseconds(25)
  /// How long the coordinator waits for work and votes before it aborts.
  var patience = Nanoseconds.milliseconds(150)
  /// What no question and its answer take less than, in this network.
  var roundTrip = Nanoseconds.zero
  /// How long a participant hears nothing of a transaction before it asks.
  var inquiry = Nanoseconds.milliseconds(40)
  /// How many ends of transactions a participant remembers for others who are in doubt.
  var memory = 64
  /// How many records a journal has at least before it is rewritten.
  var journalLength = 64
  /// How many further participants vote on a transfer although nothing changes there.
  var guarantors = 0
  /// How long anybody may wait for a transaction in doubt where no node was away; nil for any time.
  ///
  /// Two-phase commit cannot promise any bound: this is for those who want to see it broken.
  var doubtBound: Nanoseconds?
  /// When somebody ends transactions in doubt without knowing; nil for never.
  var heuristic: Heuristic?
  /// What the group of coordinators is told, where they share a journal.
  var raft: RaftConfiguration
  /// Known bugs that are switched on.
  var defects: CommitDefects = []

  /// Tells what everybody knows, with the usual times.
  ///
  /// The nodes of one group are participants each, and of several each group is one.
  init(coordinators: Membership, participants: [Membership]) {
    self.coordinators = coordinators
    let isGrouped = participants.count > 1
    groups = isGrouped ? participants : []
    self.participants = isGrouped ? Membership(participants.map { $0.nodes[0] }) : participants[0]
    raft = RaftConfiguration(members: coordinators)
    raft.snapshotInterval = 50
  }

  /// Without time for an answer nothing can commit, and without time to ask twice nothing that is lost
  /// can be made up for.
  var complaint: ConfigurationComplaint? {
    if variant == .threePhase, termination == .coordinator {
      return ConfigurationComplaint(
        "termination", text: "must be cooperative with three phases",
        hint: "the third phase is there so that participants can help each other")
    }
    if !groups.isEmpty, variant != .consensus {
      return ConfigurationComplaint(
        "commit", text: "must be consensus where participants are groups",
        hint: "or say how many participants there are: participant: \(participants.count)")
    }
    if patience <= roundTrip {
      return ConfigurationComplaint(
        "patience",
        text: "must be longer than a round trip, which takes at least \(roundTrip) here",
        hint: "or no transaction can ever commit")
    }
    guard patience < resend * 2 else { return raft.complaint }
    return ConfigurationComplaint(
      "patience", text: "must be at least twice as long as resend",
      hint: "or every lost message aborts a transaction")
  }

  /// How a transaction ended of which the coordinator has no record.
  var presumption: Decision { variant == .presumedCommit ? .commit : .abort }

  /// Whether the coordinator writes down whom it asks for votes before it does so.
  var isCollecting: Bool { variant == .presumedCommit || variant == .threePhase }

  /// The coordinators that can be asked for something: without a shared journal only the first decides.
  var asked: Membership { Membership(deciders(of: coordinators.nodes[0])) }

  /// The coordinators that may know of a transaction that one of them began.
  func deciders(of coordinator: NodeID) -> [NodeID] {
    variant == .consensus ? coordinators.nodes : [coordinator]
  }

  /// What the group of a node is told that shares its journal.
  func raft(of node: NodeID) -> RaftConfiguration {
    var raft = raft
    raft.members = groups.first { $0.nodes.contains(node) } ?? coordinators
    return raft
  }

  /// Who keeps an account.
  func owner(of account: UInt64) -> NodeID {
    participants.nodes[Int(account % UInt64(participants.count))]
  }

  /// What a participant keeps before the first transaction.
  func beginning(of participant: NodeID) -> Store {
    if participant == queue { return Store(queue: MessageQueue(), memory: memory) }
    let own = (0..<accounts).filter { owner(of: $0) == participant }
    return Store(own.map { Amount(account: $0, amount: balance) }, memory: memory)
  }

  /// Accounts of participants that have no part in a transfer: nothing is added, but they lock them and vote.
  private func guarantees(of source: UInt64, to target: UInt64) -> [Amount] {
    var voters = [owner(of: source), owner(of: target)]
    return (0..<accounts).compactMap { place in
      let account = (source + target + place) % accounts
      guard voters.count < 2 + guarantors, !voters.contains(owner(of: account)) else { return nil }
      voters.append(owner(of: account))
      return Amount(account: account, amount: 0)
    }
  }

  /// What an action means for those who take part.
  ///
  /// With a queue a transfer is an order: one account pays, and a message says what the other one gets. That is
  /// added by the consumer that takes the message, in the same transaction.
  func work(of action: DatabaseAction) -> [(participant: NodeID, work: Work)] {
    let work: Work
    var messages: [Amount] = []
    switch action {
    case .readAll: work = Work(reads: Array(0..<accounts))
    case .read(let account): work = Work(reads: [account])
    case .increment(let account, let amount):
      work = Work(additions: [Amount(account: account, amount: amount)])
      messages = [Amount(account: account, amount: -amount)]
    case .transfer(let source, let target, let amount):
      let payment = Amount(account: source, amount: -amount)
      let credit = Amount(account: target, amount: amount)
      work = Work(
        additions: (queue == nil ? [payment, credit] : [payment])
          + guarantees(of: source, to: target))
      messages = [credit]
    case .write, .delete, .compareAndSet, .append, .add:
      preconditionFailure("scenarios with other data than accounts and counters are refused")
    }
    let parts: [(participant: NodeID, work: Work)] = participants.nodes.compactMap { node in
      let own = Work(
        reads: work.reads.filter { owner(of: $0) == node },
        additions: work.additions.filter { owner(of: $0.account) == node })
      return own.reads.isEmpty && own.additions.isEmpty ? nil : (node, own)
    }
    guard let queue else { return parts }
    return parts + [(queue, Work(reads: work.reads, additions: messages))]
  }
}

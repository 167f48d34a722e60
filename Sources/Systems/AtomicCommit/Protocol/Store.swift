import Determinism
import ProtocolKit
import Workloads

/// What a participant promised to do if it is told so: it cannot go back on its own.
struct Prepared: Hashable, Sendable {
  let transaction: TransactionID
  let coordinator: NodeID
  /// All who change something, itself among them: others may know what became of the transaction.
  let voters: [NodeID]
  /// The balances or messages that it brings, which others may neither see nor change until it has ended.
  let changes: [Amount]
  /// Whether it was told that everybody voted yes, where that is told.
  var isReady = false

  /// What it keeps locked.
  var locked: Work { Work(additions: changes) }
}

/// What a participant has on its disk: balances or a queue, and transactions in doubt.
///
/// Changes reach what it keeps when they are committed, so recovery has to redo and never to undo.
struct Store: DurableState {
  enum Record: Sendable {
    case prepared(Prepared)
    case ready(TransactionID)
    case ended(TransactionID, Decision)
    case balance(Amount)
    /// No other participant took part in what this operation did, so no other node knows that it is done.
    case done(Answer)
    /// That with the change itself: one record, as a loss of power may spare the first of several.
    case alone(Prepared, Answer)
    /// A coordinator of this life has begun a transaction.
    case life(UInt64)
    /// All messages of a queue.
    case messages([Amount])
  }

  private(set) var balances = SortedMap<UInt64, Int64>()
  /// The messages that wait, where a queue is kept and no accounts.
  private(set) var queue: MessageQueue?
  /// The transactions that it voted for, and whose end it does not know.
  private(set) var inDoubt = SortedMap<TransactionID, Prepared>()
  /// How the last transactions ended, for others who are in doubt.
  private(set) var ended = SortedMap<TransactionID, Decision>()
  /// The last operation of every user that took effect here alone.
  private(set) var done = SortedMap<UserID, Answer>()
  /// The latest life of a coordinator that was heard of: any earlier leader leads no longer.
  private(set) var life: UInt64 = 0

  /// Who wrote each account last, as far as the records since the last snapshot say; only for rules.
  private(set) var writers: SortedMap<UInt64, TransactionID> = SortedMap()

  /// How many ends are remembered; a participant that asks about an earlier one asks the coordinator.
  private let memory: Int

  init() { self.init([], memory: 0) }

  init(_ balances: [Amount], memory: Int) {
    self.memory = memory
    for balance in balances { apply(.balance(balance)) }
  }

  init(queue: MessageQueue, memory: Int) {
    self.memory = memory
    self.queue = queue
  }

  var records: [Record] {
    balances.map { .balance(Amount(account: $0.key, amount: $0.value)) }
      + inDoubt.values.map { .prepared($0) } + ended.map { .ended($0.key, $0.value) }
      + done.values.map { .done($0) } + [.life(life)]
      + (queue.map { [.messages($0.messages)] } ?? [])
  }

  var recordCount: Int {
    balances.count + inDoubt.count + ended.count + done.count + (queue == nil ? 1 : 2)
  }

  /// Whether it would know of a transaction that had ended here.
  func remembers(_ transaction: TransactionID) -> Bool {
    ended.count < memory || transaction > ended.keys[0]
  }

  /// Whether an operation took effect here, under whatever name; or one that its user asked for later.
  func hasDone(_ answer: Answer) -> Bool {
    answer.sequence <= done[answer.user]?.sequence ?? 0
  }

  mutating func apply(_ record: Record) {
    switch record {
    case .prepared(let prepared): inDoubt[prepared.transaction] = prepared
    case .ready(let transaction): inDoubt[transaction]?.isReady = true
    case .balance(let balance): balances[balance.account] = balance.amount
    case .done(let answer): if !hasDone(answer) { done[answer.user] = answer }
    case .alone(let prepared, let answer):
      apply(.prepared(prepared))
      apply(.done(answer))
      apply(.ended(prepared.transaction, .commit))
    case .life(let life): self.life = max(self.life, life)
    case .messages(let messages): queue = MessageQueue(messages: messages)
    case .ended(let transaction, let decision):
      if decision == .commit {
        for change in inDoubt[transaction]?.changes ?? [] {
          carryOut(change)
          if queue == nil { writers[change.account] = transaction }
        }
      }
      inDoubt[transaction] = nil
      ended[transaction] = decision
      if ended.count > memory { ended[ended.keys[0]] = nil }
    }
  }
}

/// What rules need.
extension Store {
  func difference(from other: Store) -> String? {
    if balances != other.balances { return "balances" }
    if queue?.messages != other.queue?.messages { return "messages" }
    if inDoubt != other.inDoubt { return "prepared transactions" }
    if ended != other.ended { return "outcomes" }
    if done != other.done { return "results of operations" }
    return life == other.life ? nil : "coordinator epochs"
  }

  static func observation(of event: JournalEvent<Store>) -> CommitObservation { .store(event) }
}

/// What work means, which depends on what is kept.
extension Store {
  /// What an account holds, or what messages say is on its way to it.
  func amount(of account: UInt64) -> Int64 {
    queue?.amount(for: account) ?? balances[account] ?? 0
  }

  /// The balances or messages that additions bring; nil if they cannot be made.
  func changes(by additions: [Amount]) -> [Amount]? {
    if let queue { return additions.allSatisfy(queue.allows) ? additions : nil }
    let balances = additions.map {
      Amount(account: $0.account, amount: (self.balances[$0.account] ?? 0) + $0.amount)
    }
    return balances.allSatisfy { $0.amount >= 0 } ? balances : nil
  }

  private mutating func carryOut(_ change: Amount) {
    if queue == nil { apply(.balance(change)) } else { queue?.apply(change) }
  }
}

extension Store.Record: DurableRecord {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .prepared(let prepared): visitor.visit(case: 1, prepared)
    case .ended(let transaction, let decision): visitor.visit(case: 2, transaction, decision)
    case .balance(let balance): visitor.visit(case: 3, balance)
    case .ready(let transaction): visitor.visit(case: 4, transaction)
    case .done(let answer): visitor.visit(case: 5, answer)
    case .life(let life): visitor.visit(case: 6, life)
    case .alone(let prepared, let answer): visitor.visit(case: 7, prepared, answer)
    case .messages(let messages): visitor.visit(case: 8, messages)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .prepared(try Prepared(from: &reader))
    case 2: self = .ended(try TransactionID(from: &reader), try Decision(from: &reader))
    case 3: self = .balance(try Amount(from: &reader))
    case 4: self = .ready(try TransactionID(from: &reader))
    case 5: self = .done(try Answer(from: &reader))
    case 6: self = .life(try reader.readNumber())
    case 7: self = .alone(try Prepared(from: &reader), try Answer(from: &reader))
    case 8: self = .messages(try reader.readList())
    default: throw reader.failure("a record of a participant")
    }
  }
}

extension Store.Record {
  func show(at position: JournalPosition, to effects: inout Effects<CommitMessage>) {
    switch self {
    case .prepared(let prepared): effects.observe(.prepared(prepared.transaction, at: position))
    case .ready(let transaction): effects.observe(.ready(transaction, at: position))
    case .ended(let transaction, let decision):
      effects.observe(.ended(transaction, decision, at: position))
    case .alone(let prepared, let answer):
      let commitment = Commitment(
        transaction: prepared.transaction, participants: prepared.voters, answer: answer)
      effects.observe(.prepared(prepared.transaction, at: position))
      effects.observe(.decided(commitment, at: position))
      effects.observe(.ended(prepared.transaction, .commit, at: position))
    case .balance, .done, .life, .messages: break  // settles nothing
    }
  }

  var description: String {
    switch self {
    case .prepared(let prepared): "\(prepared.transaction) is prepared"
    case .ready(let transaction): "\(transaction) is pre-committed"
    case .ended(let transaction, let decision): "\(transaction) is \(decision)"
    case .balance(let balance): "k\(balance.account) holds \(balance.amount)"
    case .done(let answer): "\(answer)"
    case .alone(let prepared, _): "\(prepared.transaction) is committed in one phase"
    case .life(let life): "coordinator epoch \(life + 1)"
    case .messages(let messages): "\(messages.count, of: "queued message")"
    }
  }
}

extension Prepared: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(transaction, coordinator, voters)
    visitor.visit(changes, isReady)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      transaction: try TransactionID(from: &reader), coordinator: try NodeID(from: &reader),
      voters: try reader.readList(), changes: try reader.readList(),
      isReady: try reader.readFlag())
  }
}

import Determinism
import ProtocolKit

/// A transaction's client and its number there; a client's numbers grow across its restarts.
struct TransactionID: Comparable, Sendable, Visitable, SentenceSubject {
  let client: NodeID
  let number: UInt64
  /// Its operation's place in the history: a label by which notes and anomalies agree, and no more.
  var operation: Int = 0

  static func == (left: TransactionID, right: TransactionID) -> Bool {
    left.client == right.client && left.number == right.number
  }

  static func < (left: TransactionID, right: TransactionID) -> Bool {
    left.client == right.client ? left.number < right.number : left.client < right.client
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(client, number, operation)
  }

  static func subject(ofOperation place: Int) -> Subject {
    Subject("transaction", name: "T\(place)")
  }

  var description: String { subject.name }
  var subject: Subject { Self.subject(ofOperation: operation) }
}

/// A statement on the wire; a client resends it until it is answered.
struct StatementRequest: Sendable {
  let transaction: TransactionID
  /// Its place in the transaction; the first statement begins it.
  let index: Int
  /// The incarnation of the server that answered the first statement.
  let epoch: Int
  let isReadOnly: Bool
  let statement: Statement
}

/// The answer to a statement.
struct StatementAnswer: Sendable {
  let transaction: TransactionID
  let index: Int
  let epoch: Int
  /// What the statement could see.
  let snapshot: Snapshot
  let result: StatementResult
}

/// The writes of one commit, as the primary streams them.
struct CommitRecord: Hashable, Sendable, Visitable {
  /// The commit sequence number: its place in the write-ahead log, from one.
  let csn: UInt64
  let writes: [Row]

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(csn, writes)
  }
}

/// What clients, the primary and its replicas send each other.
enum TransactionMessage: Sendable {
  case request(StatementRequest)
  case answer(StatementAnswer)
  /// A replica asks for the commits after the last that it has.
  case fetch(after: UInt64)
  case wal([CommitRecord])
  /// The whole table as of a commit, for a replica behind the retained log.
  case baseBackup(CommitRecord)
}

/// What a server tells the rules where no message shows it.
enum ServerEvent: Sendable {
  /// It restarted with the commits up to this one.
  case recovered(csn: UInt64)
  case admitted(StatementRequest)
  case blocked(TransactionID)
  /// It wrote a commit, at a position if it uses the journal.
  case logged(TransactionID, csn: UInt64, until: JournalPosition?)
  /// It released a transaction's locks; without a reason, the transaction committed.
  case ended(TransactionID, AbortReason?)
  case vacuumed
}

extension TransactionMessage: WireMessage {
  typealias Observation = ServerEvent

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let request):
      visitor.visit(case: request.isReadOnly ? 1 : 2)
      visitor.visit(request.transaction, request.index)
      visitor.visit(request.epoch)
      visitor.visit(request.statement)
    case .answer(let answer):
      visitor.visit(case: 3, answer.transaction, answer.index)
      visitor.visit(answer.epoch)
      visitor.visit(answer.snapshot, answer.result)
    case .fetch(let csn): visitor.visit(case: 4, csn)
    case .wal(let records): visitor.visit(case: 5, records)
    case .baseBackup(let table): visitor.visit(case: 6, table)
    }
  }

  var description: String {
    switch self {
    case .request(let request): "\(request.transaction): \(request.statement.sentence)"
    case .answer(let answer): "\(answer.transaction): \(answer.result.sentence)"
    case .fetch(let csn): "fetch the WAL after commit \(csn)"
    case .wal(let records):
      "WAL with \(records.count == 1 ? "commit" : "commits") "
        + Sentence.list(records.map { "\($0.csn)" })
    case .baseBackup(let table): "base backup at commit \(table.csn)"
    }
  }
}

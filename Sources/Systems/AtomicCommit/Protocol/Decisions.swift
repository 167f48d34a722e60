import Determinism
import ProtocolKit
import Workloads

/// What it means for others that a transaction commits: who has to hear of it, and what its user is told.
struct Commitment: Hashable, Sendable {
  let transaction: TransactionID
  /// Who changes something.
  let participants: [NodeID]
  let answer: Answer
}

/// What a user was told, or will be, about its last change.
struct Answer: Hashable, Sendable {
  let user: UserID
  /// Which of the user's operations it was.
  let sequence: UInt64
  let isDone: Bool
}

/// What a coordinator must not forget.
///
/// It presumes how a transaction ended that is not here. So a decision stays that is the opposite until every
/// participant has acknowledged it; and if the presumption is no abort, all that is undecided has to be here.
struct Decisions: DurableState {
  enum Record: Sendable {
    /// These are about to be asked for votes.
    case collecting(Commitment)
    case committed(Commitment)
    /// No participant will ask, or the presumption is right.
    case settled(TransactionID)
    case answered(Answer)
  }

  /// The transactions that were voted on, as far as anybody knows.
  private(set) var collecting = SortedMap<TransactionID, Commitment>()
  /// The commitments that somebody may still ask about.
  private(set) var commitments = SortedMap<TransactionID, Commitment>()
  /// The last change of every user.
  private(set) var answers = SortedMap<UserID, Answer>()

  var records: [Record] {
    collecting.values.map { .collecting($0) } + commitments.values.map { .committed($0) }
      + answers.values.map { .answered($0) }
  }

  var recordCount: Int { collecting.count + commitments.count + answers.count }

  /// What became of a transaction; nil without a record of it.
  func decision(on transaction: TransactionID) -> Decision? {
    commitments[transaction] != nil ? .commit : collecting[transaction] != nil ? .abort : nil
  }

  mutating func apply(_ record: Record) {
    switch record {
    case .collecting(let commitment): collecting[commitment.transaction] = commitment
    case .committed(let commitment):
      collecting[commitment.transaction] = nil
      commitments[commitment.transaction] = commitment
      note(commitment.answer)
    case .settled(let transaction):
      collecting[transaction] = nil
      commitments[transaction] = nil
    case .answered(let answer): note(answer)
    }
  }

  func difference(from other: Decisions) -> String? {
    if collecting != other.collecting { return "collecting records" }
    if commitments != other.commitments { return "commit records" }
    return answers == other.answers ? nil : "results of operations"
  }

  static func observation(of event: JournalEvent<Decisions>) -> CommitObservation {
    .decisions(event)
  }

  private mutating func note(_ answer: Answer) {
    guard answer.sequence >= answers[answer.user]?.sequence ?? 0 else { return }
    answers[answer.user] = answer
  }
}

extension Decisions.Record: DurableRecord {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .committed(let commitment): visitor.visit(case: 1, commitment)
    case .settled(let transaction): visitor.visit(case: 2, transaction)
    case .answered(let answer): visitor.visit(case: 3, answer)
    case .collecting(let commitment): visitor.visit(case: 4, commitment)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .committed(try Commitment(from: &reader))
    case 2: self = .settled(try TransactionID(from: &reader))
    case 3: self = .answered(try Answer(from: &reader))
    case 4: self = .collecting(try Commitment(from: &reader))
    default: throw reader.failure("a record of a coordinator")
    }
  }
}

extension Decisions.Record {
  var description: String {
    switch self {
    case .collecting(let commitment): "collecting votes on \(commitment.transaction)"
    case .committed(let commitment): "commit \(commitment.transaction)"
    case .settled(let transaction): "forget \(transaction)"
    case .answered(let answer): "\(answer)"
    }
  }
}

extension Commitment: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(transaction, participants)
    visitor.visit(answer)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      transaction: try TransactionID(from: &reader), participants: try reader.readList(),
      answer: try Answer(from: &reader))
  }
}

extension Answer: BinaryCodable, Visitable, CustomStringConvertible {
  /// The operation, the same for all transactions that attempt it.
  var operation: Subject {
    Subject("operation", name: "operation \(sequence) of user \(user.number)")
  }

  var description: String { "\(operation) \(isDone ? "is done" : "failed")" }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(user, sequence, isDone)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      user: try UserID(from: &reader), sequence: try reader.readNumber(),
      isDone: try reader.readFlag())
  }
}

extension Decisions.Record {
  func show(at position: JournalPosition, to effects: inout Effects<CommitMessage>) {
    switch self {
    case .committed(let commitment):
      effects.observe(.decided(commitment, at: position))
      effects.observe(.answered(commitment.answer, at: position))
    case .answered(let answer): effects.observe(.answered(answer, at: position))
    case .settled(let transaction): effects.observe(.settled(transaction))
    case .collecting(let commitment):
      effects.observe(.collected(commitment.transaction, at: position))
    }
  }
}

import Determinism
import ProtocolKit

/// Names a producer across its lives: a life that begins under the name ends what the one before left open (KIP-98).
struct TransactionalID: MemberwiseNumber {
  let number: UInt64

  /// The identity under which partitions know it.
  var producer: ProducerID { ProducerID(1 << 32 | number) }
}

/// How a transaction ends.
enum TransactionOutcome: UInt64, Sendable {
  /// All of its records count.
  case committed = 1
  /// None of them does.
  case aborted
}

/// What producers and brokers ask the coordinator of transactions.
struct TransactionRequest: Hashable, Sendable {
  enum Body: Hashable, Sendable {
    /// A new life of a producer begins.
    case open
    /// A broker has the first batch of a transaction for a partition (KIP-890).
    case join(ProducerEpoch, PartitionID)
    /// The producer has written everything, or wants nothing of it to count.
    case end(ProducerEpoch, TransactionOutcome)
    /// Somebody wants to know which transactions are open (KIP-664).
    case list
  }

  let id: RequestID
  let producer: TransactionalID
  let body: Body
}

/// What the coordinator answers.
struct TransactionReply: Hashable, Sendable {
  enum Body: Hashable, Sendable {
    /// The next transaction of the producer has this epoch.
    case ready(ProducerEpoch)
    /// The partition will hear how the transaction ends.
    case joined(ProducerEpoch, PartitionID)
    /// An earlier transaction is still ending.
    case busy
    /// The transaction has ended otherwise, or another life of the producer has begun.
    case fenced
    /// This broker does not coordinate transactions.
    case notCoordinator(hint: NodeID?)
    /// The transactions that are open.
    case listed([TransactionState])
  }

  let id: RequestID
  let producer: TransactionalID
  let body: Body
}

/// How the transaction of an epoch has ended.
struct TransactionEnd: Hashable, Sendable {
  let epoch: ProducerEpoch
  let outcome: TransactionOutcome
}

/// Tells a partition how a transaction has ended.
struct TransactionMarker: Hashable, Sendable {
  let producer: TransactionalID
  let partition: PartitionID
  let end: TransactionEnd
  /// The epoch of the next transaction: whatever comes late from an earlier one is refused (KIP-890).
  let next: ProducerEpoch
}

extension TransactionOutcome: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(rawValue) }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    guard let outcome = TransactionOutcome(rawValue: try reader.readNumber()) else {
      throw reader.failure("the outcome of a transaction")
    }
    self = outcome
  }
}

extension TransactionEnd: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, outcome)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      epoch: try ProducerEpoch(from: &reader), outcome: try TransactionOutcome(from: &reader))
  }
}

extension TransactionRequest: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, producer)
    switch body {
    case .open: visitor.visit(case: 1)
    case .join(let epoch, let partition): visitor.visit(case: 2, epoch, partition)
    case .end(let epoch, let outcome): visitor.visit(case: 3, epoch, outcome)
    case .list: visitor.visit(case: 4)
    }
  }

  var description: String {
    let name = "producer \(producer.number)"
    return switch body {
    case .open: "InitProducerId for \(name)"
    case .join(let epoch, let partition):
      "AddPartitionsToTxn \(partition) for \(name), epoch \(epoch.number)"
    case .end(let epoch, let outcome):
      "EndTxn \(outcome.markerName) for \(name), epoch \(epoch.number)"
    case .list: "ListTransactions"
    }
  }
}

extension TransactionReply: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, producer)
    switch body {
    case .ready(let epoch): visitor.visit(case: 1, epoch)
    case .joined(let epoch, let partition): visitor.visit(case: 2, epoch, partition)
    case .busy: visitor.visit(case: 3)
    case .fenced: visitor.visit(case: 4)
    case .notCoordinator(let hint): visitor.visit(case: 5, hint)
    case .listed(let states): visitor.visit(case: 6, states)
    }
  }

  var description: String {
    switch body {
    case .ready(let epoch): "ok, next producer epoch \(epoch.number)"
    case .joined(_, let partition): "\(partition) added to the transaction"
    case .busy: "the previous transaction is still completing"
    case .fenced: "producer fenced"
    case .notCoordinator(let hint):
      hint.map { "not the coordinator, try \($0)" } ?? "not the coordinator"
    case .listed(let states): "open transactions: \(states.count)"
    }
  }
}

extension TransactionMarker: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(producer, partition, end, next)
  }

  var description: String {
    """
    \(end.outcome.markerName) marker on \(partition) for producer \(producer.number), \
    epoch \(end.epoch.number)
    """
  }
}

import Determinism
import ProtocolKit

/// The place of a record in its partition, counted from zero.
struct Offset: MemberwiseNumber {
  let number: UInt64

  /// The place of the very first record.
  static let zero = Offset(0)

  /// The offset so many records further on.
  func advanced(by count: Int) -> Offset { Offset(number + UInt64(count)) }
}

extension Offset: CustomStringConvertible {
  var description: String { "\(number)" }
}

/// The time of one leader of a partition; the controller numbers them.
struct LeaderEpoch: MemberwiseNumber {
  let number: UInt64

  /// Before the first leader.
  static let zero = LeaderEpoch(0)
}

extension LeaderEpoch: SentenceSubject {
  var subject: Subject { Subject("leader epoch", name: number) }
  var description: String { "\(number)" }
}

/// One life of a broker, as the controller has registered it (KIP-903).
struct BrokerEpoch: MemberwiseNumber {
  let number: UInt64
}

/// Identifies a producer to the partitions that it writes to (KIP-98).
struct ProducerID: MemberwiseNumber {
  let number: UInt64
}

extension ProducerID: SentenceSubject {
  var subject: Subject { Subject("producer", name: description) }
  /// The name that it shares with its other lives, if it writes in transactions.
  var description: String {
    let name = TransactionalID(number & 0xFFFF_FFFF)
    return name.producer == self ? "producer \(name.number)" : "idempotent producer \(number)"
  }
}

/// Tells the lives of one producer apart: what an earlier one still has under way is refused.
struct ProducerEpoch: MemberwiseNumber {
  let number: UInt64

  static let zero = ProducerEpoch(0)
}

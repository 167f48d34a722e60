import Determinism
import ProtocolKit
import Workloads

/// A place in the order of all transactions, as the oracle gives it out; later ones are higher.
///
/// A transaction is known by the one at which it starts: it sees what was committed up to there.
struct Timestamp: MemberwiseNumber {
  let number: UInt64
}

extension Timestamp: SentenceSubject {
  var description: String { "@\(number)" }

  var subject: Subject { Subject("timestamp", name: self) }
}

/// What a shard keeps versions of: an account, counter or register, or the receipt of a user.
struct Key: MemberwiseNumber {
  let number: UInt64

  private static var receipts: UInt64 { 1 << 32 }

  /// Where it is written what became of the last change of a user.
  static func receipt(of user: UserID) -> Key { Key(receipts + user.number) }

  /// Whose receipt it keeps, if it does.
  var user: UserID? { number < Self.receipts ? nil : UserID(number - Self.receipts) }
}

extension Key: SentenceSubject {
  var description: String { user.map { "user \($0.number)'s idempotency key" } ?? "k\(number)" }

  /// The key as histories print it.
  var subject: Subject { Subject("key", name: number) }
}

/// What became of the last change of a user.
///
/// The transaction that makes the change writes it too, under a key of the user. So of all attempts at an
/// operation, by whatever coordinators, one is committed: the others see its receipt, or conflict with it.
struct Receipt: Hashable, Sendable {
  /// Which of the user's operations it was.
  let sequence: UInt64
  /// Whether it was done; if not, it never will be.
  let isDone: Bool

  init(sequence: UInt64, isDone: Bool) {
    self.sequence = sequence
    self.isDone = isDone
  }

  /// Reads a receipt from the value under its key.
  init(value: Int64) { self.init(sequence: UInt64(value >> 1), isDone: value & 1 == 1) }

  var value: Int64 { Int64(sequence) << 1 | (isDone ? 1 : 0) }
}

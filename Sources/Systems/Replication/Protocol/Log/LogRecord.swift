import Determinism
import ProtocolKit
import Workloads

/// One record of the log by which a database is replicated.
struct LogRecord: Hashable, Sendable {
  /// What a user had done.
  struct Deed: Hashable, Sendable {
    /// What travels to the followers.
    enum Content: Hashable, Sendable {
      /// What the leader made of the statement: the same for everybody.
      case effect(Effect)
      /// The statement, for everybody to carry out anew.
      case statement(Statement)
    }

    let user: UserID
    /// Which of the user's operations it was.
    let sequence: UInt64
    /// What the user had seen of other shards: a reader that sees the effect must find its causes there.
    let seen: ReplicationToken
    let content: Content
  }

  /// The epoch of the leader that wrote it.
  let epoch: Epoch
  /// What that leader's wall clock showed.
  let written: LocalTime
  /// What it changes; the first record of an epoch changes nothing.
  let deed: Deed?
}

extension LogRecord: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, written.nanoseconds, deed)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      epoch: try Epoch(from: &reader),
      written: LocalTime(nanoseconds: try reader.readSigned()),
      deed: try reader.readOptional(Deed.self))
  }
}

extension LogRecord.Deed: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(user, sequence, seen)
    switch content {
    case .effect(let effect): visitor.visit(case: 1, effect)
    case .statement(let statement): visitor.visit(case: 2, statement)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    user = try UserID(from: &reader)
    sequence = try reader.readNumber()
    seen = try ReplicationToken(from: &reader)
    switch try reader.readByte() {
    case 1: content = .effect(try Effect(from: &reader))
    case 2: content = .statement(try Statement(from: &reader))
    default: throw reader.failure("what a record changes")
    }
  }
}

import Determinism
import ProtocolKit
import Workloads

/// What the nodes of the database send each other.
enum PercolatorMessage: Sendable {
  /// A user asks for something.
  case request(DatabaseRequest<NoToken>)
  /// A coordinator answers a user.
  case reply(DatabaseReply<NoToken>)
  /// A coordinator asks for a timestamp.
  case question(RequestID)
  /// The oracle answers.
  case time(RequestID, Timestamp)
  /// The oracle wants to forget what no transaction needs that begins at a time or later: end older transactions.
  case close(Timestamp)
  /// A shard has no lock of an older transaction left, and grants them none.
  case closed(Timestamp)
  /// No shard has: forget it.
  case collect(Timestamp)
  /// Something about a transaction at a key.
  case transaction(Timestamp, Key, Word)

  /// What coordinators and shards tell each other about a transaction at a key.
  enum Word: Hashable, Sendable {
    /// What did the key hold when the transaction started?
    case read
    /// That; nothing if it was never written.
    case found(Version?)
    /// Lock the key, if no other transaction has changed or locked it since the start.
    case prewrite(Lock)
    /// It is locked, and that is on the disk; not to be committed before that time, if one is given.
    case locked(Timestamp?)
    /// Is it locked for the transaction? If not, it never will be.
    case check
    /// The transaction ended so: do it here.
    case end(Fate)
    /// It ended so here, for good.
    case ended(Fate)
    /// The transaction is so old that the shard no longer remembers how it ended, if it did.
    case tooOld
    /// What does the primary say? Asked for another key that is locked.
    case inquiry(Inquiry)
  }
}

/// A shard asks what became of the transaction that has locked one of its keys.
struct Inquiry: Hashable, Sendable {
  /// The key that is locked.
  let key: Key
  /// Whether nothing was heard of the transaction there for longer than its lock lives.
  let isAbandoned: Bool
}

extension PercolatorMessage: DatabaseMessage {
  typealias Observation = PercolatorObservation

  var asReply: DatabaseReply<NoToken>? {
    if case .reply(let reply) = self { reply } else { nil }
  }
}

extension PercolatorMessage: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let request): visitor.visit(case: 1, request)
    case .reply(let reply): visitor.visit(case: 2, reply)
    case .question(let question): visitor.visit(case: 3, question)
    case .time(let question, let time): visitor.visit(case: 4, question, time)
    case .close(let time): visitor.visit(case: 6, time)
    case .closed(let time): visitor.visit(case: 7, time)
    case .collect(let time): visitor.visit(case: 8, time)
    case .transaction(let start, let key, let word): visitor.visit(case: 5, start, key, word)
    }
  }

  var description: String {
    switch self {
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    case .question(let question): "timestamp request \(question.number)"
    case .time(let question, let time): "timestamp \(time) for request \(question.number)"
    case .close(let time): "resolve locks below safe point \(time)"
    case .closed(let time): "no locks below safe point \(time)"
    case .collect(let time): "garbage-collect below safe point \(time)"
    case .transaction(let start, let key, let word): "\(start), \(key): \(word)"
    }
  }
}

extension PercolatorMessage.Word: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .read: visitor.visit(case: 1)
    case .found(let version): visitor.visit(case: 2, version)
    case .prewrite(let lock): visitor.visit(case: 3, lock)
    case .locked(let earliest): visitor.visit(case: 4, earliest)
    case .check: visitor.visit(case: 9)
    case .end(let fate): visitor.visit(case: 5, fate)
    case .ended(let fate): visitor.visit(case: 6, fate)
    case .inquiry(let inquiry): visitor.visit(case: 7, inquiry.key, inquiry.isAbandoned)
    case .tooOld: visitor.visit(case: 8)
    }
  }

  var description: String {
    switch self {
    case .read: "read"
    case .found(let version):
      version.map { "\($0.value.text), committed at \($0.time)" } ?? "no version"
    case .prewrite(let lock): "prewrite \(lock.value.text)"
    case .locked: "locked"
    case .check: "check the secondary lock"
    case .end(.committed(let time)): "commit at \(time)"
    case .end(.rolledBack): "roll back"
    case .ended(let fate): "\(fate)"
    case .tooOld: "below the GC safe point"
    case .inquiry(let inquiry): "check the status for the lock on \(inquiry.key)"
    }
  }
}

extension Int64? {
  /// The value in words.
  var text: String { map(\.description) ?? "nothing" }
}

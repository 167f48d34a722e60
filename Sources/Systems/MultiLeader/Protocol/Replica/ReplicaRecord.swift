import Determinism
import ProtocolKit

/// What a replica writes to its journal.
///
/// Release 1 writes a record for each change that it hears of. Release 2 writes those of one message
/// together; it reads the journals of both, and release 1 refuses to start from one of release 2.
enum ReplicaRecord: Sendable {
  /// Everything, in the place of all earlier records.
  case snapshot(ReplicaSnapshot)
  /// What this replica answered to a request that is no read, and the change that it made of it.
  case served(SessionID, Served, Change?)
  /// A change that it heard of.
  case received(Change)
  /// A delta that it merged.
  case merged(Delta)
  /// Changes that it heard of together, causes first.
  case receivedTogether([Change])

  /// The first release that writes and reads changes together.
  static let releaseOfTogether = 2

  /// What a release writes about changes that were heard of together.
  static func records(of changes: [Change], in release: Int) -> [ReplicaRecord] {
    guard release >= releaseOfTogether else { return changes.map { .received($0) } }
    return changes.isEmpty ? [] : [.receivedTogether(changes)]
  }
}

/// The last request of a session that is no read, and what became of it.
struct Served: Hashable, Sendable {
  let sequence: UInt64
  /// Whether a change was made, or the request refused.
  let isDone: Bool
}

/// Everything that a replica must know after a restart.
struct ReplicaSnapshot: Sendable {
  /// The name under which it makes changes.
  let actor: ActorID
  /// What it did last for each session.
  let served: SortedMap<SessionID, Served>
  /// All that it holds.
  let state: Delta
}

extension ReplicaRecord: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .snapshot(try ReplicaSnapshot(from: &reader))
    case 2:
      self = .served(
        try SessionID(from: &reader), try Served(from: &reader),
        try reader.readOptional(Change.self))
    case 3: self = .received(try Change(from: &reader))
    case 4: self = .merged(try Delta(from: &reader))
    case 5: self = .receivedTogether(try reader.readList())
    default: throw reader.failure("a record of a replica")
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .snapshot(let snapshot): visitor.visit(case: 1, snapshot)
    case .served(let session, let served, let change):
      visitor.visit(case: 2, session, served)
      visitor.visit(change)
    case .received(let change): visitor.visit(case: 3, change)
    case .merged(let delta): visitor.visit(case: 4, delta)
    case .receivedTogether(let changes): visitor.visit(case: 5, changes)
    }
  }
}

extension Served: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    sequence = try reader.readNumber()
    isDone = try reader.readFlag()
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(sequence, isDone)
  }
}

extension ReplicaSnapshot: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    actor = try ActorID(from: &reader)
    var served = SortedMap<SessionID, Served>()
    for _ in 0..<(try reader.readNumber()) {
      served[try SessionID(from: &reader)] = try Served(from: &reader)
    }
    self.served = served
    state = try Delta(from: &reader)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(actor, served.count)
    for (session, last) in served {
      visitor.visit(session, last)
    }
    visitor.visit(state)
  }
}

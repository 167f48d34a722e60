public import Determinism
public import ProtocolKit

/// What a server writes to its journal.
public enum RaftRecord<Application: ReplicatedApplication>: BinaryCodable, Visitable {
  /// The current term, and the candidate voted for in it.
  case hardState(RaftTerm, vote: NodeID?)
  /// An entry at an index; it replaces whatever was written at this index or behind it.
  case entry(LogIndex, RaftEntry<Application>)
  /// What replaces all entries up to one, and those behind it: one record, as a loss of power may spare the first
  /// of several.
  case snapshot(LogSnapshot<Application>, rest: [RaftEntry<Application>])

  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .hardState(let term, let vote): visitor.visit(case: 1, term, vote)
    case .entry(let index, let entry): visitor.visit(case: 2, index, entry)
    case .snapshot(let snapshot, let rest): visitor.visit(case: 3, snapshot, rest)
    }
  }

  /// Reads a record.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1:
      self = .hardState(
        try RaftTerm(from: &reader), vote: try reader.readOptional(NodeID.self))
    case 2:
      self = .entry(try LogIndex(from: &reader), try RaftEntry(from: &reader))
    case 3:
      self = .snapshot(try LogSnapshot(from: &reader), rest: try reader.readList())
    default:
      throw reader.failure("a Raft journal record")
    }
  }
}

extension LogIndex: BinaryCodable {
  /// Reads an index.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    guard let number = Int(exactly: try reader.readNumber()) else {
      throw reader.failure("a log index")
    }
    self.init(number)
  }
}

extension RaftEntry: BinaryCodable {
  /// Reads an entry.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    term = try RaftTerm(from: &reader)
    switch try reader.readByte() {
    case 1: payload = .noop
    case 2: payload = .openSession
    case 3:
      payload = .command(
        try SessionID(from: &reader), sequence: try reader.readNumber(),
        try Application.Command(from: &reader))
    case 4: payload = .configuration(try Seats(from: &reader))
    default: throw reader.failure("the payload of a log entry")
    }
  }
}

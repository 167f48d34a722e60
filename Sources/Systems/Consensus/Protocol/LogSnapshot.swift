public import Determinism
public import ProtocolKit

/// What all entries up to one add up to, so that they can be forgotten.
public struct LogSnapshot<Application: ReplicatedApplication>: Sendable {
  /// The last entry that it stands for.
  public let index: LogIndex
  /// The term of that entry.
  public let term: RaftTerm
  /// Commands that make the same state as all entries up to there.
  public let summary: [Application.Command]
  /// The client sessions that were open there.
  var sessions: [SavedSession<Application>] = []
  /// The configuration in force there, or none where membership is fixed; a list keeps messages small.
  var configurations: [Roster.Version] = []
}

/// A client session in a snapshot: without it a retried command would be applied again (section 6.3).
struct SavedSession<Application: ReplicatedApplication>: Sendable {
  let id: SessionID
  let sequence: UInt64
  let response: Application.Response?
  let lastUse: LogIndex
}

/// A leader's snapshot for one follower (InstallSnapshot in the paper), or a chunk of it.
public struct InstallSnapshot<Application: ReplicatedApplication>: Sendable {
  /// The leader's term.
  public let term: RaftTerm
  /// What the follower lacks.
  public let snapshot: LogSnapshot<Application>
  /// The leader's latest round of asking whether it still leads.
  public let round: UInt64
  /// `chunk` in four bytes: messages of more than 64 are copied where others are borrowed.
  var packedChunk: UInt32 = 0
  /// The generation of the recipient in the leader's configuration.
  var addressee: UInt16 = 0

  /// Which part `snapshot` is; nil for the whole.
  var chunk: (number: UInt32, isLast: Bool)? {
    get { packedChunk == 0 ? nil : (packedChunk / 2 - 1, packedChunk & 1 == 1) }
    set { packedChunk = newValue.map { ($0.number + 1) * 2 + ($0.isLast ? 1 : 0) } ?? 0 }
  }
}

extension LogSnapshot: BinaryCodable, Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(index, term, summary)
    visitor.visit(sessions, configurations)
  }

  /// Reads a snapshot.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    index = try LogIndex(from: &reader)
    term = try RaftTerm(from: &reader)
    summary = try reader.readList()
    sessions = try reader.readList()
    configurations = try reader.readList()
  }
}

extension SavedSession: BinaryCodable, Visitable {
  /// How responses are read back; nil if they cannot be, and then sessions cannot be saved.
  static var responseType: (any BinaryCodable.Type)? {
    Application.Response.self as? any BinaryCodable.Type
  }

  @inline(__always)
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, sequence, response)
    visitor.visit(lastUse)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    id = try SessionID(from: &reader)
    sequence = try reader.readNumber()
    guard let type = Self.responseType else { throw reader.failure("a snapshot without sessions") }
    response = try reader.readFlag() ? try type.init(from: &reader) as? Application.Response : nil
    lastUse = try LogIndex(from: &reader)
  }
}

extension InstallSnapshot: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term, snapshot, round)
    visitor.visit(UInt64(addressee), UInt64(packedChunk))
  }
}

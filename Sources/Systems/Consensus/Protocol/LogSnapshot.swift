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
}

/// A leader's snapshot for one follower (InstallSnapshot in the paper), whole in one message.
public struct InstallSnapshot<Application: ReplicatedApplication>: Sendable {
  /// The leader's term.
  public let term: RaftTerm
  /// What the follower lacks.
  public let snapshot: LogSnapshot<Application>
  /// The leader's latest round of asking whether it still leads.
  public let round: UInt64
}

extension LogSnapshot: BinaryCodable, Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(index)
    visitor.visit(term)
    visitor.visit(summary)
  }

  /// Reads a snapshot.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    index = try LogIndex(from: &reader)
    term = try RaftTerm(from: &reader)
    summary = try reader.readList()
  }
}

extension InstallSnapshot: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term)
    visitor.visit(snapshot)
    visitor.visit(round)
  }
}

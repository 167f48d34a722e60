import Consensus
import Determinism

/// What a server appends to its write-ahead log.
enum PaxosRecord: BinaryCodable, Visitable {
  case promise(Ballot)
  case vote(PaxosVote)
  /// The chosen proposal of the next slot; it needs no sync, because a quorum of votes implies it.
  case decision(Proposal, slot: Int)
  /// Replaces all earlier records; it is one record, so that a loss of power takes all or nothing.
  case checkpoint(ReplicatedStore.Snapshot, promised: Ballot, votes: [PaxosVote])

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .promise(let ballot): visitor.visit(case: 1, ballot)
    case .vote(let vote): visitor.visit(case: 2, vote)
    case .decision(let proposal, let slot): visitor.visit(case: 3, proposal, slot)
    case .checkpoint(let snapshot, let promised, let votes):
      visitor.visit(case: 4, snapshot, promised)
      visitor.visit(votes)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .promise(try Ballot(from: &reader))
    case 2: self = .vote(try PaxosVote(from: &reader))
    case 3: self = .decision(try Proposal(from: &reader), slot: try reader.readSlot())
    case 4:
      self = .checkpoint(
        try ReplicatedStore.Snapshot(from: &reader), promised: try Ballot(from: &reader),
        votes: try reader.readList())
    default: throw reader.failure("a Multi-Paxos record")
    }
  }
}

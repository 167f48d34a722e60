import Consensus
import Determinism
import ProtocolKit

/// A proposal number; the proposer's identity breaks ties, so no two proposers share one.
struct Ballot: Hashable, Comparable, Sendable {
  /// Lower than every ballot that a proposer uses.
  static let zero: Ballot = Ballot(round: 0, proposer: nil)

  let round: UInt64
  /// Nil in the zero ballot, and under `paxos-ballot-collision`.
  let proposer: NodeID?

  static func < (left: Ballot, right: Ballot) -> Bool {
    (left.round, left.proposer ?? NodeID(0)) < (right.round, right.proposer ?? NodeID(0))
  }
}

extension Ballot: BinaryCodable, Visitable, SentenceSubject {
  var description: String { proposer.map { "\(round).\($0)" } ?? "\(round)" }
  var subject: Subject { Subject("ballot", name: self) }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(round, proposer)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(round: try reader.readNumber(), proposer: try reader.readOptional(NodeID.self))
  }
}

/// A proposal that an acceptor has accepted: a pvalue in Paxos Made Moderately Complex.
struct PaxosVote: Hashable, Sendable {
  let slot: Int
  let ballot: Ballot
  let proposal: Proposal
}

extension PaxosVote: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(slot)
    visitor.visit(ballot, proposal)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      slot: try reader.readSlot(), ballot: try Ballot(from: &reader),
      proposal: try Proposal(from: &reader))
  }
}

extension ByteReader {
  mutating func readSlot() throws(DecodingFailure) -> Int {
    guard let slot = Int(exactly: try readNumber()), slot > 0 else { throw failure("a slot") }
    return slot
  }
}

extension Subject {
  /// A slot is a position of the total order, so stories connect the two.
  static func slot(_ number: Int) -> Subject { Subject("position", name: number) }
}

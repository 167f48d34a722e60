import Determinism
import ProtocolKit

/// What a replica has promised about a key, and what it has accepted there.
///
/// It must never be forgotten: a replica without it would accept what others have long passed over.
struct Acceptor: Equatable, Sendable {
  /// The ballot before which it takes part in none; nil if it never took part in any.
  var promised: HybridTime?
  /// What it accepted in the latest ballot.
  var accepted: Proposal?
}

/// What a key should hold after a ballot.
struct Proposal: Equatable, Sendable {
  /// The ballot in which it was proposed.
  let ballot: HybridTime
  /// What the key holds then; the cell knows of all versions that were agreed on before.
  let cell: Cell
}

/// What a proposer wants of an acceptor.
struct BallotQuestion: Sendable {
  /// The request for which the ballot was opened.
  let request: RequestID
  /// The ballot: later than all that the proposer had heard of.
  let ballot: HybridTime
  /// The key that it is about.
  let key: UInt64
  /// What to accept; nil if the ballot only begins, and the acceptor is to promise it.
  var proposal: Proposal?
}

/// What an acceptor answers.
struct BallotAnswer: Sendable {
  /// The kinds of answer.
  enum Body: Sendable {
    /// It takes part in no earlier ballot from now on; this is what it had accepted, and what it holds.
    case promised(accepted: Proposal?, Cell)
    /// It accepts what was proposed.
    case accepted
    /// It has promised to take part in no ballot before this one.
    case refused(for: HybridTime)
  }

  /// The request for which the ballot was opened.
  let request: RequestID
  /// The ballot.
  let ballot: HybridTime
  /// The answer.
  let body: Body
}

extension Acceptor: BinaryCodable, Visitable {
  /// Shows both fields.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(promised, accepted)
  }

  /// Reads an acceptor.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    promised = try reader.readOptional(HybridTime.self)
    accepted = try reader.readOptional(Proposal.self)
  }
}

extension Proposal: BinaryCodable, Visitable {
  /// Shows both fields.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(ballot, cell)
  }

  /// Reads a proposal.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    ballot = try HybridTime(from: &reader)
    cell = try Cell(from: &reader)
  }
}

extension BallotQuestion: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(request, ballot, key)
    visitor.visit(proposal)
  }

  /// The question in words; ballots go by their time.
  var description: String {
    guard let proposal else { return "prepare k\(key), ballot \(ballot.inWords)" }
    return "propose k\(key) = \(proposal.cell), ballot \(ballot.inWords)"
  }
}

extension BallotAnswer: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(request, ballot)
    switch body {
    case .promised(let accepted, let cell):
      visitor.visit(case: 1, accepted)
      visitor.visit(cell)
    case .accepted: visitor.visit(case: 2)
    case .refused(let later): visitor.visit(case: 3, later)
    }
  }

  /// The answer in words.
  var description: String {
    switch body {
    case .promised(let accepted, let cell):
      "promise: accepted \(accepted?.cell ?? Cell()), committed \(cell)"
    case .accepted: "accepted ballot \(ballot.inWords)"
    case .refused(let later): "rejected: promised ballot \(later.inWords)"
    }
  }
}

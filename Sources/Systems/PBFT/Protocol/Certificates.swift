import Consensus
import Determinism
import ProtocolKit

/// The requests that share a sequence number; the empty batch is the paper's null request.
struct RequestBatch: BinaryCodable, Visitable {
  static let null: RequestBatch = RequestBatch([])

  let proposals: [Proposal]
  let digest: UInt64

  init(_ proposals: [Proposal]) {
    var digest = Digest()
    digest.visit(proposals)
    (self.proposals, self.digest) = (proposals, digest.value)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try reader.readList())
    guard try reader.readNumber() == digest else { throw reader.failure("the batch's digest") }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(proposals)
    visitor.visit(digest)
  }

  var words: Sentence {
    guard let first = proposals.first else { return "the null request" }
    return proposals.count == 1 ? first.words : "\(first.words) and \(proposals.count - 1) more"
  }
}

/// A PREPARE, COMMIT or CHECKPOINT statement.
struct Vote: Equatable, BinaryCodable, Visitable {
  enum Phase: UInt8, Sendable {
    case prepare = 1
    case commit, checkpoint
  }

  var phase: Phase
  /// Zero for a checkpoint, which belongs to no view.
  var view: Int
  var sequence: Int
  var digest: UInt64

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(case: phase.rawValue, view)
    visitor.visit(sequence)
    visitor.visit(digest)
  }

  /// The same statement in the commit phase.
  var asCommit: Vote { Vote(phase: .commit, view: view, sequence: sequence, digest: digest) }

  /// The sequence number, by which stories find the notes on it.
  var subject: Subject { Subject("sequence", name: sequence) }

  /// Whether enough different replicas have signed exactly this statement.
  func isProven(by signatures: [Signed<Vote>], quorum: Int) -> Bool {
    var signers = NodeSet()
    for signature in signatures where signature.content == self { signers.insert(signature.signer) }
    return signers.count >= quorum
  }
}

extension Vote {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    guard let phase = Phase(rawValue: try reader.readByte()) else {
      throw reader.failure("a phase")
    }
    self.init(
      phase: phase, view: try reader.readOrdinal(), sequence: try reader.readOrdinal(),
      digest: try reader.readNumber())
  }
}

/// A batch with signed votes for it: the primary's alone is a pre-prepare, a quorum's a certificate.
struct Certificate: BinaryCodable, Visitable {
  let vote: Vote
  let batch: RequestBatch
  let signatures: [Signed<Vote>]

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(vote, batch, signatures)
  }

  func proves(_ phase: Vote.Phase, quorum: Int) -> Bool {
    vote.phase == phase && vote.digest == batch.digest
      && vote.isProven(by: signatures, quorum: quorum)
  }

  /// Whether it is a pre-prepare that a primary has signed for its view.
  func isPrePrepare(of primary: NodeID, in view: Int) -> Bool {
    vote.view == view && signatures.count == 1 && signatures[0].signer == primary
      && proves(.prepare, quorum: 1)
  }
}

extension Certificate {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      vote: try Vote(from: &reader), batch: try RequestBatch(from: &reader),
      signatures: try reader.readList())
  }
}

extension SigningKey {
  /// A pre-prepare, which also counts as the primary's prepare.
  func prePrepare(_ batch: RequestBatch, at sequence: Int, in view: Int) -> Certificate {
    let vote = Vote(phase: .prepare, view: view, sequence: sequence, digest: batch.digest)
    return Certificate(vote: vote, batch: batch, signatures: [sign(vote)])
  }
}

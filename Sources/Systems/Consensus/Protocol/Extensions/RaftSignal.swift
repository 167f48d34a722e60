import Determinism
import ProtocolKit

/// The kinds of the extensions' messages.
///
/// `RaftMessage` is released and gets no cases, so each travels in a `RequestVote` and borrows its term and index.
/// The accessors below give them back under their own names.
enum RaftSignal: Hashable, Sendable {
  case preVote
  case preVoteReply(isGranted: Bool)
  case timeoutNow
  case readIndex(read: UInt64)
  case readIndexReply(read: UInt64)
  case chunkWanted(Int)
  case wiped(generation: UInt16)
  case change(ChangeRequest)

  func visitFields(_ visitor: inout some FieldVisitor) {
    let (kind, number): (UInt8, UInt64) =
      switch self {
      case .preVote: (1, 0)
      case .preVoteReply(let isGranted): (2, isGranted ? 1 : 0)
      case .timeoutNow: (3, 0)
      case .readIndex(let read): (4, read)
      case .readIndexReply(let read): (5, read)
      case .chunkWanted(let chunk): (6, UInt64(chunk))
      case .wiped(let generation): (7, UInt64(generation))
      case .change(let request): (8, UInt64(request.add.bits))
      }
    visitor.visit(case: kind, number)
    guard case .change(let request) = self else { return }
    for set in [request.promote, request.remove, request.transfer] {
      visitor.visit(UInt64(set.bits))
    }
  }

  func words(in envelope: RequestVote) -> String {
    let (term, index) = (envelope.term, envelope.lastIndex)
    return switch self {
    case .preVote: "PreVote term \(term), last entry \(index) of term \(envelope.lastTerm)"
    case .preVoteReply(let isGranted): "pre-vote \(isGranted ? "granted" : "refused"), term \(term)"
    case .timeoutNow: "TimeoutNow term \(term)"
    case .readIndex(let read): "ReadIndex for read \(read)"
    case .readIndexReply(let read): "read index \(index) for read \(read)"
    case .chunkWanted(let chunk): "send chunk \(chunk + 1) of the snapshot up to \(index)"
    case .wiped(let generation): "wiped, now generation \(generation)"
    case .change(let request):
      [
        ("add", request.add), ("promote", request.promote), ("remove", request.remove),
        ("transfer leadership to", request.transfer),
      ].filter { !$1.isEmpty }.map { "\($0) \($1.inWords)" }.joined(separator: "; ")
    }
  }
}

extension RequestVote {
  /// Whether this is the envelope of a signal, and asks for no vote.
  var isSignal: Bool { if case .some = signal { true } else { false } }

  /// The request that the sender would make if it started an election.
  var asPreVote: RequestVote? { if case .preVote = signal { self } else { nil } }

  /// A grant has the term that was asked about, a refusal the voter's own.
  var asPreVoteReply: (term: RaftTerm, isGranted: Bool)? {
    if case .preVoteReply(let isGranted) = signal { (term, isGranted) } else { nil }
  }

  /// The leader of a term tells its successor to start an election.
  var asTimeoutNow: (term: RaftTerm, addressee: UInt16)? {
    if case .timeoutNow = signal { (term, addressee) } else { nil }
  }

  /// The number of a follower's read that needs a read index.
  var asReadIndex: UInt64? { if case .readIndex(let read) = signal { read } else { nil } }

  /// The index that the leader has confirmed for such a read.
  var asReadIndexReply: (read: UInt64, index: LogIndex)? {
    if case .readIndexReply(let read) = signal { (read, lastIndex) } else { nil }
  }

  /// The chunk that a follower needs next, of the snapshot up to an index.
  var asChunkWanted: (term: RaftTerm, chunk: Int, snapshot: LogIndex)? {
    if case .chunkWanted(let chunk) = signal { (term, chunk, lastIndex) } else { nil }
  }

  /// The generation of the sender's disk, which is not the one that the leader has addressed.
  var asWiped: UInt16? { if case .wiped(let generation) = signal { generation } else { nil } }

  /// An operator's request.
  var asChange: ChangeRequest? { if case .change(let request) = signal { request } else { nil } }
}

extension Raft {
  /// Sends a signal; none promises anything about the disk.
  func send(
    _ signal: RaftSignal, about index: LogIndex = .zero, in term: RaftTerm? = nil, to node: NodeID,
    _ effects: inout Effects<Message>
  ) {
    var envelope = RequestVote(term: term ?? self.term, lastIndex: index, lastTerm: log.lastTerm)
    (envelope.signal, envelope.addressee) = (signal, generation(of: node))
    effects.send(.requestVote(envelope), to: node)
  }
}

public import Determinism
public import ProtocolKit

/// What servers and clients of a Raft cluster send each other.
public enum RaftMessage<Application: ReplicatedApplication>: Sendable {
  /// A candidate asks for a vote.
  case requestVote(RequestVote)
  /// A server grants or refuses its vote.
  case voteReply(term: RaftTerm, isGranted: Bool)
  /// A leader replicates entries, and tells that it leads.
  case append(AppendEntries<Application>)
  /// A follower accepts or refuses entries.
  case appendReply(AppendReply)
  /// A leader sends what the entries add up to that a follower lacks and that are gone.
  case snapshot(InstallSnapshot<Application>)
  /// A client asks for something.
  case request(ServiceRequest<Application>)
  /// A server answers a client.
  case reply(ServiceReply<Application>)
  /// A server asks whether it would get a vote, with the request that it would make in an election.
  case preVote(RequestVote)
  /// A server answers that: a grant has the term that was asked about, a refusal the voter's own.
  case preVoteReply(term: RaftTerm, isGranted: Bool)
  /// The leader of a term tells its successor, whose disk has the generation `addressee`, to start an election.
  case timeoutNow(term: RaftTerm, addressee: UInt16)
  /// A follower asks the leader for the index of one of its reads.
  case readIndex(read: UInt64)
  /// The leader tells the index that it has confirmed for such a read.
  case readIndexReply(read: UInt64, index: LogIndex)
  /// A follower asks for the next chunk of the snapshot up to an index.
  case chunkWanted(term: RaftTerm, chunk: Int, snapshot: LogIndex)
  /// A server tells the generation of its disk, which is not the one that the leader has addressed.
  case wiped(generation: UInt16)
  /// An operator asks for another configuration or another leader.
  case change(ChangeRequest)
}

/// A candidate's request for a vote (RequestVote in the paper).
public struct RequestVote: Hashable, Sendable {
  /// The candidate's term.
  public let term: RaftTerm
  /// The index of the candidate's last entry.
  public let lastIndex: LogIndex
  /// The term of the candidate's last entry.
  public let lastTerm: RaftTerm
  /// Whether the leader has asked for this election, so that voters need not be loyal to it.
  var isTransfer: Bool = false
  /// The generation of the recipient in the sender's configuration.
  var addressee: UInt16 = 0
}

/// A leader's entries for one follower (AppendEntries in the paper); a heartbeat has none.
public struct AppendEntries<Application: ReplicatedApplication>: Sendable {
  /// The leader's term.
  public let term: RaftTerm
  /// The index before the first entry.
  public let previousIndex: LogIndex
  /// The term of the entry there.
  public let previousTerm: RaftTerm
  /// The entries, in order.
  public let entries: [RaftEntry<Application>]
  /// The leader's commit index.
  public let commitIndex: LogIndex
  /// The leader's latest round of asking whether it still leads.
  public let round: UInt64
  /// The generation of the recipient in the leader's configuration.
  var addressee: UInt16 = 0
}

/// A follower's answer to entries.
public struct AppendReply: Hashable, Sendable {
  /// What became of the entries.
  public enum Outcome: Hashable, Sendable {
    /// The follower's log equals the leader's up to this index, durably.
    case matched(LogIndex)
    /// The logs differ at the index before the entries, or the follower's ends before it.
    ///
    /// `term` is the follower's term there, `first` the first index at which it has that term, or
    /// the end of its log.
    case conflict(at: LogIndex, term: RaftTerm?, first: LogIndex)
  }

  /// The follower's term.
  public let term: RaftTerm
  /// The round that the leader gave, if it leads the follower's term, and otherwise zero.
  public let round: UInt64
  /// What became of the entries.
  public let outcome: Outcome
  /// How far the follower has committed, told from release 2 on when the logs differ.
  public var committed: LogIndex?
  /// The generation of the follower's disk.
  var generation: UInt16 = 0
}

extension RaftMessage: ServiceMessage {
  /// The reply in this message, if it is one.
  public var asReply: ServiceReply<Application>? {
    if case .reply(let reply) = self { reply } else { nil }
  }

  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .requestVote(let request): visitor.visit(case: 1, request)
    case .voteReply:
      // Binding a tuple in the switch itself would make every case copy the message.
      guard case .voteReply(let term, let isGranted) = self else { return }
      visitor.visit(case: 2, term, isGranted)
    case .append(let append): visitor.visit(case: 3, append)
    case .appendReply(let reply): visitor.visit(case: 4, reply)
    case .request(let request): visitor.visit(case: 5, request)
    case .reply(let reply): visitor.visit(case: 6, reply)
    case .snapshot(let message): visitor.visit(case: 7, message)
    case .preVote, .preVoteReply, .timeoutNow, .readIndex, .readIndexReply, .chunkWanted, .wiped,
      .change:
      visitFieldsOfExtension(&visitor)
    }
  }

  /// Kept out of `visitFields`, where binding these tuples would make every case copy the message.
  @inline(never)
  private func visitFieldsOfExtension(_ visitor: inout some FieldVisitor) {
    switch self {
    case .preVote(let request): visitor.visit(case: 8, request)
    case .preVoteReply(let term, let isGranted): visitor.visit(case: 9, term, isGranted)
    case .timeoutNow(let term, let addressee): visitor.visit(case: 10, term, UInt64(addressee))
    case .readIndex(let read): visitor.visit(case: 11, read)
    case .readIndexReply(let read, let index): visitor.visit(case: 12, read, index)
    case .chunkWanted(let term, let chunk, let snapshot):
      visitor.visit(case: 13, term, UInt64(chunk), snapshot)
    case .wiped(let generation): visitor.visit(case: 14, UInt64(generation))
    case .change(let request): visitor.visit(case: 15, request)
    case .requestVote, .voteReply, .append, .appendReply, .snapshot, .request, .reply:
      preconditionFailure("this message belongs to no extension")
    }
  }

  /// The message in words.
  public var description: String {
    switch self {
    case .requestVote(let request): "RequestVote \(request.claim)"
    case .voteReply(let term, let isGranted):
      "vote \(isGranted ? "granted" : "refused") in term \(term)"
    case .append(let append): append.description
    case .appendReply(let reply): reply.description
    case .snapshot(let message):
      "Snapshot term \(message.term), entries up to \(message.snapshot.index)"
        + (message.chunk.map { ", chunk \($0.number + 1)" } ?? "")
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    case .preVote(let request): "PreVote \(request.claim)"
    case .preVoteReply(let term, let isGranted):
      "pre-vote \(isGranted ? "granted" : "refused"), term \(term)"
    case .timeoutNow(let term, _): "TimeoutNow term \(term)"
    case .readIndex(let read): "ReadIndex for read \(read)"
    case .readIndexReply(let read, let index): "read index \(index) for read \(read)"
    case .chunkWanted(_, let chunk, let snapshot):
      "send chunk \(chunk + 1) of the snapshot up to \(snapshot)"
    case .wiped(let generation): "wiped, now generation \(generation)"
    case .change(let request): request.inWords
    }
  }
}

extension RequestVote {
  fileprivate var claim: String { "term \(term), last entry \(lastIndex) of term \(lastTerm)" }
}

extension AppendEntries: CustomStringConvertible {
  /// The message in words.
  public var description: String {
    let content =
      entries.isEmpty
      ? "heartbeat"
      : "entries \(previousIndex.next)...\(previousIndex.advanced(by: entries.count))"
    return
      "Append term \(term), \(content), after \(previousIndex) of term \(previousTerm), commit \(commitIndex)"
  }
}

extension RequestVote: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term, lastIndex, lastTerm)
    visitor.visit(isTransfer)
    visitor.visit(UInt64(addressee))
  }
}

extension AppendEntries: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term, previousIndex, previousTerm)
    visitor.visit(entries)
    visitor.visit(commitIndex, round, UInt64(addressee))
  }
}

extension AppendReply: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(term, round, outcome)
    visitor.visit(committed)
    visitor.visit(UInt64(generation))
  }
}

extension AppendReply.Outcome: Visitable {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .matched(let index): visitor.visit(case: 1, index)
    case .conflict(let index, let term, let first):
      visitor.visit(case: 2, index, term)
      visitor.visit(first)
    }
  }
}

extension AppendReply: CustomStringConvertible {
  /// The answer in words.
  public var description: String {
    switch outcome {
    case .matched(let index): "matched up to \(index) in term \(term)"
    case .conflict(let index, _, let first): "conflict at \(index), try \(first), term \(term)"
    }
  }
}

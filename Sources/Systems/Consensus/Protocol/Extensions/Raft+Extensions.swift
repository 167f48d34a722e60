import Determinism
import ProtocolKit

/// What a leader keeps in mind for the extensions; every term begins with a new one.
struct Tenure<Application: ReplicatedApplication>: Sendable {
  struct Contact: Sendable {
    var heard: LocalTime
    /// When the latest round that the follower answered was sent, and when an answer last arrived.
    var lease: (sent: LocalTime, answered: LocalTime)?
  }

  var start: LocalTime = LocalTime(nanoseconds: 0)
  var contacts: SortedMap<NodeID, Contact> = SortedMap()
  /// When the latest rounds began, oldest first.
  var rounds: [(number: UInt64, start: LocalTime)] = []
  var transfer: (target: NodeID, deadline: LocalTime, isTold: Bool)?
  /// A TimeoutNow may arrive at any later time, so it ends leases for the rest of the term.
  var hasSentTimeoutNow: Bool = false
  /// The snapshots on their way in chunks; each outlives newer ones, or its transfer might never end.
  var snapshots: SortedMap<NodeID, (snapshot: LogSnapshot<Application>, chunk: Int)> = SortedMap()
  /// A server that waits to be replaced.
  var wiped: (node: NodeID, generation: UInt16)?
}

/// Where the extensions join a step of basic Raft: at the start, for their messages, and at the end.
extension Raft {
  mutating func startExtensions(_ effects: inout Effects<Message>) {
    // We may have promised a lease just before the restart.
    if features.leaseReads { leaderContact = effects.now }
    if defects.contains(.readIndexIDReuse) { lastRead = 0 }
    guard effects.journalEnd == .start, generation > 0 else { return }
    if defects.contains(.reincarnateWipedMember) { generation = 0 }
    effects.note("\(id) starts with an empty disk, as generation \(generation) of its server")
  }

  @inline(never)
  mutating func receive(
    ofExtension message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .preVote(let request): answerPreVote(request, from: sender, &effects)
    case .preVoteReply(let term, let isGranted):
      countPreVote(term: term, isGranted: isGranted, from: sender, &effects)
    case .timeoutNow(let term, let addressee): takeOver(from: term, as: addressee, &effects)
    case .readIndex(let number): read(nil, for: sender, request: RequestID(number), &effects)
    case .readIndexReply(let number, let index): learn(readIndex: index, of: number)
    case .chunkWanted(let term, let chunk, let index):
      sendChunk(chunk, of: index, wantedBy: sender, in: term, &effects)
    case .wiped(let newest):
      if role.isLeader, newest > generation(of: sender) { tenure.wiped = (sender, newest) }
    case .change(let request): receive(request, &effects)
    case .requestVote, .voteReply, .append, .appendReply, .snapshot, .request, .reply:
      preconditionFailure("this message belongs to no extension")
    }
  }

  /// Ends a step with what the extensions have been waiting for.
  @inline(never)
  mutating func advanceExtensions(_ effects: inout Effects<Message>) {
    answerFollowerReads(&effects)
    guard role.isLeader else { return }
    advanceTransfer(&effects)
    reconfigure(&effects)
  }
}

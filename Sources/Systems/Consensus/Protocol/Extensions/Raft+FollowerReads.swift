import Determinism
import ProtocolKit

/// How a follower serves linearizable reads with the leader's read index: dissertation, section 6.4.
extension Raft {
  /// A query that waits for its read index, and then for that entry to be applied.
  struct FollowerRead: Sendable {
    let number: UInt64
    let client: NodeID
    let request: RequestID
    let query: Application.Query
    let deadline: LocalTime
    var index: LogIndex?
  }

  /// Asks the leader for a read index.
  @inline(never)
  mutating func forward(
    _ query: Application.Query, of client: NodeID, request: RequestID, to leader: NodeID,
    _ effects: inout Effects<Message>
  ) {
    lastRead += 1
    followerReads.append(
      FollowerRead(
        number: lastRead, client: client, request: request, query: query,
        deadline: effects.now + configuration.electionTimeout))
    effects.note("\(id) asks \(leader) for the index of its read \(lastRead)")
    effects.send(.readIndex(read: lastRead), to: leader)
  }

  /// Gives a follower its read index, and our commit index, for which it would otherwise wait a heartbeat interval.
  func tellReadIndex(of read: PendingRead, _ effects: inout Effects<Message>) {
    let follower: NodeID = read.client
    effects.send(.readIndexReply(read: read.request.number, index: read.readIndex), to: follower)
    guard let match = role.leadership?.followers[follower].matchIndex, match >= read.readIndex,
      log.term(at: match) != nil
    else { return }
    send([], after: match, to: follower, in: 0, &effects)
  }

  /// An index holds only for the read that asked for it: a later read may have to see later commits.
  mutating func learn(readIndex: LogIndex, of number: UInt64) {
    guard let place = followerReads.firstIndex(where: { $0.number == number }) else { return }
    followerReads[place].index = followerReads[place].index ?? readIndex
  }

  /// Answers the reads whose index is applied, and refuses those that have waited too long.
  mutating func answerFollowerReads(_ effects: inout Effects<Message>) {
    for place in followerReads.indices.reversed() {
      let read = followerReads[place]
      if let index = read.index, index <= appliedIndex {
        effects.mark("follower-read")
        answer(
          read.query, to: read.client, request: read.request,
          basis: "with read index \(index) for its read \(read.number)", &effects)
      } else if read.deadline <= effects.now {
        reply(.notLeader(hint: nil), to: read.client, request: read.request, &effects)
      } else {
        continue
      }
      followerReads.remove(at: place)
    }
  }
}

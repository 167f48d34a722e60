import Consensus
import Determinism
import ProtocolKit
import Workloads

/// What the nodes of a database with distributed transactions send each other.
enum CommitMessage: Sendable {
  /// A user asks for something.
  case request(DatabaseRequest<NoToken>)
  /// The coordinator answers a user.
  case reply(DatabaseReply<NoToken>)
  /// Something about a transaction.
  case transaction(TransactionID, CommitWord)
  /// What a consumer and the queue tell each other.
  case queue(QueueWord)
  /// Coordinators that share a journal keep it; apart, so that other messages stay small.
  indirect case decisions(RaftMessage<SharedJournal<Decisions>>)
  /// The same among the nodes of a participant.
  indirect case storage(RaftMessage<SharedJournal<Store>>)
}

/// How consumers learn of messages.
enum QueueWord: Hashable, Sendable {
  /// What is there to do?
  case poll
  /// These can be taken; they stay until a transaction has done so.
  case offer([Amount])
}

/// What coordinator and participants tell each other about a transaction.
enum CommitWord: Hashable, Sendable {
  /// Lock what it takes, and do this.
  case work(Work)
  /// It is done, and these are the balances that were to be read.
  case worked(BranchID, balances: [Int64])
  /// The branch is gone: an older transaction needed its locks.
  case wounded
  /// Is the branch still needed? Nothing was heard of it for long.
  case idle(BranchID)
  /// It is not: the participant that asked has not voted on it, and never will.
  case release(BranchID)
  /// Promise to commit the branch or abort it as you are told; the voters are all who can tell.
  case prepare(BranchID, voters: [NodeID])
  /// The answer to that.
  case vote(Vote)
  /// Commit the branch at once if you can: there is no other participant.
  case commitAlone(BranchID, Answer)
  /// Everybody voted yes: do not abort on your own, whatever becomes of the coordinator.
  case precommit
  /// That is on the disk.
  case ready
  /// What became of the transaction.
  case decision(Decision)
  /// The transaction has ended here as it was decided, and that is on the disk.
  case acknowledgement(Decision)
  /// What became of the transaction? Asked by any node that has to know.
  case inquiry
  /// The coordinator is still busy with it.
  case underWay
  /// Another participant does not know either, but tells how far it had come.
  case inDoubt(Standing)
}

/// What a participant answers when it is asked to prepare.
enum Vote: UInt8, Hashable, Sendable {
  /// It will commit or abort as it is told, whatever happens to it meanwhile.
  case yes = 1
  /// It has aborted its branch, or does not know it.
  case no
  /// It only read, and does not care how the transaction ends.
  case readOnly
}

/// How far a participant has come that is in doubt.
struct Standing: Hashable, Sendable {
  /// Whether it was told that everybody voted yes.
  let isReady: Bool
  /// Whether it was away since it voted: the others may have decided without it.
  let wasAway: Bool
}

extension CommitMessage: DatabaseMessage {
  typealias Observation = CommitObservation

  var asReply: DatabaseReply<NoToken>? {
    if case .reply(let reply) = self { reply } else { nil }
  }
}

import Consensus
import Determinism
import ProtocolKit
import Workloads

/// What servers and clients of Multi-Paxos send each other.
enum PaxosMessage: Sendable {
  /// Phase 1a, for every slot from `first` on.
  case prepare(Ballot, first: Int)
  /// Phase 1b.
  indirect case promise(Promise)
  /// Phase 2a; without proposals it is a heartbeat.
  case accept(Accept)
  /// Phase 2b.
  case accepted(Ballot, slots: Range<Int>)
  /// An acceptor rejects a ballot, because it has promised a higher one.
  case preempted(Ballot, promised: Ballot)
  /// A lagging replica asks for the decisions from a slot on.
  case fetch(first: Int)
  indirect case decisions(Decisions)
  case request(ServiceRequest<KeyValueStore>)
  case reply(ServiceReply<KeyValueStore>)

  /// What an acceptor knows of the slots that a prepare asked about.
  struct Promise: Sendable {
    let ballot: Ballot
    let decisions: Decisions
    /// Its latest vote in each slot behind the decisions.
    let votes: [PaxosVote]
  }

  /// A batch of proposals for consecutive slots.
  struct Accept: Sendable {
    let ballot: Ballot
    let first: Int
    var proposals: [Proposal]
    /// Up to this slot, whatever was proposed in this ballot is chosen.
    let chosen: Int

    var slots: Range<Int> { first..<first + proposals.count }
  }

  /// Chosen proposals of consecutive slots; a snapshot replaces those that were compacted.
  struct Decisions: Sendable {
    let snapshot: ReplicatedStore.Snapshot?
    let first: Int
    let proposals: [Proposal]

    var last: Int { first + proposals.count - 1 }
  }

  /// What a server tells the rules, because no message shows it.
  enum Observation: Sendable {
    /// It appended a promise, or with a slot a vote, to its write-ahead log.
    case wrote(Ballot, slot: Int?, at: JournalPosition)
    /// A message between its own proposer and acceptor.
    case local(PaxosMessage)
    case executed(Proposal, slot: Int)
    indirect case restored(ReplicatedStore.Snapshot)
  }
}

extension PaxosMessage: ServiceMessage {
  var asReply: ServiceReply<KeyValueStore>? {
    if case .reply(let reply) = self { reply } else { nil }
  }

  var wireSize: Int {
    switch self {
    case .promise(let promise): promise.decisions.wireSize + 40 * promise.votes.count
    case .accept(let accept): 40 + 40 * accept.proposals.count
    case .decisions(let decisions): decisions.wireSize
    case .prepare, .accepted, .preempted, .fetch, .request, .reply: 40
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .prepare(let ballot, let first): visitor.visit(case: 1, ballot, first)
    case .promise(let promise): visitor.visit(case: 2, promise)
    case .accept(let accept): visitor.visit(case: 3, accept)
    case .accepted(let ballot, let slots):
      visitor.visit(case: 4, ballot, slots.lowerBound)
      visitor.visit(slots.upperBound)
    case .preempted(let ballot, let promised): visitor.visit(case: 5, ballot, promised)
    case .fetch(let first): visitor.visit(case: 6, first)
    case .decisions(let decisions): visitor.visit(case: 7, decisions)
    case .request(let request): visitor.visit(case: 8, request)
    case .reply(let reply): visitor.visit(case: 9, reply)
    }
  }

  var description: String {
    switch self {
    case .prepare(let ballot, let first): "Prepare ballot \(ballot), from slot \(first)"
    case .promise(let promise):
      "Promise ballot \(promise.ballot), \(promise.decisions), votes: \(promise.votes.count)"
    case .accept(let accept) where accept.proposals.isEmpty:
      "heartbeat of ballot \(accept.ballot), chosen up to \(accept.chosen)"
    case .accept(let accept):
      "Accept ballot \(accept.ballot), \(accept.slots.asSlots), chosen up to \(accept.chosen)"
    case .accepted(let ballot, let slots): "Accepted ballot \(ballot), \(slots.asSlots)"
    case .preempted(let ballot, let promised): "ballot \(ballot) is preempted by \(promised)"
    case .fetch(let first): "Fetch from slot \(first)"
    case .decisions(let decisions): decisions.description
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    }
  }
}

extension PaxosMessage.Promise: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(ballot, decisions, votes)
  }
}

extension PaxosMessage.Accept: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(ballot, first)
    visitor.visit(proposals, chosen)
  }
}

extension PaxosMessage.Decisions: Visitable, CustomStringConvertible {
  var wireSize: Int { (snapshot == nil ? 40 : 400) + 40 * proposals.count }

  var description: String {
    if let snapshot { return "snapshot up to slot \(snapshot.position)" }
    return proposals.isEmpty ? "no decisions" : "decisions of \((first..<last + 1).asSlots)"
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(snapshot, first)
    visitor.visit(proposals)
  }
}

extension Range<Int> {
  fileprivate var asSlots: String {
    count == 1 ? "slot \(lowerBound)" : "slots \(lowerBound)...\(upperBound - 1)"
  }
}

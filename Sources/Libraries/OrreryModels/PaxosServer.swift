import Determinism
import ProtocolKit

/// Proposer, acceptor and learner of single-decree Paxos (Lamport 2001); it proposes only once.
///
/// A proposer takes over the latest value that any of a majority has accepted, so a chosen value stays chosen.
struct PaxosServer: RegisterServer {
  struct Proposal: Hashable, Sendable {
    let request: Int
    let client: NodeID
    let value: Int
  }

  struct Vote: Hashable, Sendable, CustomStringConvertible {
    let ballot: Stamp
    let proposal: Proposal

    var description: String { "\(proposal.value) in \(ballot)" }
  }

  enum Peer: Hashable, Sendable, CustomStringConvertible {
    case prepare(Stamp)
    case promise(Stamp, accepted: Vote?)
    case accept(Vote)
    case accepted(Stamp)
    case decided(Vote)

    var description: String {
      switch self {
      case .prepare(let ballot): "prepare \(ballot)"
      case .promise(let ballot, let vote):
        "promise \(ballot)" + (vote.map { ", accepted \($0)" } ?? "")
      case .accept(let vote): "accept \(vote)"
      case .accepted(let ballot): "accepted \(ballot)"
      case .decided(let vote): "decided \(vote)"
      }
    }
  }

  private let id: NodeID
  private let servers: Membership
  /// The known bug proposes its client's value whatever the promises report.
  private let ignoresAccepted: Bool
  private var ballot: Stamp = Stamp(round: 0, owner: NodeID(0))
  private var vote: Vote?
  private var isDecided: Bool = false
  private var proposal: Proposal?
  /// For each promise the vote that it reports, if any.
  private var promises: SortedMap<NodeID, [Vote]> = SortedMap()
  private var acceptors: NodeSet = NodeSet()

  init(id: NodeID, servers: Membership, hasDefect: Bool) {
    (self.id, self.servers, ignoresAccepted) = (id, servers, hasDefect)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    guard !isDecided else {
      if case .read(let request) = message {
        effects.send(.value(request: request, vote?.proposal.value), to: sender)
      }
      return
    }
    switch message {
    case .write(let request, let value) where proposal == nil:
      proposal = Proposal(request: request, client: sender, value: value)
      ballot = Stamp(round: ballot.round + 1, owner: id)
      broadcast(.prepare(ballot), &effects)
      count(promise: vote, from: id, &effects)
    case .peer(.prepare(let new)) where new > ballot:
      ballot = new
      effects.send(.peer(.promise(new, accepted: vote)), to: sender)
    case .peer(.promise(ballot, let accepted)): count(promise: accepted, from: sender, &effects)
    case .peer(.accept(let new)) where new.ballot >= ballot:
      (ballot, vote) = (new.ballot, new)
      effects.send(.peer(.accepted(ballot)), to: sender)
    case .peer(.accepted(ballot)): count(acceptor: sender, &effects)
    case .peer(.decided(let chosen)): (ballot, vote, isDecided) = (chosen.ballot, chosen, true)
    case .write, .read, .written, .value, .peer: break
    }
  }

  private func broadcast(_ message: Peer, _ effects: inout Effects<Message>) {
    for peer in servers.others(than: id) { effects.send(.peer(message), to: peer) }
  }

  private mutating func count(
    promise accepted: Vote?, from acceptor: NodeID, _ effects: inout Effects<Message>
  ) {
    promises[acceptor] = accepted.map { [$0] } ?? []
    guard promises.count == servers.majority, let own = proposal else { return }
    let latest: Vote? = promises.flatMap(\.value).max { $0.ballot < $1.ballot }
    let new: Vote = Vote(ballot: ballot, proposal: ignoresAccepted ? own : latest?.proposal ?? own)
    (proposal, vote) = (new.proposal, new)
    effects.note("\(id) proposes \(new.description)")
    broadcast(.accept(new), &effects)
    count(acceptor: id, &effects)
  }

  private mutating func count(acceptor: NodeID, _ effects: inout Effects<Message>) {
    acceptors.insert(acceptor)
    guard acceptors.count == servers.majority, let proposal else { return }
    isDecided = true
    effects.note("\(id) decides \(proposal.value)")
    broadcast(.decided(Vote(ballot: ballot, proposal: proposal)), &effects)
    effects.send(.written(request: proposal.request), to: proposal.client)
  }
}

import Determinism
import ProtocolKit

/// What a replica does so that all agree on one change of a key after the other.
extension DynamoServer {
  /// Takes part in a ballot, or refuses because it has promised a later one.
  mutating func takePart(
    in question: BallotQuestion, of proposer: NodeID, _ effects: inout Effects<Message>
  ) {
    clock.observe(question.ballot)
    var acceptor = store.acceptors[question.key] ?? Acceptor()
    func answer(_ body: BallotAnswer.Body) -> Message {
      .ballotAnswer(BallotAnswer(request: question.request, ballot: question.ballot, body: body))
    }
    if let promised = acceptor.promised, promised > question.ballot {
      return tell(answer(.refused(for: promised)), to: proposer, &effects)
    }
    let remembered = acceptor.promised
    if question.proposal == nil || !options.defects.contains(.acceptsWithoutPromise) {
      acceptor.promised = question.ballot
    }
    acceptor.accepted = question.proposal ?? acceptor.accepted
    keep(.accept(key: question.key, acceptor), &effects)
    effects.observe(
      .voted(key: question.key, acceptor, remembering: remembered, until: effects.journalEnd))
    let held = store.holdings[question.key]?.cell ?? Cell()
    let promise = answer(
      question.proposal == nil ? .promised(accepted: acceptor.accepted, held) : .accepted)
    let sent = effects.outboxPlaces.count
    if options.defects.contains(.promisesBeforeDisk), proposer != id {
      effects.send(promise, to: proposer)
    } else {
      tell(promise, to: proposer, &effects)
    }
    let isSent = effects.outboxPlaces.count > sent
    effects.note(vote(on: question, as: acceptor, having: remembered, isSent: isSent))
  }

  /// A known bug: what was promised about a key is forgotten once the key holds what was accepted.
  mutating func prunePromises(about keyed: KeyedCell, _ effects: inout Effects<Message>) {
    guard options.defects.contains(.prunedPromises),
      store.acceptors[keyed.key]?.accepted?.cell.versions == keyed.cell.versions
    else { return }
    keep(.accept(key: keyed.key, Acceptor()), &effects)
  }
}

import Consensus
import Determinism
import ProtocolKit
import Workloads

/// What replicas and clients send each other; links authenticate the sender.
enum PBFTMessage: WireMessage {
  /// How far a replica is, so that its peers retransmit what it lacks.
  struct Status: Visitable, Sendable {
    let view: Int
    let isActive: Bool
    let executed: Int
    let stable: Int

    func visitFields(_ visitor: inout some FieldVisitor) {
      visitor.visit(view, isActive)
      visitor.visit(executed, stable)
    }
  }

  /// What nodes tell the rules.
  enum Observation: Sendable {
    case wrote(PBFTRecord, at: JournalPosition)
    case executed(Certificate)
    case delivered(Proposal, position: Int)
    indirect case restored(Checkpoint)
    case accepted(ServiceReply<KeyValueStore>, from: NodeSet)
  }

  case request(ServiceRequest<KeyValueStore>)
  case reply(ServiceReply<KeyValueStore>)
  /// Requests that a backup passes on to the primary.
  case relay([Proposal])
  case prePrepare(Certificate)
  case vote(Signed<Vote>)
  indirect case viewChange(Signed<ViewChange>)
  indirect case newView(Signed<NewView>)
  case status(Status)
  /// Commit certificates for a replica that is behind.
  case committed([Certificate])
  /// State transfer.
  indirect case state(Checkpoint)

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let request): visitor.visit(case: 1, request)
    case .reply(let reply): visitor.visit(case: 2, reply)
    case .relay(let proposals): visitor.visit(case: 3, proposals)
    case .prePrepare(let order): visitor.visit(case: 4, order)
    case .vote(let vote): visitor.visit(case: 5, vote)
    case .viewChange(let change): visitor.visit(case: 6, change)
    case .newView(let newView): visitor.visit(case: 7, newView)
    case .status(let status): visitor.visit(case: 8, status)
    case .committed(let certificates): visitor.visit(case: 9, certificates)
    case .state(let checkpoint): visitor.visit(case: 10, checkpoint)
    }
  }

  var description: String {
    switch self {
    case .request(let request): request.description
    case .reply(let reply): reply.description
    case .relay(let proposals): "relay \(RequestBatch(proposals).words)"
    case .prePrepare(let order):
      "pre-prepare \(order.vote.sequence) in view \(order.vote.view): \(order.batch.words)"
    case .vote(let vote):
      "\(vote.content.phase) \(vote.content.sequence)"
        + (vote.content.phase == .checkpoint ? "" : " in view \(vote.content.view)")
        + ", digest \(String(vote.content.digest >> 48, radix: 16))"
    case .viewChange(let change):
      "view change to \(change.content.view), \(change.content.prepared.count) prepared"
    case .newView(let newView):
      "new view \(newView.content.view), \(newView.content.prePrepares.count, of: "pre-prepare")"
    case .status(let status): "status: view \(status.view), executed \(status.executed)"
    case .committed(let certificates):
      "commit certificates for \(Sentence.list(certificates.map { "\($0.vote.sequence)" }))"
    case .state(let checkpoint): "stable checkpoint \(checkpoint.sequence)"
    }
  }
}

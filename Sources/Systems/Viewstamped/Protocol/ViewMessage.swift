import Consensus
import Determinism
import ProtocolKit
import Workloads

/// The messages of the paper.
enum ViewMessage: Sendable {
  case prepare(ViewNumber, LogSegment, commit: Int)
  /// Acknowledges every operation up to an op-number.
  case prepareOK(ViewNumber, op: Int)
  /// The heartbeat; `op` lets a backup notice a lost Prepare.
  case commit(ViewNumber, op: Int, commit: Int)
  case startViewChange(ViewNumber, nonces: [UInt64])
  indirect case doViewChange(ViewNumber, LogOffer)
  case startView(ViewNumber, LogSegment, commit: Int)
  case getState(ViewNumber, after: Int)
  case newState(ViewNumber, LogSegment, commit: Int)
  case recovery(nonce: UInt64)
  indirect case recoveryResponse(RecoveryResponse)
  case request(ServiceRequest<KeyValueStore>)
  case reply(ServiceReply<KeyValueStore>)
}

/// A replica's log as it offers it to a new primary.
struct LogOffer: Sendable {
  let lastNormal: ViewNumber
  let log: LogSegment
  let commit: Int
}

/// A normal replica's answer to a recovering one.
struct RecoveryResponse: Sendable {
  let view: ViewNumber
  let nonce: UInt64
  /// The sender's crash vector.
  let nonces: [UInt64]
  /// Only the primary sends its log.
  let log: LogSegment?
}

/// What a replica tells the rules.
enum ViewDeed: Sendable {
  /// It read this from its journal.
  case started(ViewState, op: Int)
  /// It moved to a view, or to another status in its view.
  case entered(ViewNumber)
  case wrote(ViewRecord, at: JournalPosition)
  indirect case restored(ReplicatedStore.Snapshot)
  case executed(Proposal, op: Int, view: ViewNumber)
  /// As the new primary it chose this log.
  indirect case chose(LogOffer, view: ViewNumber)
  case beganRecovery
  case recovered(ViewNumber)
}

extension ViewMessage: ServiceMessage {
  typealias Application = KeyValueStore
  typealias Observation = ViewDeed

  var asReply: ServiceReply<KeyValueStore>? {
    if case .reply(let reply) = self { reply } else { nil }
  }

  /// The view of its sender; nil for a client's messages and for Recovery.
  var view: ViewNumber? {
    switch self {
    case .prepare(let view, _, _), .prepareOK(let view, _), .commit(let view, _, _),
      .startViewChange(let view, _), .doViewChange(let view, _), .startView(let view, _, _),
      .getState(let view, _), .newState(let view, _, _):
      view
    case .recoveryResponse(let response): response.view
    case .recovery, .request, .reply: nil
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    func head(_ kind: UInt8, view: ViewNumber, number: Int = 0, log: LogSegment? = nil) {
      visitor.visit(case: kind, view.number, number)
      visitor.visit(log)
    }
    switch self {
    case .prepare(let view, let log, let commit): head(1, view: view, number: commit, log: log)
    case .prepareOK(let view, let op): head(2, view: view, number: op)
    case .commit(let view, let op, let commit):
      head(3, view: view, number: commit)
      visitor.visit(op)
    case .startViewChange(let view, let nonces):
      head(4, view: view)
      visitor.visit(nonces)
    case .doViewChange(let view, let offer):
      head(5, view: view, number: offer.commit, log: offer.log)
      visitor.visit(offer.lastNormal.number)
    case .startView(let view, let log, let commit): head(6, view: view, number: commit, log: log)
    case .getState(let view, let op): head(7, view: view, number: op)
    case .newState(let view, let log, let commit): head(8, view: view, number: commit, log: log)
    case .recovery(let nonce): head(9, view: .zero, number: Int(nonce))
    case .recoveryResponse(let response):
      head(10, view: response.view, number: Int(response.nonce), log: response.log)
      visitor.visit(response.nonces)
    case .request(let request): visitor.visit(case: 11, request)
    case .reply(let reply): visitor.visit(case: 12, reply)
    }
  }

  var description: String {
    switch self {
    case .prepare(let view, let log, let commit): "Prepare view \(view), \(log), commit \(commit)"
    case .prepareOK(let view, let op): "PrepareOK view \(view), op \(op)"
    case .commit(let view, let op, let commit): "Commit view \(view), op \(op), commit \(commit)"
    case .startViewChange(let view, _): "StartViewChange view \(view)"
    case .doViewChange(let view, let offer):
      "DoViewChange view \(view), last normal view \(offer.lastNormal), op \(offer.log.end)"
    case .startView(let view, let log, let commit):
      "StartView view \(view), op \(log.end), commit \(commit)"
    case .getState(let view, let op): "GetState view \(view), after op \(op)"
    case .newState(let view, let log, let commit): "NewState view \(view), \(log), commit \(commit)"
    case .recovery(let nonce): "Recovery nonce \(nonce)"
    case .recoveryResponse(let response):
      "RecoveryResponse view \(response.view), nonce \(response.nonce)"
        + (response.log.map { ", op \($0.end)" } ?? "")
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    }
  }
}

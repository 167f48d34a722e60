import Determinism
import ProtocolKit

/// What replicas and clients send each other.
enum MultiLeaderMessage: Sendable {
  /// A client asks for something; a follower hands on what only a leader may do.
  case ask(ClientRequest)
  /// A replica answers a client.
  case reply(ClientReply)
  /// Changes, causes first.
  case changes([Change])
  /// What has changed since the receiver knew so much.
  case delta(Delta)
  /// What the sender knows: the receiver sends what is missing.
  case known(VersionVector)
}

/// What a client asks for.
struct ClientRequest: Sendable {
  /// Identifies this attempt: the answer names it.
  let id: RequestID
  /// Who asks.
  let session: SessionID
  /// Numbers the actions of the session; attempts of one action share it.
  let sequence: UInt64
  let action: Action
  /// What must be known to the replica that answers.
  let seen: VersionVector
  /// Who waits for the answer, if it is not the sender.
  var client: NodeID?
}

/// What a replica answers.
struct ClientReply: Sendable {
  /// The kinds of answer.
  enum Body: Hashable, Sendable {
    /// The change is made here, and on its way to all others.
    case done
    /// What the key holds here.
    case contents([Int64])
    /// Nothing was changed, because of what the key holds here.
    case refused
  }

  /// The attempt that is answered.
  let id: RequestID
  let body: Body
  /// What the replica knows.
  let seen: VersionVector
}

/// What replicas tell the rules.
enum Deed: Sendable {
  /// A leader made a change of a request; it is written at a place in its journal.
  case made(Change, of: ClientRequest, at: JournalPosition)
  /// A replica carried out a change.
  case applied(Change)
  /// A replica merged a delta.
  case merged(Delta)
  /// A replica has its answer to a request.
  case answered(ClientRequest, ClientReply)
  /// A replica ended a step in which it wrote; its journal ends here.
  case wrote(through: JournalPosition)
}

extension MultiLeaderMessage: WireMessage {
  typealias Observation = Deed

  /// Forty bytes, and as many for each change or key.
  var wireSize: Int {
    switch self {
    case .changes(let changes): 40 + 40 * changes.count
    case .delta(let delta): 40 + 40 * delta.entries.count
    case .ask, .reply, .known: 40
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .ask(let request): visitor.visit(case: 1, request)
    case .reply(let reply): visitor.visit(case: 2, reply)
    case .changes(let changes): visitor.visit(case: 3, changes)
    case .delta(let delta): visitor.visit(case: 4, delta)
    case .known(let known): visitor.visit(case: 5, known)
    }
  }

  /// The message in words.
  var description: String {
    switch self {
    case .ask(let request): "request \(request.id.number): \(request.action)"
    case .reply(let reply): "reply \(reply.id.number): \(reply.body)"
    case .changes(let changes):
      changes.count > 2
        ? "replicate \(changes.count, of: "change")"
        : "replicate \(Sentence.list(changes.map(\.dot.description)))"
    case .delta(let delta): "delta from \(delta.since) to \(delta.known)"
    case .known(let known): "anti-entropy: version vector \(known)"
    }
  }
}

extension ClientRequest: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, session, sequence, action)
    visitor.visit(seen, client)
  }
}

extension ClientReply: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, seen)
    switch body {
    case .done: visitor.visit(case: 1)
    case .contents(let contents): visitor.visit(case: 2, contents)
    case .refused: visitor.visit(case: 3)
    }
  }
}

extension ClientReply.Body: CustomStringConvertible {
  /// The answer in words.
  var description: String {
    switch self {
    case .done: "done"
    case .contents(let contents): contents.isEmpty ? "nothing" : "\(contents)"
    case .refused: "refused"
    }
  }
}

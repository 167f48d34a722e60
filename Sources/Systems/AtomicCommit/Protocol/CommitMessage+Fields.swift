import Determinism
import ProtocolKit
import Workloads

extension CommitMessage: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let request): visitor.visit(case: 1, request)
    case .reply(let reply): visitor.visit(case: 2, reply)
    case .transaction(let transaction, let word): visitor.visit(case: 3, transaction, word)
    case .decisions(let message): visitor.visit(case: 4, message)
    case .storage(let message): visitor.visit(case: 7, message)
    case .queue(.poll): visitor.visit(case: 5)
    case .queue(.offer(let messages)): visitor.visit(case: 6, messages)
    }
  }

  var description: String {
    switch self {
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    case .transaction(let transaction, let word): "\(transaction): \(word)"
    case .decisions(let message): "\(message)"
    case .storage(let message): "\(message)"
    case .queue(.poll): "poll the queue"
    case .queue(.offer(let messages)):
      messages.isEmpty ? "nothing" : "\(Work(additions: messages))"
    }
  }
}

extension CommitWord: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .work(let work): visitor.visit(case: 1, work)
    case .worked(let branch, let balances):
      visitor.visit(case: 2, branch)
      visitor.visit(balances)
    case .wounded: visitor.visit(case: 3)
    case .prepare(let branch, let voters):
      visitor.visit(case: 4, branch)
      visitor.visit(voters)
    case .vote(let vote):
      visitor.visit(case: 5)
      visitor.visit(case: vote.rawValue)
    case .decision(let decision): visitor.visit(case: 6, decision)
    case .acknowledgement(let decision): visitor.visit(case: 7, decision)
    case .inquiry: visitor.visit(case: 8)
    case .idle(let branch): visitor.visit(case: 9, branch)
    case .release(let branch): visitor.visit(case: 10, branch)
    case .commitAlone(let branch, let answer):
      visitor.visit(case: 11, branch)
      visitor.visit(answer)
    case .precommit: visitor.visit(case: 12)
    case .ready: visitor.visit(case: 13)
    case .underWay: visitor.visit(case: 14)
    case .inDoubt(let standing): visitor.visit(case: 15, standing)
    }
  }
}

extension CommitWord: CustomStringConvertible {
  var description: String {
    switch self {
    case .work(let work): "\(work)"
    case .worked(_, let balances): balances.isEmpty ? "done" : "done, balances \(balances)"
    case .wounded: "wounded by an older transaction"
    case .idle: "is the transaction still active?"
    case .release: "release the locks"
    case .prepare: "prepare"
    case .vote(.yes): "vote yes"
    case .vote(.no): "vote no"
    case .vote(.readOnly): "vote read-only"
    case .commitAlone: "one-phase commit"
    case .precommit: "pre-commit"
    case .ready: "pre-commit ack"
    case .decision(let decision): decision.rawValue
    case .acknowledgement(let decision): "\(decision.rawValue) ack"
    case .inquiry: "what is the decision?"
    case .underWay: "undecided"
    case .inDoubt(let standing): "\(standing)"
    }
  }
}

extension Standing: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(isReady, wasAway)
  }

  var description: String {
    "in doubt, \(isReady ? "pre-committed" : "prepared")\(wasAway ? ", restarted since" : "")"
  }
}

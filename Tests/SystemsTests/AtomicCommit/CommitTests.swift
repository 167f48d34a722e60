import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import AtomicCommit
@testable import Workloads

/// How transactions end, and that the rules which no known bug breaks can be broken.
struct CommitTests {
  @Test func `a transfer takes effect at both participants`() throws {
    var cluster = try CommitScript()
    try cluster.transfer(3)
    try cluster.nodes.settle()
    #expect(cluster.balances(of: n2) == [7, 10])
    #expect(cluster.balances(of: n3) == [13, 10])
    #expect(cluster.replies() == [.done])
  }

  @Test func `a transfer of more than there is takes effect nowhere`() throws {
    var cluster = try CommitScript()
    try cluster.transfer(11)
    try cluster.nodes.settle()
    #expect(cluster.balances(of: n2) == [10, 10])
    #expect(cluster.balances(of: n3) == [10, 10])
    #expect(cluster.replies() == [.failed])
  }

  @Test func `a transaction in doubt keeps its locks across a loss of power`() throws {
    var cluster = try CommitScript()
    try cluster.transferUpToVotes()
    cluster.nodes.losePower(n2)
    try cluster.nodes.restart(n2)
    let locked = try #require(cluster.participant(n2)).locked
    #expect(locked.map(\.transaction) == [TransactionID(1)])
  }

  @Test func `a coordinator that knows nothing of a transaction says that it was aborted`() throws {
    var cluster = try CommitScript()
    try cluster.transferUpToVotes()
    cluster.nodes.losePower(n1)
    cluster.nodes.dropAll()
    try cluster.nodes.restart(n1)
    for node in [n2, n3] { try cluster.nodes.fire(cluster.first, at: node) }
    try cluster.nodes.settle()
    #expect(cluster.balances(of: n2) == [10, 10])
    #expect(cluster.balances(of: n3) == [10, 10])
  }

  @Test func `an operation that is asked for again happens once, whatever was lost`() throws {
    var cluster = try CommitScript()
    try cluster.transfer(3)
    try cluster.nodes.settle()
    cluster.nodes.losePower(n1)
    try cluster.nodes.restart(n1)
    try cluster.transfer(3)
    try cluster.nodes.sync(n1)
    try cluster.nodes.settle()
    #expect(cluster.balances(of: n2) == [7, 10])
    #expect(cluster.replies() == [.done, .done])
  }

  @Test func `a transaction that never ends is found`() throws {
    var cluster = try CommitScript()
    try cluster.transferUpToVotes()
    var rules = try #require(cluster.nodes.rules)
    rules.observeHeal()
    let violation = #expect(throws: InvariantViolation.self) { try rules.observeEnd() }
    #expect(violation?.property == "doubts-end")
  }

  private static let commitment = Commitment(
    transaction: TransactionID(1), participants: [n2, n3],
    answer: Answer(user: UserID(1), sequence: 1, isDone: true))

  @Test func `a commitment without a vote is found`() throws {
    var rules = CommitInvariants(
      configuration: try CommitScript().nodes.configuration, nodeCount: 3)
    let work = Work(additions: [Amount(account: 0, amount: 1)])
    rules.observeSend(of: .transaction(TransactionID(1), .work(work)), from: n1, to: n2)
    let violation = #expect(throws: InvariantViolation.self) {
      try rules.observe(.decided(Self.commitment, at: JournalPosition(1)), by: n1)
    }
    #expect(violation?.property == "commit-needs-every-vote")
  }

  @Test(arguments: [
    CommitObservation.ready(TransactionID(1), at: .start), .decided(commitment, at: .start),
  ])
  func `a phase out of order is found`(step: CommitObservation) throws {
    var rules = CommitInvariants(
      configuration: try CommitScript(variant: .threePhase).nodes.configuration, nodeCount: 3)
    if case .ready = step {
      let work = Work(additions: [Amount(account: 0, amount: 1)])
      rules.observeSend(of: .transaction(TransactionID(1), .work(work)), from: n1, to: n2)
    }
    let violation = #expect(throws: InvariantViolation.self) { try rules.observe(step, by: n1) }
    #expect(violation?.property == "pre-commit-comes-between")
  }

  @Test func `a participant that changes its mind is found`() throws {
    var rules = CommitInvariants(
      configuration: try CommitScript().nodes.configuration, nodeCount: 3)
    try rules.observe(.ended(TransactionID(1), .abort, at: JournalPosition(1)), by: n2)
    let violation = #expect(throws: InvariantViolation.self) {
      try rules.observe(.ended(TransactionID(1), .commit, at: JournalPosition(2)), by: n2)
    }
    #expect(violation?.property == "decisions-are-final")
  }
}

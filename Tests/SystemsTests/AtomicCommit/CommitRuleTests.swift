import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import AtomicCommit
@testable import Workloads

/// The rules that no known bug breaks first, shown what no correct node does.
struct CommitRuleTests {
  private let older = TransactionID(1)
  private let younger = TransactionID(2)

  /// The rule that a node breaks by some deeds, once both participants have voted on the older transaction.
  private func rule(
    brokenBy deeds: CommitObservation..., of node: NodeID, after span: Nanoseconds = .zero
  ) throws -> String? {
    var script = try CommitScript()
    try script.transferUpToVotes()
    script.nodes.now = span
    try script.nodes.sync(node)
    do {
      for deed in deeds { try script.nodes.rules?.observe(deed, by: node) }
    } catch {
      return error.property
    }
    return nil
  }

  @Test func `only an older transaction wounds`() throws {
    #expect(try rule(brokenBy: .gaveWay(younger, to: older), of: n2) == nil)
    #expect(try rule(brokenBy: .gaveWay(older, to: younger), of: n2) == "oldest-first")
  }

  @Test func `a coordinator aborts only when its patience is over`() throws {
    #expect(try rule(brokenBy: .aborted(older), of: n1, after: .seconds(9)) == nil)
    #expect(try rule(brokenBy: .aborted(older), of: n1) == "abort-has-cause")
  }

  @Test func `a coordinator does not commit what it has aborted`() throws {
    let answer = Answer(user: UserID(1), sequence: 1, isDone: true)
    let commit = CommitObservation.decided(
      Commitment(transaction: older, participants: [n2, n3], answer: answer), at: JournalPosition(1)
    )
    #expect(try rule(brokenBy: commit, of: n1) == nil)
    let broken = try rule(brokenBy: .aborted(older), commit, of: n1, after: .seconds(9))
    #expect(broken == "decisions-are-final")
  }

  @Test func `a node recovers the records that it wrote`() throws {
    let answer = Answer(user: UserID(1), sequence: 1, isDone: false)
    let wrote = CommitObservation.decisions(.wrote(.answered(answer), at: JournalPosition(1)))
    let empty = CommitObservation.decisions(.recovered(Decisions()))
    #expect(try rule(brokenBy: empty, of: n1) == nil)
    #expect(try rule(brokenBy: wrote, empty, of: n1) == "recovers-what-it-wrote")
  }
}

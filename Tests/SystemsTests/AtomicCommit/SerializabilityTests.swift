import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import AtomicCommit

/// The rule that no known bug breaks first: locks that are held to the end imply it.
struct SerializabilityTests {
  /// Two transfers between two participants, and an audit that saw these writers of the two accounts.
  private func judge(
    audit writers: [UInt64], voters: [NodeID] = [n2, n3]
  ) throws(InvariantViolation) -> Int {
    var ghost = SerializabilityGhost(groups: [], queue: nil)
    for (account, node) in zip(UInt64(0)..., [n2, n3]) {
      for transfer in [TransactionID(1), TransactionID(2)] {
        let work = Work(additions: [Amount(account: account, amount: 1)])
        ghost.observeSend(of: .work(work), about: transfer, from: n1, to: node)
        ghost.commit(transfer, at: Writing(node: node, position: JournalPosition(transfer.number)))
      }
      let (audit, writer) = (TransactionID(3), TransactionID(writers[Int(account)]))
      ghost.observeSend(of: .work(Work(reads: [account])), about: audit, from: n1, to: node)
      ghost.validate([AccountVersion(account: account, writer: writer)], of: audit, at: node)
      if voters.contains(node) {
        ghost.observeSend(of: .vote(.readOnly), about: audit, from: node, to: n1)
      }
    }
    var counts = RuleCounts<CommitRule>()
    try ghost.judge(counts: &counts)
    return counts[.serializable]
  }

  @Test func `an audit that sees half a transfer is a cycle`() throws {
    #expect(try judge(audit: [2, 2]) == 1)
    let violation = #expect(throws: InvariantViolation.self) { try judge(audit: [2, 1]) }
    #expect(violation?.property == "serializable")
    #expect(
      violation?.detail.text.hasPrefix("G-single-item: t2 and t3 form a dependency cycle") == true)
  }

  @Test func `an audit without all its votes has shown nothing`() throws {
    #expect(try judge(audit: [2, 1], voters: [n2]) == 1)
  }
}

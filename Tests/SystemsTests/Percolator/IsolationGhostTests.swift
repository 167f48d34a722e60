import Determinism
import ProtocolKit
import Testing
import Workloads

@testable import Percolator

/// Which of the two rules of the isolation checker takes the blame.
struct IsolationGhostTests {
  /// Two transactions read keys 0 and 1 before any write; the first writes key 0.
  private func broken(secondWrites key: UInt64, isSerializable: Bool) -> String? {
    var (ghost, counts) = (IsolationGhost(), RuleCounts<PercolatorRule>())
    for (start, written) in [(Timestamp(1), Key(0)), (Timestamp(2), Key(key))] {
      for key in [Key(0), Key(1)] { ghost.read(key, at: nil, by: start) }
      ghost.install(written, at: Timestamp(start.number + 2), by: start)
    }
    do throws(InvariantViolation) {
      try ghost.judge(isSerializable: isSerializable, counts: &counts) { _ in true }
      return nil
    } catch {
      return error.property
    }
  }

  @Test func `an abandoned attempt at a change is no read-only transaction`() throws {
    var (ghost, counts) = (IsolationGhost(), RuleCounts<PercolatorRule>())
    let receipt = Key.receipt(of: UserID(1))
    ghost.install(Key(0), at: Timestamp(3), by: Timestamp(1))
    // A refused transfer misses that write, and a second attempt sees it but misses the refusal.
    ghost.read(Key(0), at: nil, by: Timestamp(2))
    ghost.install(receipt, at: Timestamp(5), by: Timestamp(2))
    ghost.read(Key(0), at: Timestamp(3), by: Timestamp(4))
    ghost.read(receipt, at: nil, by: Timestamp(4))
    try ghost.judge(isSerializable: true, counts: &counts) { $0 < Timestamp(4) }
    #expect(counts[.serializable] == 1)
  }

  @Test func `a lost update breaks snapshot isolation, and write skew only serializability`() {
    #expect(broken(secondWrites: 0, isSerializable: true) == "snapshot-isolation")
    #expect(broken(secondWrites: 0, isSerializable: false) == "snapshot-isolation")
    #expect(broken(secondWrites: 1, isSerializable: true) == "serializable")
    #expect(broken(secondWrites: 1, isSerializable: false) == nil)
  }
}

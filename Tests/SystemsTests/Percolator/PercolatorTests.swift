import Checking
import Determinism
import Histories
import ProtocolKit
import TestKit
import Testing

@testable import Percolator
@testable import Workloads

/// How transactions end, and that the rules which no known bug breaks can be broken.
struct PercolatorTests {
  @Test func `a transfer takes effect at both shards, and an audit sees it`() throws {
    var cluster = try PercolatorScript()
    try cluster.ask(.transfer(from: 0, to: 1, amount: 3))
    try cluster.nodes.settle()
    try cluster.ask(.readAll, user: 2)
    try cluster.nodes.settle()
    #expect(cluster.replies() == [.done, .contents([7, 13])])
  }

  @Test func `a transfer of more than there is fails, and stays so when it is asked for again`()
    throws
  {
    var cluster = try PercolatorScript()
    for coordinator in [n4, n5] {
      try cluster.ask(.transfer(from: 0, to: 1, amount: 11), of: coordinator)
      try cluster.nodes.settle()
    }
    try cluster.ask(.readAll, user: 2)
    try cluster.nodes.settle()
    #expect(cluster.replies() == [.failed, .failed, .contents([10, 10])])
  }

  @Test func `an operation happens once, whatever coordinators are asked`() throws {
    var cluster = try PercolatorScript()
    try cluster.ask()
    try cluster.nodes.settle()
    cluster.nodes.losePower(n4)
    try cluster.ask(of: n5)
    try cluster.nodes.settle()
    try cluster.ask(.readAll, user: 2, of: n5)
    try cluster.nodes.settle()
    #expect(cluster.replies() == [.done, .done, .contents([9, 11])])
  }

  @Test func `a transaction whose coordinator died after the decision is rolled forward`() throws {
    var cluster = try PercolatorScript()
    try cluster.ask()
    try cluster.workUpToDecision()
    try cluster.nodes.deliver(from: n4, to: n2)
    cluster.nodes.losePower(n4)
    try cluster.nodes.sync(n2)
    try cluster.ask(.readAll, user: 2, of: n5)
    try cluster.nodes.settle()
    try cluster.wake(n5)
    #expect(cluster.replies() == [.contents([9, 11])])
  }

  @Test func `a transaction whose coordinator died before the decision is rolled back`() throws {
    var cluster = try PercolatorScript()
    try cluster.ask()
    try cluster.work { $0 == .dating }
    cluster.nodes.losePower(n4)
    cluster.nodes.dropAll()
    cluster.nodes.rules?.observeHeal()
    for shard in [n2, n3] {
      try cluster.expireLocks(at: shard)
      try cluster.nodes.settle([n1, n2, n3])
    }
    try cluster.nodes.rules?.observeEnd()
    try cluster.ask(.readAll, user: 2, of: n5)
    try cluster.nodes.settle([n1, n2, n3, n5])
    #expect(cluster.replies() == [.contents([10, 10])])
  }

  @Test func `an asynchronous commitment outlives the coordinator that told of it`() throws {
    var cluster = try PercolatorScript { $0.commit = .asynchronous }
    try cluster.ask()
    try cluster.work { if case .spreading = $0 { true } else { false } }
    #expect(cluster.replies() == [.done])
    cluster.nodes.dropAll()
    cluster.nodes.losePower(n4)
    for shard in [n2, n3] {
      try cluster.expireLocks(at: shard)
      try cluster.nodes.settle()
    }
    try cluster.ask(.readAll, user: 2, of: n5)
    try cluster.nodes.settle()
    #expect(cluster.replies() == [.contents([9, 11])])
  }

  @Test func `a transaction from before everything was forgotten begins anew`() throws {
    var cluster = try PercolatorScript()
    try cluster.ask(user: 2, of: n5)
    try cluster.nodes.settle()
    try cluster.ask()
    try cluster.work { $0 == .reading }
    let reads = cluster.nodes.take { _ in true }
    try cluster.ask(.readAll, user: 3, of: n5)
    try cluster.forgetEverything()
    try cluster.restartShards()
    try cluster.hand(reads)
    try cluster.nodes.settle()
    try cluster.wake(n4)
    try cluster.ask(.readAll, user: 3)
    try cluster.nodes.settle()
    #expect(cluster.replies() == [.done, .contents([9, 11]), .done, .contents([8, 12])])
  }

  @Test(arguments: [PercolatorConfiguration.Overdraft.joint, .jointWritten])
  func `two users spend the same money, unless they write what they rely on`(
    overdraft: PercolatorConfiguration.Overdraft
  ) throws {
    var cluster = try PercolatorScript { ($0.keys, $0.overdraft) = (4, overdraft) }
    try cluster.ask(.transfer(from: 0, to: 2, amount: 15))
    try cluster.ask(.transfer(from: 1, to: 3, amount: 15), user: 2, of: n5)
    try cluster.nodes.settle()
    try cluster.ask(.readAll, user: 3)
    try cluster.nodes.settle()
    let isSkewed = cluster.replies().contains(.contents([-5, -5, 25, 25]))
    #expect(isSkewed == (overdraft == .joint))
  }
}

/// What histories show of accounts that help each other.
struct WriteSkewTests {
  @Test func `a pair that was overdrawn is found with those who did it`() {
    var history = History()
    func transfer(from source: Int64) -> Invocation {
      Invocation(
        process: ProcessID(source), function: "transfer",
        input: .list([.integer(source), .integer(2), .integer(8)]))
    }
    let transfers = [history.invoke(transfer(from: 0)), history.invoke(transfer(from: 1))]
    for transfer in transfers { history.complete(transfer, as: .ok(.none)) }
    let read = history.invoke(Invocation(process: ProcessID(2), function: "read"))
    let balances = [Int64(-3), -3, 21, 5].enumerated().map {
      Value.list([.integer(Int64($0)), .integer($1)])
    }
    history.complete(read, as: .ok(.list(balances)))
    #expect(WriteSkew.check(history).anomalies.map(\.operations) == [transfers + [read]])
  }
}

/// Rules that no known bug breaks.
struct PercolatorRuleTests {
  private func broken(
    by script: (inout PercolatorRules) throws(InvariantViolation) -> Void
  ) throws -> String? {
    var rules = PercolatorRules(
      configuration: try PercolatorScript().nodes.configuration, nodeCount: 5)
    do throws(InvariantViolation) {
      try script(&rules)
    } catch {
      return error.property
    }
    return nil
  }

  private let start = Timestamp(1)
  private let lock = Lock(start: Timestamp(1), primary: Key(0), value: 1)

  /// Shows records that are on the disk of a shard.
  private func show(
    _ records: [Columns.Record], to rules: inout PercolatorRules
  ) throws(InvariantViolation) {
    for record in records {
      try rules.observe(.wrote(record, at: JournalPosition(1)), by: n2)
    }
    try rules.observe(step: MachineStep(.ofHost, at: n2, synced: JournalPosition(1)))
  }

  @Test func `a commitment without a lock is found`() throws {
    let property = try broken { rules throws(InvariantViolation) in
      for key in [Key(0), Key(1)] {
        try rules.observeSend(of: .transaction(start, key, .prewrite(lock)), from: n4, to: n2)
      }
      try show(
        [.locked(Key(0), lock), .ended(Key(0), start, .committed(at: Timestamp(2)))], to: &rules)
    }
    #expect(property == "locked-before-commit")
  }

  @Test func `a promise that is not on the disk is found`() throws {
    let property = try broken { rules throws(InvariantViolation) in
      try rules.observeSend(of: .transaction(start, Key(0), .locked(nil)), from: n2, to: n4)
    }
    #expect(property == "promises-are-durable")
  }

  @Test func `an end that is on the disk of another shard only is found`() throws {
    let end = Fate.committed(at: Timestamp(2))
    let property = try broken { rules throws(InvariantViolation) in
      try show([.locked(Key(0), lock), .ended(Key(0), start, end)], to: &rules)
      try rules.observeSend(of: .transaction(start, Key(1), .ended(end)), from: n3, to: n4)
    }
    #expect(property == "promises-are-durable")
  }

  @Test func `a read that misses a version is found`() throws {
    let property = try broken { rules throws(InvariantViolation) in
      try show(
        [.locked(Key(0), lock), .ended(Key(0), start, .committed(at: Timestamp(2)))], to: &rules)
      try rules.observeSend(
        of: .transaction(Timestamp(3), Key(0), .found(nil)), from: n2, to: n4)
    }
    #expect(property == "reads-see-their-snapshot")
  }

  @Test func `an answer about something that did not happen is found`() throws {
    let property = try broken { rules throws(InvariantViolation) in
      try rules.observe(.told(Receipt(sequence: 1, isDone: true), to: UserID(1)), by: n4)
    }
    #expect(property == "users-hear-the-truth")
  }

  @Test func `a lock that stays is found`() throws {
    let property = try broken { rules throws(InvariantViolation) in
      try show([.locked(Key(0), lock)], to: &rules)
      rules.observeHeal()
      try rules.observeEnd()
    }
    #expect(property == "locks-end")
  }
}

import Determinism
import ProtocolKit
import TestKit
import Testing
import Workloads

@testable import Percolator

/// One schedule for each known bug: it shows with the bug, and not without.
struct PercolatorDefectTests {
  private func breaks(
    _ property: String, _ defect: PercolatorDefects,
    commit: PercolatorConfiguration.Commit = .twoPhase,
    in script: (inout PercolatorScript) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var cluster = try PercolatorScript(planting: isPlanted ? defect : []) {
        $0.commit = commit
      }
      try script(&cluster)
    }
  }

  @Test func `a reader rolls back a key, and then the primary is committed`() throws {
    #expect(
      try breaks("one-fate", .secondaryFirst) { cluster in
        try cluster.ask()
        try cluster.workUpToDecision()
        try cluster.expireLocks(at: n3)
        try cluster.nodes.settle([n2, n3])
        try cluster.nodes.settle()
      })
  }

  @Test func `a key that was only read is refused after the primary is committed`() throws {
    #expect(
      try breaks("one-fate", .lateRefusalAborts) { cluster in
        try cluster.ask()
        try cluster.workUpToDecision()
        let start = try #require(cluster.transaction()).start
        try cluster.hand(cluster.nodes.take { _ in true })
        try cluster.nodes.hand(.transaction(start, Key(2), .tooOld), from: n2, to: n4)
        try cluster.nodes.settle()
      })
  }

  @Test func `a key that was rolled back is locked again by a message that was late`() throws {
    #expect(
      try breaks("one-fate", .noRollbackRecord) { cluster in
        try cluster.ask()
        try cluster.workUpToDecision()
        let transaction = try #require(cluster.transaction())
        let primary = try #require(transaction.changes.first)
        try cluster.expireLocks(at: n3)
        try cluster.nodes.settle([n2, n3])
        let lock = Lock(start: transaction.start, primary: primary.key, value: primary.value)
        try cluster.nodes.hand(
          .transaction(transaction.start, primary.key, .prewrite(lock)), from: n4, to: n2)
        try cluster.nodes.settle()
      })
  }

  @Test func `the oracle gives out again what it gave out before it was restarted`() throws {
    #expect(
      try breaks("timestamps-grow", .oracleGoesBack) { cluster in
        for _ in 0..<2 {
          try cluster.ask()
          try cluster.nodes.settle()
          cluster.nodes.losePower(n1)
          try cluster.nodes.restart(n1)
        }
      })
  }

  @Test func `a reader does not wait for a transaction that is committed before its time`() throws {
    #expect(
      try breaks("commits-after-reads", .readsPastLocks) { cluster in
        try cluster.ask()
        try cluster.workUpToDecision()
        let decision = cluster.nodes.take { _ in true }
        try cluster.ask(.readAll, user: 2, of: n5)
        try cluster.nodes.settle()
        try cluster.hand(decision)
        try cluster.nodes.settle()
      })
  }

  @Test func `a change is computed from a version that is no longer the newest`() throws {
    #expect(
      try breaks("first-committer-wins", .lostUpdate) { cluster in
        try cluster.ask()
        try cluster.work { $0 == .locking }
        let locks = cluster.nodes.take { _ in true }
        try cluster.ask(user: 2, of: n5)
        try cluster.nodes.settle()
        try cluster.hand(locks)
        try cluster.nodes.settle()
      })
  }

  @Test func `a timestamp from before the locks is taken for the commitment`() throws {
    #expect(
      try breaks("commits-after-reads", .earlyDate) { cluster in
        try cluster.ask()
        let question = try #require(cluster.transaction()).question
        try cluster.work { $0 == .reading }
        let start = try #require(cluster.transaction()).start
        let reads = cluster.nodes.take { _ in true }
        try cluster.ask(.readAll, user: 2, of: n5)
        try cluster.nodes.settle()
        try cluster.hand(reads)
        try cluster.work { $0 == .dating }
        try cluster.nodes.hand(.time(question, start), from: n1, to: n4)
        try cluster.nodes.settle()
      })
  }

  @Test func `a lock comes after its transaction was rolled back and forgotten`() throws {
    #expect(
      try breaks("one-fate", .locksForTheOld) { cluster in
        try cluster.ask()
        try cluster.work { $0 == .locking }
        let late = cluster.nodes.take { $0.recipient == n2 }
        try cluster.nodes.settle()
        try cluster.ask(.readAll, user: 2, of: n5)
        try cluster.forgetEverything()
        try cluster.hand(late)
        try cluster.nodes.settle()
      })
  }

  @Test func `an asynchronous commitment comes before a read that did not see it`() throws {
    #expect(
      try breaks("commits-after-reads", .commitsUnderReads, commit: .asynchronous) { cluster in
        try cluster.ask()
        try cluster.work { $0 == .locking }
        let locks = cluster.nodes.take { _ in true }
        try cluster.ask(.readAll, user: 2, of: n5)
        try cluster.nodes.settle()
        try cluster.hand(locks)
        try cluster.nodes.settle()
      })
  }

  @Test func `a coordinator gives up when all its locks are there`() throws {
    #expect(
      try breaks("one-fate", .rollsBackCommitted, commit: .asynchronous) { cluster in
        try cluster.ask()
        try cluster.work { $0 == .locking }
        for shard in [n2, n3] {
          try cluster.nodes.deliver(from: n4, to: shard)
          try cluster.nodes.sync(shard)
        }
        cluster.nodes.dropAll()
        cluster.nodes.now = cluster.nodes.now + .milliseconds(300)
        try cluster.wake(n4)
      })
  }

  @Test func `a user hears of a commitment from the future, and the next one does not see it`()
    throws
  {
    for isPlanted in [true, false] {
      var cluster = try PercolatorScript(planting: isPlanted ? .noCommitWait : []) {
        $0.commit = .asynchronous
        $0.clockError = .milliseconds(5)
      }
      cluster.nodes.setWallClock(of: n4, to: .milliseconds(4))
      cluster.nodes.setWallClock(of: n5, to: .milliseconds(-4))
      try cluster.ask()
      try cluster.nodes.settle()
      try cluster.ask(.readAll, user: 2, of: n5)
      try cluster.nodes.settle()
      cluster.nodes.now = cluster.nodes.now + .milliseconds(20)
      try cluster.wake(n4)
      let answers: [DatabaseReply<NoToken>.Body] = [.done, .contents([10, 10])]
      #expect(cluster.replies() == (isPlanted ? answers : answers.reversed()))
    }
  }

  @Test(arguments: [false, true])
  func `a shard that commits without the wait lets a later audit go back`(isPlanted: Bool) throws {
    var cluster = try PercolatorScript(planting: isPlanted ? .recoveryWithoutWait : []) {
      $0.commit = .asynchronous
      $0.clockError = .milliseconds(5)
    }
    cluster.nodes.ignoredProperty = "recovery-waits-for-clocks"
    cluster.nodes.setWallClock(of: n4, to: .milliseconds(4))
    cluster.nodes.setWallClock(of: n5, to: .milliseconds(-4))
    try cluster.ask()
    try cluster.work { $0 == .locking }
    let late = cluster.nodes.take { $0.recipient == n3 }
    cluster.nodes.crash(n4)
    try cluster.nodes.settle()
    try cluster.nodes.restart(n4)
    // A read by the fast clock raises the timestamp of the secondary, which arrives as the primary expires.
    cluster.nodes.now = cluster.nodes.now + .milliseconds(100)
    try cluster.ask(.read(key: 1), user: 2)
    try cluster.nodes.settle()
    try cluster.hand(late)
    cluster.nodes.now = cluster.nodes.now + .milliseconds(1)
    try cluster.ask(.read(key: 0), user: 3)
    try cluster.nodes.settle()
    try cluster.wake(n4)
    try cluster.ask(.read(key: 0), user: 4, of: n5)
    try cluster.nodes.settle()
    let before: DatabaseReply<NoToken>.Body = .contents([10])
    #expect(cluster.replies() == (isPlanted ? [before, .contents([9]), before] : [before]))
  }

  @Test func `a transaction that has all its locks is rolled back`() throws {
    #expect(
      try breaks("one-fate", .asyncRollback, commit: .asynchronous) { cluster in
        try cluster.ask()
        try cluster.work { if case .spreading = $0 { true } else { false } }
        cluster.nodes.dropAll()
        try cluster.expireLocks(at: n2)
        try cluster.nodes.settle()
      })
  }

  @Test func `a shard forgets when it was read, and a commitment comes before that`() throws {
    #expect(
      try breaks("commits-after-reads", .forgetsReads, commit: .asynchronous) { cluster in
        try cluster.ask()
        try cluster.work { $0 == .locking }
        let locks = cluster.nodes.take { _ in true }
        try cluster.ask(.readAll, user: 2, of: n5)
        try cluster.nodes.settle()
        try cluster.restartShards()
        try cluster.hand(locks)
        try cluster.nodes.settle()
        try cluster.wake(n4)
      })
  }
}

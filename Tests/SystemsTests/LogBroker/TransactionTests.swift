import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

/// Transactions in a script: `n1` leads the partition of events and coordinates transactions.
struct TransactionTests {
  private let name = TransactionalID(7)

  /// The rule that a script breaks with a defect and keeps without it.
  private func breaks(
    _ property: String, _ defect: LogBrokerDefects, in script: (inout LogScript) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var cluster = try LogScript(planting: isPlanted ? defect : []) { $0.hasTransactions = true }
      try script(&cluster)
      cluster.nodes.rules?.observeHeal()
      try cluster.pass(.milliseconds(1_000))
      try cluster.nodes.rules?.observeEnd()
    }
  }

  @Test(arguments: [false, true])
  func `a late request aborts the next transaction`(isPlanted: Bool) throws {
    var cluster = try LogScript(planting: isPlanted ? .reusedTransactionEpoch : []) {
      $0.hasTransactions = true
    }
    cluster.nodes.ignoredProperty = "one-outcome"
    let first = try cluster.open(name)
    try cluster.write(in: first, of: name)
    let abort = cluster.request(.end(first, .aborted), of: name)
    guard case .ready(let second) = try cluster.ask(abort) else { return }
    try cluster.write(in: second, of: name, sequence: second == first ? 1 : 0)
    try cluster.ask(abort)
    let commit = cluster.request(.end(second, .committed), of: name)
    while try cluster.ask(commit) == .busy { try cluster.pass(.milliseconds(25)) }
    let aborted = cluster.broker(n1)?.replicas[0].log.transactions.aborted(from: .zero)
    #expect(aborted?.count == (isPlanted ? 2 : 1))
  }

  @Test func `a reused epoch ends one transaction in both ways`() throws {
    #expect(
      try breaks("one-outcome", .reusedTransactionEpoch) { cluster in
        let first = try cluster.open(name)
        try cluster.write(in: first, of: name)
        guard
          case .ready(let second) = try cluster.ask(
            cluster.request(.end(first, .aborted), of: name))
        else { return }
        try cluster.write(in: second, of: name, sequence: second == first ? 1 : 0)
        let commit = cluster.request(.end(second, .committed), of: name)
        while try cluster.ask(commit) == .busy { try cluster.pass(.milliseconds(25)) }
      })
  }

  @Test func `a late batch opens a transaction that nobody ends`() throws {
    #expect(
      try breaks("all-decided", .unverifiedTransaction) { cluster in
        let epoch = try cluster.open(name)
        try cluster.ask(cluster.request(.end(epoch, .aborted), of: name))
        try cluster.write(in: epoch, of: name)
      })
  }

  @Test func `a consumer of committed records sees open ones`() throws {
    #expect(
      try breaks("shown-is-decided", .readPastStable) { cluster in
        let epoch = try cluster.open(name)
        try cluster.write(in: epoch, of: name)
        try cluster.read(from: n1, .committed)
      })
  }

  @Test func `a producer writes on though another one has its name`() throws {
    #expect(
      try breaks("written-once", .unfencedProducer) { cluster in
        let epoch = try cluster.open(name)
        try cluster.write(in: epoch, of: name)
        _ = try cluster.open(name)
        try cluster.write(in: epoch, of: name)
      })
  }

  @Test func `a transaction that was committed is committed however often one asks`() throws {
    var cluster = try LogScript { $0.hasTransactions = true }
    let epoch = try cluster.open(name)
    try cluster.write(in: epoch, of: name)
    let commit = cluster.request(.end(epoch, .committed), of: name)
    #expect(try cluster.ask(commit) == .ready(epoch.next))
    #expect(try cluster.ask(commit) == .ready(epoch.next))
    let abort = cluster.request(.end(epoch, .aborted), of: name)
    #expect(try cluster.ask(abort) == .fenced)
  }
}

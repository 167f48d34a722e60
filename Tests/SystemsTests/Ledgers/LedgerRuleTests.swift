import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Ledgers

/// The rules that no known bug breaks first: the bookies `n1` to `n3`, the metadata at `n4` and the author `n5`.
struct LedgerRuleTests {
  private typealias Script = ScriptedCluster<LedgerMachine>

  private let id = LedgerID(0)

  /// A cluster whose author has opened the first ledger, and that ledger.
  private func opened() throws -> (cluster: Script, ledger: Ledger) {
    let ledgers = LedgerConfiguration(bookies: .first(3), metadata: n4)
    var workload = LedgerWorkload()
    workload.consumers = 0
    let client = LedgerClient.Configuration(
      workload: workload, ledgers: ledgers, clients: Membership([n5]))
    var cluster = try Script(
      .init(
        ledgers.bookies.nodes, play: ledgers, and: [n4], play: ledgers, and: [n5], play: client,
        others: client), members: [n1, n2, n3, n4, n5])
    try cluster.fire(cluster.timers(of: n5)[0], at: n5)
    try cluster.settle()
    return (cluster, try #require(cluster[n4].wrapped.rest?.first?.ledgers.last))
  }

  /// The rule that the author breaks by a request to a bookie.
  private func ask(_ body: BookieRequest.Body, isResting: Bool = false) throws -> String? {
    var (cluster, ledger) = try opened()
    if isResting {
      let taken = ledger.changed { $0.state = .inRecovery }
      try cluster.hand(.ask(MetadataRequest(id: RequestID(9), change: taken)), from: n5, to: n4)
      try cluster.settle()
    }
    let request = BookieRequest(id: RequestID(9), ledger: id, body: body)
    return try rule { try cluster.rules?.observeSend(of: .request(request), from: n5, to: n1) }
  }

  /// The rule that the metadata store breaks by recording some states of the ledger.
  private func record(_ states: [Ledger.State], skipping skipped: UInt64 = 0) throws -> String? {
    var (cluster, ledger) = try opened()
    ledger.version += skipped
    return try rule {
      for state in states {
        ledger = ledger.changed { $0.state = state }
        try cluster.rules?.observe(
          .decided(ledger, at: JournalPosition(ledger.version + 1)), by: n4)
      }
    }
  }

  private func add(_ number: UInt64) -> BookieRequest.Body {
    .add(.init(number: EntryNumber(number), value: 1, confirmed: .zero), saving: false)
  }

  @Test func `a writer adds in order, and only while the ledger is its own`() throws {
    #expect(try ask(add(0)) == nil)
    #expect(try ask(add(1)) == "entries-in-sequence")
    #expect(try ask(add(0), isResting: true) == "entries-in-sequence")
  }

  @Test func `a recovery claims before it fences`() throws {
    #expect(try ask(.confirmed(fencing: true)) == "recovery-in-stages")
    #expect(try ask(.confirmed(fencing: true), isResting: true) == nil)
  }

  @Test func `a ledger goes through its versions, and ends with its close`() throws {
    #expect(try record([.inRecovery, .closed(.zero)]) == nil)
    #expect(try record([.inRecovery], skipping: 1) == "metadata-in-sequence")
    #expect(try record([.closed(.zero), .inRecovery]) == "closed-for-ever")
  }

  @Test func `the metadata store ignores a change of its own version`() throws {
    var (cluster, ledger) = try opened()
    let request = MetadataRequest(
      id: RequestID(9), change: ledger.changed { $0.state = .inRecovery })
    try cluster.rules?.observe(step: MachineStep(.message(.ask(request), from: n5), at: n4))
    #expect(try rule { try cluster.sync(n4) } == "metadata-in-sequence")
  }

  @Test func `a bookie acknowledges an entry before its sync`() throws {
    var cluster = try opened().cluster
    try cluster.hand(
      .request(BookieRequest(id: RequestID(9), ledger: id, body: add(0))), from: n5, to: n1)
    let reply = BookieReply(id: RequestID(9), ledger: id, body: .added(.zero))
    let broken = try rule { try cluster.rules?.observeSend(of: .reply(reply), from: n1, to: n5) }
    #expect(broken == "answers-from-disk")
  }

  @Test(arguments: [n1, n4])
  func `a server comes back without what its journal holds`(node: NodeID) throws {
    var (cluster, ledger) = try opened()
    let blank = try LedgerMachine(
      id: node, configuration: cluster.configuration,
      recovery: Recovery(records: [], incarnation: 0))
    let request = BookieRequest(id: RequestID(9), ledger: ledger.id, body: add(0))
    try cluster.hand(.request(request), from: n5, to: n1)
    let end = cluster.journalEnd(of: node)
    try cluster.rules?.observe(step: MachineStep(.start, at: node, journalEnd: end))
    let broken = try rule { try cluster.rules?.observe(blank, at: node, synced: end) }
    #expect(broken == "recovers-its-journal")
  }

  @Test func `a writer gives up a ledger that is still its own`() throws {
    var cluster = try opened().cluster
    #expect(try rule { try cluster.rules?.observe(.rested, by: n5) } == "clients-finish")
  }
}

/// The rule that a script breaks; nil if it keeps all.
private func rule(brokenBy script: () throws -> Void) throws -> String? {
  do { try script() } catch let violation as InvariantViolation { return violation.property }
  return nil
}

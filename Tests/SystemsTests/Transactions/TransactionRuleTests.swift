import Determinism
import ProtocolKit
import Testing

@testable import Transactions

/// Shows the rules what a wrong server would send and do.
private struct StoreObserver {
  static let (primary, replica) = (NodeID(0), NodeID(1))

  let configuration: TransactionCluster.Configuration
  var rules: TransactionRules
  var machine: TransactionCluster
  var synced = JournalPosition(100)
  var now = LocalTime(nanoseconds: 0)
  var sent = [0, 0, 0]
  var epoch = 0

  init(_ concurrency: ConcurrencyControl) throws {
    let store = StoreConfiguration(
      options: StoreOptions(concurrency: concurrency), primary: Self.primary,
      replicas: [Self.replica], initialRows: [Row(key: 1, value: .number(10))])
    let clients = TransactionClient.Configuration(
      workload: TransactionWorkload(kind: .mixed), store: store, clients: .first(5))
    configuration = TransactionCluster.Configuration(
      [Self.primary, Self.replica], play: store, others: clients)
    rules = TransactionRules(configuration: configuration, nodeCount: 5)
    machine = try TransactionCluster(
      id: Self.primary, configuration: configuration, recovery: .firstStart)
  }

  static func id(_ client: Int) -> TransactionID {
    TransactionID(client: NodeID(1 + client), number: 1, operation: client)
  }

  mutating func event(_ events: ServerEvent..., answering answer: StatementAnswer? = nil) throws {
    rules.observe(step: MachineStep(.ofHost, at: Self.primary, now: now))
    if let answer {
      rules.observeSend(of: .answer(answer), from: Self.primary, to: answer.transaction.client)
    }
    for event in events { try rules.observe(event, by: Self.primary) }
    try rules.observe(machine, at: Self.primary, synced: synced)
  }

  func answer(_ client: Int, _ result: StatementResult, at csn: UInt64 = 0) -> StatementAnswer {
    StatementAnswer(
      transaction: Self.id(client), index: 0, epoch: 0, snapshot: Snapshot(csn: csn), result: result
    )
  }

  /// Admits a statement, and answers it if there is a result.
  mutating func run(
    _ client: Int, _ statement: Statement, _ result: StatementResult? = nil, at csn: UInt64 = 0
  ) throws {
    let request = StatementRequest(
      transaction: Self.id(client), index: sent[client], epoch: epoch, isReadOnly: false,
      statement: statement)
    sent[client] += 1
    try event(.admitted(request), answering: result.map { answer(client, $0, at: csn) })
  }

  mutating func block(_ client: Int, _ statement: Statement) throws {
    try run(client, statement)
    try event(.blocked(Self.id(client)))
  }

  /// The first client sets key 1 to 11 in commit 1.
  mutating func commit() throws {
    try run(1, .write(1, 11), .updated(true))
    try run(1, .commit)
    try event(.logged(Self.id(1), csn: 1, until: JournalPosition(5)))
    try event(.ended(Self.id(1), nil), answering: answer(1, .committed(csn: 1)))
  }
}

@Suite struct TransactionRuleTests {
  private let old = StatementResult.rows([Row(key: 1, value: .number(10))])
  private let new = StatementResult.rows([Row(key: 1, value: .number(11))])

  private func broken(
    _ concurrency: ConcurrencyControl = .snapshot, _ script: (inout StoreObserver) throws -> Void
  ) throws -> String? {
    var observer = try StoreObserver(concurrency)
    do { try script(&observer) } catch let violation as InvariantViolation {
      return violation.property
    }
    return nil
  }

  @Test(arguments: [
    (1, true, nil), (1, false, "reads-match-commits"), (0, false, "snapshots-are-fresh"),
  ])
  func `a read after a commit returns it`(csn: UInt64, isNew: Bool, rule: String?) throws {
    let found = try broken {
      try $0.commit()
      try $0.run(2, .read(1), isNew ? new : old, at: csn)
    }
    #expect(found == rule)
  }

  @Test func `a commit is synced before its answer and survives a restart`() throws {
    let early = try broken {
      $0.synced = JournalPosition(4)
      try $0.commit()
    }
    let lost = try broken {
      try $0.commit()
      try $0.event(.recovered(csn: 0))
    }
    #expect(early == "commits-are-durable" && lost == "commits-are-durable")
  }

  @Test(arguments: [(1, 0, nil), (0, 0, "statements-run-once"), (1, 1, "statements-run-once")])
  func `a statement continues its transaction`(index: Int, epoch: Int, rule: String?) throws {
    let found = try broken {
      try $0.run(1, .read(1), old)
      ($0.sent[1], $0.epoch) = (index, epoch)
      try $0.run(1, .read(1), old)
    }
    #expect(found == rule)
  }

  @Test(arguments: [(false, "abort-has-cause"), (true, nil)])
  func `a lock upgrade deadlocks only with another holder`(bothRead: Bool, rule: String?) throws {
    let found = try broken(.twoPhaseLocking) {
      try $0.run(1, .read(1), old)
      if bothRead { try $0.run(2, .read(1), old) }
      try $0.block(2, .write(1, 12))
      try $0.run(1, .write(1, 11))
      try $0.event(.ended(StoreObserver.id(1), .deadlock))
    }
    #expect(found == rule)
  }

  @Test func `neither outcome may be invented`() throws {
    let aborted = try broken {
      try $0.commit()
      try $0.event(answering: $0.answer(1, .aborted(.connectionLost)))
    }
    let committed = try broken { try $0.event(answering: $0.answer(1, .committed(csn: 1))) }
    #expect(aborted == "outcome-stands" && committed == "outcome-stands")
  }

  @Test(arguments: AbortReason.allCases, ConcurrencyControl.allCases)
  func `a transaction that runs alone is not aborted`(
    reason: AbortReason, concurrency: ConcurrencyControl
  ) throws {
    let found = try broken(concurrency) {
      try $0.run(1, .read(1), old)
      try $0.run(1, .append(2, 1))
      try $0.event(.ended(StoreObserver.id(1), reason))
    }
    #expect(found == "abort-has-cause")
  }

  @Test(
    arguments: [(.snapshot, "wait-has-cause"), (.twoPhaseLocking, nil)]
      as [(ConcurrencyControl, String?)])
  func `a read waits for a writer only under locking`(
    concurrency: ConcurrencyControl, rule: String?
  ) throws {
    let found = try broken(concurrency) {
      try $0.run(1, .write(1, 11), .updated(true))
      try $0.block(2, .read(1))
      try $0.event(.vacuumed)
    }
    #expect(found == rule)
  }

  @Test(
    arguments: [(.readCommitted, "one-writer-per-row"), (.optimistic, nil)]
      as [(ConcurrencyControl, String?)])
  func `only optimistic transactions share an uncommitted row`(
    concurrency: ConcurrencyControl, rule: String?
  ) throws {
    let found = try broken(concurrency) {
      try $0.run(1, .write(1, 11), .updated(true))
      try $0.run(2, .write(1, 12), .updated(true))
    }
    #expect(found == rule)
  }

  @Test func `a cycle of waits must not last`() throws {
    let found = try broken {
      try $0.run(1, .write(1, 11), .updated(true))
      try $0.run(2, .write(2, 22), .updated(true))
      try $0.block(1, .write(2, 21))
      try $0.block(2, .write(1, 12))
      try $0.event(.vacuumed)
    }
    #expect(found == "deadlocks-are-detected")
  }

  @Test(arguments: [(299, nil), (300, "idle-transactions-end")])
  func `an idle transaction ends at its timeout`(milliseconds: Int64, rule: String?) throws {
    let found = try broken {
      try $0.run(1, .read(1), old)
      try $0.event(.vacuumed)
      $0.now = $0.now + .milliseconds(milliseconds)
      try $0.event(.vacuumed)
    }
    #expect(found == rule)
  }

  @Test func `vacuum leaves nothing once no transaction is open`() throws {
    let found = try broken {
      var server = try #require($0.machine.first)
      server.versions.load([Row(key: 1, value: .number(10))])
      try $0.rules.judgeVacuum(of: server, wasIdle: true)
    }
    #expect(found == "vacuum-catches-up")
  }

  @Test(arguments: [(300, false, "replica-catches-up"), (299, false, nil), (300, true, nil)])
  func `a replica that can poll ends with the commits before the heal`(
    milliseconds: Int64, crashes: Bool, rule: String?
  ) throws {
    let found = try broken {
      let node = StoreObserver.replica
      let replica = try TransactionCluster(
        id: node, configuration: $0.configuration, recovery: .firstStart)
      try $0.commit()
      $0.rules.observeHeal()
      for now in [$0.now, $0.now + .milliseconds(milliseconds)] {
        $0.rules.observe(step: MachineStep(.ofHost, at: node, now: now))
        try $0.rules.observe(.vacuumed, by: node)
        try $0.rules.observe(replica, at: node, synced: .start)
      }
      if crashes { $0.rules.observeCrash(of: node, journalEnd: .start) }
      try $0.rules.observeEnd()
    }
    #expect(found == rule)
  }
}

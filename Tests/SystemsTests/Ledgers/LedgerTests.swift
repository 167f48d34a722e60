import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Ledgers

/// The bookies `n1` to `n4`, the metadata at `n5`, and two authors who take the log from each other.
struct LedgerTests {
  private let writer = NodeID(5)
  private let heir = NodeID(6)

  private func cluster(_ defects: LedgerDefects) throws -> ScriptedCluster<LedgerMachine> {
    var ledgers = LedgerConfiguration(bookies: .first(4), metadata: n5)
    ledgers.defects = defects
    var workload = LedgerWorkload()
    workload.consumers = 0
    let client = LedgerClient.Configuration(
      workload: workload, ledgers: ledgers, clients: Membership([writer, heir]))
    var cluster = try ScriptedCluster<LedgerMachine>(
      LedgerMachine.Configuration(
        ledgers.bookies.nodes, play: ledgers,
        and: [n5], play: ledgers,
        and: [writer, heir], play: client, others: client),
      members: [n1, n2, n3, n4, n5, writer, heir])
    try fire(.think, at: writer, &cluster)
    try cluster.settle()
    return cluster
  }

  private func fire(
    _ timer: LedgerAuthor.Timer, at node: NodeID, _ cluster: inout ScriptedCluster<LedgerMachine>
  ) throws {
    try cluster.fire(.init(rawValue: timer.rawValue), at: node)
  }

  /// Who keeps the entries to come, as the metadata say.
  private func bookies(_ cluster: ScriptedCluster<LedgerMachine>) -> [NodeID] {
    cluster.deeds.compactMap {
      if case .decided(let ledger, _) = $0 { ledger.bookies } else { nil }
    }
    .last ?? []
  }

  /// A bookie gets what a client has sent, writes it down, and answers.
  private func ask(
    _ bookie: NodeID, _ client: NodeID, _ cluster: inout ScriptedCluster<LedgerMachine>
  ) throws {
    try cluster.deliver(from: client, to: bookie)
    if cluster.isUp(bookie), cluster.needsSync(bookie) { try cluster.sync(bookie) }
    try cluster.deliver(from: bookie, to: client)
  }

  private func breaks(
    _ defect: LedgerDefects, _ property: String = "closed-with-all",
    in script: (inout ScriptedCluster<LedgerMachine>, [NodeID]) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var cluster = try cluster(isPlanted ? defect : [])
      // The first entry is on its way to all bookies.
      try fire(.think, at: writer, &cluster)
      try script(&cluster, bookies(cluster))
    }
  }

  /// Another author takes the log; it speaks to the metadata, and its questions to bookies wait.
  private func take(_ cluster: inout ScriptedCluster<LedgerMachine>) throws {
    try fire(.think, at: heir, &cluster)
    try cluster.settle([n5, heir])
  }

  @Test func `an entry is confirmed after its ledger was closed, by a bookie that was only asked`()
    throws
  {
    #expect(
      try breaks(.unfencedRead) { cluster, bookies in
        try cluster.deliver(from: writer, to: bookies[0])
        try cluster.sync(bookies[0])
        try take(&cluster)
        cluster.drop(from: heir, to: bookies[2])
        for bookie in bookies.prefix(2) { try ask(bookie, heir, &cluster) }
        for bookie in bookies.suffix(2) { try ask(bookie, heir, &cluster) }
        try cluster.settle([n5, heir])
        try cluster.deliver(from: bookies[0], to: writer)
        try ask(bookies[2], writer, &cluster)
      })
  }

  @Test func `an entry is where nobody looks for it`() throws {
    #expect(
      try breaks(.deferredChange, "kept-by-enough") { cluster, bookies in
        try ask(bookies[0], writer, &cluster)
        for bookie in bookies.dropFirst() { cluster.drop(from: writer, to: bookie) }
        // It does without a silent bookie, and the metadata do not hear of that.
        try fire(.retry, at: writer, &cluster)
        cluster.drop(from: writer, to: n5)
        for spare in [n1, n2, n3, n4] where !bookies.contains(spare) {
          try ask(spare, writer, &cluster)
        }
        for bookie in bookies { cluster.drop(from: writer, to: bookie) }
        try take(&cluster)
        for _ in 1...2 { for bookie in bookies.dropFirst() { try ask(bookie, heir, &cluster) } }
        try cluster.settle([n5, heir])
      })
  }

  @Test func `a bookie with a new disk says that there was nothing`() throws {
    #expect(
      try breaks(.trustedAmnesia) { cluster, bookies in
        for bookie in bookies.prefix(2) { try ask(bookie, writer, &cluster) }
        cluster.drop(from: writer, to: bookies[2])
        cluster.wipe(bookies[0])
        try cluster.restart(bookies[0])
        try take(&cluster)
        for _ in 1...2 {
          for bookie in [bookies[0], bookies[2]] { try ask(bookie, heir, &cluster) }
        }
        try cluster.settle([n5, heir])
      })
  }

  @Test func `whoever closes a ledger saves what may have been confirmed`() throws {
    var cluster = try cluster([])
    try fire(.think, at: writer, &cluster)
    try ask(bookies(cluster)[0], writer, &cluster)
    for bookie in bookies(cluster).dropFirst() { cluster.drop(from: writer, to: bookie) }
    try fire(.think, at: heir, &cluster)
    try cluster.settle([n1, n2, n3, n4, n5, heir])
    let ends = cluster.deeds.compactMap { deed in
      if case .decided(let ledger, _) = deed { ledger.end } else { nil }
    }
    #expect(ends == [EntryNumber(1)])
  }

  @Test func `values that do not fit together are refused`() {
    var ledgers = LedgerConfiguration(bookies: .first(3), metadata: n5)
    #expect(ledgers.complaint == nil)
    ledgers.ackQuorum = 4
    #expect(ledgers.complaint?.option == "ack_quorum")
    ledgers.writeQuorum = 4
    #expect(ledgers.complaint?.option == "write_quorum")
  }
}

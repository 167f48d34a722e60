import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

/// One schedule for each known bug of brokers: it shows with the bug, and not without.
struct LogBrokerDefectTests {
  /// The rule that a script breaks with a defect and keeps without it.
  private func breaks(
    _ property: String, _ defect: LogBrokerDefects,
    configure: (inout BrokerConfiguration) -> Void = { _ in },
    in script: (inout LogScript) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var cluster = try LogScript(planting: isPlanted ? defect : [], configure)
      #expect(cluster.leader == n1)
      #expect(cluster.inSync.sorted() == [n1, n2, n3])
      try script(&cluster)
    }
  }

  @Test func `a follower drops what its leader has not yet called committed`() throws {
    #expect(
      try breaks("in-sync-is-complete", .truncatesToWatermark) { cluster in
        try cluster.write(to: n1)
        // Both followers have the record, and have not heard that it counts.
        cluster.nodes.crash(n1)
        try cluster.pass(.milliseconds(400), among: [n2, n3, n4])
      })
  }

  @Test func `a truncation is told with the high watermark and inclusive offsets`() throws {
    var cluster = try LogScript(planting: .truncatesToWatermark, isNarrated: true)
    cluster.nodes.ignoredProperty = "in-sync-is-complete"
    try cluster.write(to: n1)
    cluster.nodes.crash(n1)
    try cluster.pass(.milliseconds(400), among: [n2, n3, n4])
    let note = try #require(cluster.nodes.log.first { $0.hasPrefix("n3 truncates") })
    #expect(note.contains("to offset 0, with its high watermark at 0"))
    #expect(note.hasSuffix("at offset 0 of events-0"))
  }

  @Test func `a follower keeps records of an epoch that its leader never had`() throws {
    #expect(
      try breaks("equal-logs", .endWithoutEpoch) { cluster in
        // n3 has three records of the first epoch, and n2 has one of them.
        try cluster.write(to: n1)
        for _ in 1...2 { try cluster.write(to: n1, among: [n1, n3, n4]) }
        cluster.nodes.crash(n1)
        cluster.nodes.dropAll()
        try cluster.pass(.milliseconds(400), among: [n2, n4])
        // It writes one of the second epoch, which nobody gets.
        try cluster.write(to: n2, .leader, by: 2, among: [n2])
        cluster.nodes.crash(n2)
        try cluster.pass(.milliseconds(400), among: [n3, n4])
        try cluster.write(to: n3, .leader, by: 3, among: [n3])
        try cluster.restart(n2)
        try cluster.pass(.milliseconds(400), among: [n2, n3, n4])
      })
  }

  @Test func `a broker leads that has missed what counts`() throws {
    #expect(
      try breaks("committed-survives", .uncleanElection) { cluster in
        cluster.nodes.crash(n3)
        try cluster.pass(.milliseconds(400), among: [n1, n2, n4])
        try cluster.write(to: n1, among: [n1, n2, n4])
        cluster.nodes.crash(n1)
        cluster.nodes.crash(n2)
        try cluster.restart(n3)
        try cluster.pass(.milliseconds(600), among: [n3, n4])
      })
  }

  @Test func `a producer that waits for all is answered by one`() throws {
    #expect(
      try breaks("acknowledged-counts", .leaderAcknowledges) { cluster in
        try cluster.write(to: n1, among: [n1])
      })
  }

  @Test func `the last replica in sync leads without the end of its log`() throws {
    let flushesLate = { (configuration: inout BrokerConfiguration) in
      configuration.flush = .inBackground
      configuration.flushInterval = .seconds(60)
    }
    #expect(
      try breaks("in-sync-is-complete", .lastReplicaStanding, configure: flushesLate) { cluster in
        cluster.unsynced = n1
        try cluster.write(to: n1)
        cluster.nodes.crash(n2)
        cluster.nodes.crash(n3)
        try cluster.pass(.milliseconds(400), among: [n1, n4])
        cluster.nodes.losePower(n1)
        cluster.unsynced = nil
        try cluster.restart(n1)
        try cluster.pass(.milliseconds(400), among: [n1, n4])
      })
  }

  @Test func `a replica is in sync by what it had on its lost disk`() throws {
    #expect(
      try breaks("in-sync-is-complete", .zombieInSync) { cluster in
        try cluster.write(to: n1)
        cluster.nodes.crash(n3)
        try cluster.pass(.milliseconds(400), among: [n1, n2, n4])
        try cluster.write(to: n1, among: [n1, n2, n4])
        // It catches up, and its leader wants it to be in sync; the controller does not hear of that yet.
        try cluster.restart(n3)
        try cluster.pass(.milliseconds(50), among: [n3, n4])
        try cluster.nodes.deliver(from: n4, to: n1)
        try cluster.settle([n1, n3])
        cluster.nodes.wipe(n3)
        try cluster.restart(n3)
        try cluster.pass(.milliseconds(50), among: [n3, n4])
        try cluster.settle([n1, n4])
      })
  }

  @Test func `a new leader writes again what it has`() throws {
    #expect(
      try breaks("written-once", .lostProducerState) { cluster in
        let batch = cluster.nextBatch()
        try cluster.send(batch, to: n1)
        try cluster.settle()
        cluster.nodes.crash(n1)
        try cluster.pass(.milliseconds(400), among: [n2, n3, n4])
        let successor = try #require(cluster.leader)
        try cluster.send(batch, to: successor)
        try cluster.settle([n2, n3, n4])
      })
  }

  @Test func `batches are written as they come`() throws {
    #expect(
      try breaks("written-once", .ignoredSequence) { cluster in
        let batches = [cluster.nextBatch(), cluster.nextBatch()]
        for batch in batches.reversed() { try cluster.send(batch, to: n1) }
        try cluster.settle()
      })
  }

  @Test func `a consumer sees a record that nobody else has`() throws {
    #expect(
      try breaks("shown-counts", .readPastWatermark) { cluster in
        try cluster.write(to: n1, among: [n1])
        try cluster.read(from: n1)
      })
  }
}

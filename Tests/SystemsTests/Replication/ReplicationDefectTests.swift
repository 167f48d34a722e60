import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Replication
@testable import Workloads

/// One schedule for each known bug of replication: it shows with the bug, and not without.
struct ReplicationDefectTests {
  private func write(_ value: Int64) -> DatabaseAction { .write(key: 1, value: value) }

  /// The rule that a script breaks with a defect and keeps without it.
  private func breaks(
    _ property: String, _ defect: ReplicationDefects,
    configure: (inout ReplicaConfiguration) -> Void = { _ in },
    in script: (inout ReplicaCluster) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var cluster = try ReplicaCluster.led {
        configure(&$0)
        $0.defects = isPlanted ? defect : []
      }
      #expect(cluster.leaders() == [n1])
      try script(&cluster)
    }
  }

  @Test func `a record is acknowledged before anyone else has it`() throws {
    #expect(
      try breaks("committed-is-copied", .localAcknowledgement) { cluster in
        try cluster.ask(write(7), of: n1)
        try cluster.settle([n1])
      })
  }

  @Test func `a leader whose lease is over goes on`() throws {
    let isAsync = { (configuration: inout ReplicaConfiguration) in
      configuration.acknowledgement = .leaderOnly
    }
    #expect(
      try breaks("one-leader-at-a-time", .noFence, configure: isAsync) { cluster in
        try cluster.pass(.milliseconds(400), among: [n2, n3])
        let successor = try #require(cluster.leaders(among: [n2, n3]).first)
        try cluster.ask(write(8), of: successor, user: 2)
        try cluster.settle([n2, n3])
        try cluster.ask(write(9), of: n1)
        try cluster.settle([n1])
      })
  }

  @Test(arguments: [false, true])
  func `an identifier is given out again after a failover`(isPlanted: Bool) throws {
    var cluster = try ReplicaCluster.led {
      $0.acknowledgement = .leaderOnly
      $0.defects = isPlanted ? .reusedIdentifiers : []
    }
    let first = try cluster.register(at: n1)
    try cluster.settle([n1])
    try cluster.pass(.milliseconds(400), among: [n2, n3])
    let successor = try #require(cluster.leaders(among: [n2, n3]).first)
    let second = try cluster.register(at: successor)
    try cluster.settle([n2, n3])
    let answers = try [first, second].map { try #require(cluster.answer(to: $0)).body }
    #expect((answers[0] == answers[1]) == isPlanted)
  }

  @Test func `a leader does without a follower that may still be elected`() throws {
    let degrades = { (configuration: inout ReplicaConfiguration) in
      configuration.acknowledgement = .sync
      configuration.onLostFollower = .degrade
      configuration.lease = .seconds(1)
    }
    #expect(
      try breaks("committed-is-copied", .silentDegradation, configure: degrades) { cluster in
        // Nobody is heard for a while, and the lease is not renewed meanwhile.
        cluster.servers.now = cluster.servers.now + .milliseconds(200)
        try cluster.servers.fire(.tick, at: n1)
        try cluster.settle([n1])
        try cluster.ask(write(7), of: n1)
        try cluster.settle([n1])
        try cluster.pass(.seconds(3), among: [n2, n3])
      })
  }

  @Test func `a record is shown that waits for its copies`() throws {
    #expect(
      try breaks("acknowledged-survives", .shownBeforeCopied) { cluster in
        try cluster.ask(write(7), of: n1)
        try cluster.ask(.read(key: 1), of: n1, user: 2)
        try cluster.pass(.milliseconds(400), among: [n2, n3])
      })
  }

  @Test func `a wait for copies that is given up counts as success`() throws {
    #expect(
      try breaks("acknowledged-is-copied", .cancelledWaitCommits) { cluster in
        try cluster.ask(write(7), of: n1)
        try cluster.pass(.milliseconds(300), among: [n1])
      })
  }

  @Test func `the latest clock wins an election against a longer log`() throws {
    #expect(
      try breaks("acknowledged-survives", .newestClockWins) { cluster in
        cluster.servers.setWallClock(of: n1, to: .seconds(60))
        try cluster.ask(write(7), of: n1)
        try cluster.pass(.milliseconds(400), among: [n2, n3])
        let successor = try #require(cluster.leaders(among: [n2, n3]).first)
        try cluster.ask(write(8), of: successor, user: 2)
        try cluster.settle([n2, n3])
        cluster.servers.crash(successor)
        try cluster.pass(.milliseconds(600), among: [n1, successor == n2 ? n3 : n2])
      })
  }

  @Test func `a leader that is deposed tells who waits that all is done`() throws {
    #expect(
      try breaks(
        "acknowledged-is-copied", .lostConnectionSucceeds, configure: { $0.patience = .seconds(9) }
      ) { cluster in
        try cluster.ask(write(7), of: n1)
        try cluster.pass(.milliseconds(400), among: [n2, n3])
        cluster.servers.dropAll()
        try cluster.pass(.milliseconds(100))
      })
  }

  @Test func `a deposed leader follows without looking where the logs part`() throws {
    let isAsync = { (configuration: inout ReplicaConfiguration) in
      configuration.acknowledgement = .leaderOnly
    }
    #expect(
      try breaks("equal-logs", .noRewind, configure: isAsync) { cluster in
        try cluster.ask(write(7), of: n1)
        try cluster.settle([n1])
        try cluster.pass(.milliseconds(400), among: [n2, n3])
        let successor = try #require(cluster.leaders(among: [n2, n3]).first)
        for value in 1...3 { try cluster.ask(write(Int64(value)), of: successor, user: 2) }
        cluster.servers.dropAll()
        try cluster.pass(.milliseconds(300))
      })
  }

  @Test(arguments: [false, true])
  func `a follower answers a session that has seen more`(isPlanted: Bool) throws {
    var cluster = try ReplicaCluster(.none) {
      $0.followersAnswer = true
      $0.defects = isPlanted ? .ignoredToken : []
    }
    try cluster.settle()
    let request = try cluster.ask(write(7), of: n1)
    try cluster.settle([n1, n2])
    let token = try #require(cluster.answer(to: request)).token
    let read = try cluster.ask(.read(key: 1), of: n3, seen: token)
    try cluster.settle([n3])
    #expect((cluster.answer(to: read) != nil) == isPlanted)
    try cluster.settle()
    #expect(cluster.answer(to: read)?.body == .contents(isPlanted ? [] : [7]))
  }

  @Test(arguments: [false, true])
  func `a session does not remember what it has read`(isPlanted: Bool) throws {
    var cluster = try ReplicaCluster(.none) { $0.defects = isPlanted ? .forgottenReads : [] }
    try cluster.settle()
    let read = try cluster.ask(.read(key: 1), of: n1)
    try cluster.settle()
    let token = try #require(cluster.answer(to: read)).token
    #expect((token[0] == .start) == isPlanted)
  }

  @Test(arguments: [false, true])
  func `an answer does not tell what led to it in another shard`(isPlanted: Bool) throws {
    var cluster = try ReplicaCluster(.none) { $0.defects = isPlanted ? .forgottenCauses : [] }
    try cluster.settle()
    let question = LogPlace(epoch: Epoch(1), position: LogPosition(5))
    var seen = ReplicationToken()
    seen.see(question, of: 1)
    try cluster.ask(write(7), of: n1, seen: seen)
    try cluster.settle()
    let read = try cluster.ask(.read(key: 1), of: n1, user: 2)
    try cluster.settle()
    let token = try #require(cluster.answer(to: read)).token
    #expect(token[1] == (isPlanted ? .start : question))
  }

  @Test func `a statement is carried out anew by every server`() throws {
    #expect(
      try breaks("equal-state", .shippedStatements) { cluster in
        for _ in 1...3 { _ = try cluster.register(at: n1) }
        try cluster.settle()
        try cluster.pass(.milliseconds(50))
      })
  }
}

import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Replication
@testable import Workloads

/// How records are copied, and what comes of servers that were away.
struct LeaderAndFollowersTests {
  private func write(_ value: Int64) -> DatabaseAction { .write(key: 1, value: value) }

  @Test func `logs are equal up to where an epoch begins at different places`() {
    var (old, new) = (EpochHistory(), EpochHistory())
    old.append(Epoch(1), at: LogPosition(1))
    new.append(Epoch(1), at: LogPosition(1))
    new.append(Epoch(2), at: LogPosition(5))
    let shared = { (end: UInt64, other: UInt64) in
      old.shared(upTo: LogPosition(end), with: new, upTo: LogPosition(other)).number
    }
    #expect(shared(9, 7) == 4)
    #expect(shared(3, 7) == 3)
    #expect(old.shared(upTo: LogPosition(9), with: old, upTo: LogPosition(8)).number == 8)
    #expect(old.shared(upTo: LogPosition(9), with: EpochHistory(), upTo: .start) == .start)
  }

  @Test func `a follower that was away for long begins from a snapshot`() throws {
    var cluster = try ReplicaCluster(.none) { $0.retained = 4 }
    try cluster.settle([n1, n2])
    for value in 1...20 {
      try cluster.ask(write(Int64(value)), of: n1)
      try cluster.settle([n1, n2])
    }
    cluster.servers.dropAll()
    try cluster.pass(.milliseconds(200))
    #expect(cluster.servers[n3].log.base.position > .start)
    #expect(cluster.servers[n3].shown.contents(for: .read(key: 1)) == [20])
  }

  @Test func `a server finds in its journal what it had, after snapshots too`() throws {
    var cluster = try ReplicaCluster(.none) { $0.retained = 4 }
    for value in 1...21 {
      try cluster.ask(write(Int64(value)), of: n1)
      try cluster.settle()
    }
    let end = cluster.servers[n2].log.end
    cluster.servers.losePower(n2)
    try cluster.servers.restart(n2)
    try cluster.servers.sync(n2)
    #expect(cluster.servers[n2].log.end == end)
    try cluster.pass(.milliseconds(100))
    #expect(cluster.servers[n2].shown.contents(for: .read(key: 1)) == [21])
  }

  @Test func `a deposed leader drops what nobody else has, and says so`() throws {
    var cluster = try ReplicaCluster.led { $0.acknowledgement = .leaderOnly }
    let lost = try cluster.ask(write(7), of: n1)
    try cluster.settle([n1])
    #expect(cluster.answer(to: lost)?.body == .done)
    try cluster.pass(.milliseconds(400), among: [n2, n3])
    cluster.servers.dropAll()
    try cluster.pass(.milliseconds(200))
    #expect(cluster.servers[n1].shown.contents(for: .read(key: 1)).isEmpty)
    let reports = cluster.servers.deeds.filter { if case .rewound = $0 { true } else { false } }
    #expect(reports.count == 1)
  }

  @Test func `a write that is asked for twice happens once`() throws {
    var cluster = try ReplicaCluster(.none)
    try cluster.settle()
    for attempt in 1...2 {
      let request = DatabaseRequest(
        id: RequestID(UInt64(attempt)), user: UserID(1), sequence: 1,
        action: .increment(key: 1, amount: 5), token: ReplicationToken())
      try cluster.servers.hand(.request(request), from: client, to: n1)
      try cluster.settle()
      #expect(cluster.answer(to: request.id)?.body == .done)
    }
    #expect(cluster.servers[n1].shown.contents(for: .read(key: 1)) == [5])
  }

  @Test func `the directory knows of a lost follower before anyone is answered without it`() throws
  {
    var cluster = try ReplicaCluster.led {
      $0.acknowledgement = .sync
      $0.onLostFollower = .degrade
    }
    try cluster.ask(write(7), of: n1)
    try cluster.settle([n1, n2])
    #expect(cluster.replies.isEmpty)
    try cluster.pass(.milliseconds(200), among: [n1, n2])
    #expect(cluster.directory.answer(.init(shard: 0)).tenure?.rule.members == [n1, n2])
    #expect(cluster.replies.count == 1)
    cluster.servers.dropAll()
    try cluster.pass(.milliseconds(300))
    #expect(cluster.directory.answer(.init(shard: 0)).tenure?.rule.members == [n1, n2, n3])
  }

  @Test func `the last server may follow the one before it`() throws {
    var cluster = try ReplicaCluster(.none) { $0.cascading = 1 }
    try cluster.settle([n1, n2])
    try cluster.ask(write(7), of: n1)
    try cluster.settle([n1, n2])
    cluster.servers.dropAll()
    try cluster.pass(.milliseconds(200), among: [n2, n3])
    #expect(cluster.servers[n3].shown.contents(for: .read(key: 1)) == [7])
  }

  @Test func `a monitor promotes the furthest server that it hears`() throws {
    var monitor = try ScriptedCluster<Monitor>(
      Monitor.Configuration(shards: [[n1, n2, n3]]), members: [n5])
    let hear = { (monitor: inout ScriptedCluster<Monitor>, node: NodeID, position: UInt64) in
      let last = LogPlace(epoch: Epoch(1), position: LogPosition(position))
      let standing = Standing(
        id: RequestID(1), last: last, written: LocalTime(nanoseconds: 0), incarnation: 0)
      try monitor.hand(.standing(standing), from: node, to: n5)
    }
    let appointed = { (monitor: inout ScriptedCluster<Monitor>) -> NodeID? in
      try monitor.fire(.tick, at: n5)
      return monitor.takeOutgoing().compactMap { letter in
        if case .appointment(let appointment) = letter.message { appointment.leader } else { nil }
      }.last
    }
    try hear(&monitor, n1, 9)
    #expect(try appointed(&monitor) == n1)
    monitor.now = .milliseconds(300)
    try hear(&monitor, n2, 5)
    try hear(&monitor, n3, 8)
    #expect(try appointed(&monitor) == n3)
  }
}

/// Every rule has been seen to fire; most do in `ReplicationDefectTests`.
struct ReplicationRuleTests {
  private func broken(_ script: () throws -> Void) throws -> String? {
    do {
      try script()
      return nil
    } catch let violation as InvariantViolation {
      return violation.property
    }
  }

  @Test func `two leaders of one epoch are noticed`() throws {
    var cluster = try ReplicaCluster(.monitor)
    let property = try broken {
      for node in [n1, n2] {
        let appointment = Appointment(epoch: Epoch(1), leader: node, incarnation: 0)
        try cluster.servers.hand(.appointment(appointment), from: n5, to: node)
      }
    }
    #expect(property == "one-leader-per-epoch")
  }

  @Test func `an acknowledged record that nobody reports is missed`() throws {
    var cluster = try ReplicaCluster.led { $0.acknowledgement = .leaderOnly }
    try cluster.ask(.write(key: 1, value: 7), of: n1)
    try cluster.settle([n1])
    try cluster.pass(.milliseconds(400), among: [n2, n3])
    #expect(try broken { try cluster.servers.rules?.observeEnd() } == "loss-is-reported")
  }

  @Test func `a leader that takes up its office after the next has answered need not know more`()
    throws
  {
    var cluster = try ReplicaCluster(.coordinated)
    try cluster.serve(cluster.servers.takeOutgoing()[0])
    try cluster.servers.settle()
    // The claim of n1 is entered, and the answer is held back.
    let claim = try #require(cluster.servers.takeOutgoing().first)
    let late = cluster.reply(to: claim)
    try cluster.pass(.milliseconds(500), among: [n2, n3])
    let write = try cluster.ask(.write(key: 1, value: 7), of: #require(cluster.leaders().last))
    try cluster.settle([n2, n3])
    #expect(cluster.answer(to: write)?.body == .done)
    try cluster.servers.hand(#require(late), from: claim.recipient, to: n1)
    #expect(cluster.leaders().first == n1)
  }

  @Test func `a follower that never catches up is noticed`() throws {
    var cluster = try ReplicaCluster(.none)
    try cluster.settle([n1, n2])
    try cluster.ask(.write(key: 1, value: 7), of: n1)
    try cluster.settle([n1, n2])
    cluster.servers.rules?.observeHeal()
    #expect(try broken { try cluster.servers.rules?.observeEnd() } == "caught-up")
  }
}

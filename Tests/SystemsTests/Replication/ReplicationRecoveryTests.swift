import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Replication
@testable import Workloads

/// Schedules for the known bugs that need a restart or a former leader.
struct ReplicationRecoveryTests {
  private func write(_ value: Int64) -> DatabaseAction { .write(key: 1, value: value) }

  /// Delivers among all servers while only the followers sync.
  private func settleFollowers(_ cluster: inout ReplicaCluster) throws {
    for _ in 1...3 {
      for node in [n2, n3] {
        try cluster.servers.deliver(from: n1, to: node)
        try cluster.servers.sync(node)
        try cluster.servers.deliver(from: node, to: n1)
      }
    }
  }

  @Test func `a leader without failover commits what its own disk lacks`() throws {
    #expect(
      try expect("committed-is-copied") { isPlanted in
        var cluster = try ReplicaCluster(.none) { $0.defects = isPlanted ? .ownCopyNotAwaited : [] }
        try cluster.settle()
        try cluster.ask(write(7), of: n1)
        try settleFollowers(&cluster)
      })
  }

  @Test func `a power loss keeps a snapshot without the records behind it`() throws {
    #expect(
      try expect("recovers-its-log") { isPlanted in
        var cluster = try ReplicaCluster(.none) {
          $0.retained = 2
          $0.defects = isPlanted ? .tornRewrite : []
        }
        try cluster.settle()
        for user: UInt64 in 1...2 { try cluster.ask(write(7), of: n1, user: user) }
        try cluster.servers.sync(n1)
        let end = cluster.servers.journalEnd(of: n1)
        try cluster.servers.deliver(from: n1, to: n2)
        try cluster.servers.sync(n2)
        try cluster.servers.deliver(from: n2, to: n1)
        try cluster.servers.sync(n1, upTo: JournalPosition(end.count + 1))
        for _ in 1...2 {
          cluster.servers.losePower(n1)
          try cluster.servers.restart(n1)
          try cluster.servers.sync(n1)
        }
      })
  }

  @Test func `a former leader rewinds a follower that has not heard of the election`() throws {
    #expect(
      try expect("committed-stays") { isPlanted in
        var cluster = try ReplicaCluster.led { $0.defects = isPlanted ? .rewindByDeposed : [] }
        try cluster.ask(write(7), of: n1)
        try settleFollowers(&cluster)
        cluster.servers.losePower(n1)
        for _ in 1...16 {
          try cluster.pass(.milliseconds(25), among: [n2])
          try cluster.settle([n2], alsoDelivering: [n3])
        }
        try cluster.servers.restart(n1)
        try cluster.settle([n1])
        try cluster.servers.fire(.tick, at: n3)
        try cluster.servers.settle([n1, n3])
      })
  }

  @Test func `a late claim of an earlier life does not lengthen a lease`() throws {
    var cluster = try ReplicaCluster(.coordinated)
    let looks = cluster.servers.takeOutgoing()
    try cluster.serve(looks[0])
    try cluster.servers.settle()
    let straggler = try #require(cluster.servers.takeOutgoing().first)
    cluster.servers.crash(n1)
    try cluster.servers.restart(n1)
    // The new life finds no entry and polls; then the old claim is entered, and the others see it.
    for letter in cluster.servers.takeOutgoing() + [straggler] + looks.dropFirst() {
      try cluster.serve(letter)
    }
    cluster.servers.now = .milliseconds(150)
    try cluster.settle()
    #expect(cluster.leaders() == [n1])
    try cluster.pass(.milliseconds(150), among: [n2, n3])
    #expect(cluster.leaders(among: [n2, n3]).count == 1)
    let read = try cluster.ask(.read(key: 1), of: n1)
    try cluster.settle([n1])
    #expect(cluster.answer(to: read) == nil)
  }

  @Test(arguments: [false, true])
  func `a server hears of its epoch before its appointment`(isPlanted: Bool) throws {
    var cluster = try ReplicaCluster(.monitor) { $0.defects = isPlanted ? .ignoredAppointment : [] }
    let first = Appointment(epoch: Epoch(1), leader: n1, incarnation: 0)
    let second = Appointment(epoch: Epoch(2), leader: n2, incarnation: 0)
    for node in [n1, n2] { try cluster.servers.hand(.appointment(first), from: n5, to: node) }
    try cluster.settle()
    try cluster.servers.hand(.appointment(second), from: n5, to: n1)
    try cluster.pass(.milliseconds(25))
    try cluster.servers.hand(.appointment(second), from: n5, to: n2)
    #expect(cluster.leaders() == (isPlanted ? [] : [n2]))
  }

  @Test(arguments: [false, true])
  func `a follower that is still catching up answers a read`(isPlanted: Bool) throws {
    var cluster = try ReplicaCluster(.none) {
      ($0.followersAnswer, $0.retained) = (true, 4)
      $0.defects = isPlanted ? .readsBeforeCatchUp : []
    }
    for value in 1...5 {
      try cluster.settle([n1, n2])
      try cluster.ask(write(Int64(value)), of: n1)
    }
    try cluster.settle([n1, n2])
    try cluster.servers.deliver(from: n3, to: n1)
    try cluster.servers.deliver(from: n1, to: n3)
    let read = try cluster.ask(.read(key: 1), of: n3)
    try cluster.settle()
    #expect(cluster.answer(to: read)?.body == .contents(isPlanted ? [3] : [5]))
  }
}

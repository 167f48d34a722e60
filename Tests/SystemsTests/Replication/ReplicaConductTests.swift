import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Replication
@testable import Workloads

/// Each rule fires on a message or a deed that no correct server makes, and not on its correct twin.
struct ReplicaConductTests {
  private let write = DatabaseAction.write(key: 1, value: 7)

  /// A fixed leader that has committed its first record, and shipped a write that nobody has synced.
  private func writing(
    configure: (inout ReplicaConfiguration) -> Void = { _ in }
  ) throws -> ReplicaCluster {
    var cluster = try ReplicaCluster(.none, configure: configure)
    try cluster.settle()
    try cluster.ask(write, of: n1)
    try cluster.servers.deliver(from: n1, to: n2)
    return cluster
  }

  /// A fetch that reports the whole log of a server.
  private func fetch(of server: Replica) -> ReplicationMessage {
    .fetch(
      Fetch(
        id: RequestID(.max), epoch: server.epoch, history: server.log.history, end: server.log.end,
        committed: server.committed))
  }

  /// An answer without records to the open fetch of a server.
  private func shipment(to server: Replica, committed: UInt64) throws -> ReplicationMessage {
    .shipment(
      Shipment(
        id: try #require(server.fetching).id, epoch: server.epoch,
        committed: LogPosition(committed), age: .zero, content: .records([])))
  }

  @Test func `a follower reports a record before its sync`() throws {
    #expect(
      try expect("reported-is-durable") { isPlanted in
        var cluster = try writing()
        if !isPlanted { try cluster.servers.sync(n2) }
        let message = fetch(of: cluster.servers[n2])
        cluster.servers.rules?.observeSend(of: message, from: n2, to: n1)
        try cluster.servers.fire(.tick, at: n2)
      })
  }

  @Test func `a leader counts a copy that its follower has not reported`() throws {
    #expect(
      try expect("copies-are-reported") { isPlanted in
        var cluster = try writing()
        if !isPlanted { try cluster.servers.sync(n2) }
        try cluster.servers.hand(fetch(of: cluster.servers[n2]), from: n2, to: n1)
      })
  }

  @Test func `a follower applies a record that waits for its copies`() throws {
    #expect(
      try expect("applied-is-committed") { isPlanted in
        var cluster = try writing()
        let message = try shipment(to: cluster.servers[n2], committed: isPlanted ? 2 : 1)
        try cluster.servers.hand(message, from: n1, to: n2)
      })
  }

  @Test func `a follower takes an old commit position for the current one`() throws {
    #expect(
      try expect("fresh-is-caught-up") { isPlanted in
        var cluster = try writing { $0.mostStale = .seconds(1) }
        if isPlanted { try cluster.settle([n1, n2]) }
        cluster.servers.now = .milliseconds(100)
        try cluster.servers.fire(.tick, at: n3)
        try cluster.servers.hand(shipment(to: cluster.servers[n3], committed: 1), from: n1, to: n3)
      })
  }

  @Test func `a server reads from before what it has shown`() throws {
    #expect(
      try expect("server-never-goes-back") { isPlanted in
        var cluster = try writing { $0.followersAnswer = true }
        try cluster.settle()
        try cluster.ask(.read(key: 1), of: n2)
        cluster.servers.rules?.observe(.read(LogPosition(isPlanted ? 1 : 2)), by: n2)
        try cluster.servers.fire(.tick, at: n2)
      })
  }

  @Test func `a candidate counts answers that nobody sent`() throws {
    #expect(
      try expect("elected-by-quorum") { isPlanted in
        var cluster = try ReplicaCluster(.coordinated)
        try cluster.settle([n1])
        guard isPlanted else { return try cluster.servers.settle() }
        let request = try #require(cluster.servers[n1].candidacy).request
        for node in [n2, n3] {
          let standing = cluster.servers[node].standing(for: request)
          try cluster.servers.hand(.standing(standing), from: node, to: n1)
        }
      })
  }

  @Test func `a restarted server is appointed for the epoch that it has led`() throws {
    #expect(
      try expect("one-leader-per-epoch") { isPlanted in
        var cluster = try ReplicaCluster(.monitor)
        for (life, epoch) in [Epoch(1), Epoch(isPlanted ? 1 : 2)].enumerated() {
          let appointment = Appointment(epoch: epoch, leader: n1, incarnation: life)
          try cluster.servers.hand(.appointment(appointment), from: n5, to: n1)
          cluster.servers.losePower(n1)
          try cluster.servers.restart(n1)
        }
      })
  }

  @Test func `a live follower stays outside a degraded quorum`() throws {
    #expect(
      try expect("quorum-is-restored") { isPlanted in
        var cluster = try ReplicaCluster(.none) {
          ($0.acknowledgement, $0.onLostFollower) = (.sync, .degrade)
        }
        try cluster.settle()
        try cluster.pass(.milliseconds(200), among: [n1, n2])
        cluster.servers.rules?.observeHeal()
        try cluster.pass(.milliseconds(100), among: isPlanted ? [n1, n2] : [n1, n2, n3])
        try cluster.servers.rules?.observeEnd()
      })
  }

  @Test func `a server keeps more records than the rules were told`() throws {
    #expect(
      try expect("log-is-compacted") { isPlanted in
        var cluster = try ReplicaCluster(.none) { $0.retained = isPlanted ? 64 : 2 }
        var told = cluster.servers.configuration
        told.retained = 2
        cluster.servers.rules = ReplicationInvariants(configuration: told, nodeCount: 3)
        for node in [n1, n2, n3] { try cluster.servers.fire(.tick, at: node) }
        try cluster.ask(write, of: n1)
        try cluster.settle()
      })
  }

  @Test func `without its waiver an unfenced leader is caught at its first answer`() throws {
    #expect(
      try expect("lease-is-over") { isEnforced in
        var cluster = try WaiverSwitch.set(to: !isEnforced) {
          Result { try ReplicaCluster.led { $0.defects = .noFence } }
        }.get()
        cluster.servers.now = .seconds(1)
        try cluster.ask(.read(key: 1), of: n1)
      })
  }

  @Test func `rules that are shown no steps leave leases unjudged`() throws {
    #expect(
      try expect("lease-is-over") { isShown in
        let leader = try ReplicaCluster.led().servers[n1]
        var rules = ReplicationInvariants(configuration: leader.configuration, nodeCount: 3)
        let late = LocalTime(nanoseconds: 1_000_000_000)
        if isShown { rules.observe(step: MachineStep(.ofHost, at: n1, now: late)) }
        try rules.requireLease(of: leader, to: "answered a read")
      })
  }
}

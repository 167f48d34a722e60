import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Consensus
@testable import Locks

/// The rules that known bugs waive, or that none of them breaks.
struct LocksRuleTests {
  /// A server with a bug, under rules that know of none.
  private func server(_ defects: LocksDefects) throws -> ScriptedCluster<LockServer> {
    try WaiverSwitch.set(to: false) { Result { try ScriptedCluster.lockServer(defects) } }.get()
  }

  @Test(arguments: [false, true])
  func `a revived session is not in the specification`(isPlanted: Bool) throws {
    var server = try server(isPlanted ? .reviveExpired : [])
    let session = try server.open()
    try server.passDeadlines(at: .milliseconds(310))
    let broken = try rule { try server.keepAlive(session, at: .milliseconds(320)) }
    #expect(broken == (isPlanted ? "service-as-specified" : nil))
  }

  @Test(arguments: [false, true])
  func `a session that the leader forgot outlives the run`(isPlanted: Bool) throws {
    var server = try server(isPlanted ? .forgetsInherited : [])
    _ = try server.open()
    server.rules?.observeHeal()
    try server.leadAgain(at: .milliseconds(200))
    try server.passDeadlines(at: .seconds(9))
    let broken = try rule { try server.rules?.observeEnd() }
    #expect(broken == (isPlanted ? "silent-session-expires" : nil))
  }

  @Test(arguments: [false, true])
  func `an ephemeral entry needs its session`(isOrphaned: Bool) throws {
    var server = try ScriptedCluster.lockServer()
    let session = try server.open()
    let write = EntryWrite(name: EntryName(4), value: 1, expected: nil, isEphemeral: true)
    try server.ask(.put(write), session, 1)
    var (machine, service) = (server.machine, server.machine.service)
    if isOrphaned { service.sessions[session] = nil }
    let empty = Recovery(records: [], incarnation: 0)
    machine.embedded = Embedded(
      try Raft(id: n1, configuration: server.configuration.raft, recovery: empty, from: service))
    var rules = LocksInvariants(configuration: server.configuration, nodeCount: 1)
    let broken = try rule { try rules.observe(machine, at: n1, synced: .start) }
    #expect(broken == (isOrphaned ? "ephemeral-entry-has-session" : nil))
  }

  @Test func `a bug waives only the rules that it breaks on its way`() throws {
    let waivers = try ScriptedCluster.lockServer(.forgetsInherited).rules?.caveats.waivers
    #expect(waivers?.map(\.rule) == ["silent-session-expires"])
    #expect(try ScriptedCluster.lockServer(.watchFromPresent).rules?.caveats.waivers == [])
  }

  @Test(arguments: [false, true])
  func `a lease counts from the request`(isPlanted: Bool) throws {
    var (holder, leases) = (HolderOnStrings(isPlanted ? .expiryFromReply : []), SessionLeases())
    var counts = RuleCounts<TokenRule>()
    holder.acquire()
    let id = try #require(holder.client.call?.request)
    for message in holder.sent { leases.observeSend(of: message, from: n5, to: n1) }
    let reply = ServiceReply<LockService>(id: id, body: .response(.opened(LockSessionID(1))))
    leases.observeSend(of: .raft(.reply(reply)), from: n1, to: n5)
    holder.node.now = .milliseconds(200)
    holder.answer(.opened(LockSessionID(1)))
    let broken = try rule { try leases.judge(holder.client, at: n5, &counts) }
    #expect(broken == (isPlanted ? "lease-from-request" : nil))
  }

  @Test(arguments: [(1, nil), (2, "barrier-opens")] as [(Int64, String?)])
  func `a barrier moves after the heal`(seconds: Int64, slug: String?) throws {
    var barrier = BarrierRules(RecipeWorkload(.barrier))
    barrier.heal()
    barrier.settle(at: .start)
    #expect(try rule { try barrier.judgeEnd(at: .start + .seconds(seconds)) } == slug)
  }
}

/// The rules at a storage.
struct FencedStorageRuleTests {
  private typealias Script = ScriptedCluster<Storage<LocksMessage>>

  @Test func `two holders share a token`() throws {
    var storage = try Script(alone: .init())
    try storage.ask(.read, holder: n4, token: 1)
    let broken = try rule { try storage.ask(.read, holder: n5, token: 1, sequence: 2) }
    #expect(broken == "one-holder-per-token")
  }

  @Test func `a reply overtakes its record`() throws {
    var storage = try Script(alone: .init())
    try storage.ask(.write(1), holder: n4, token: 1, syncs: false)
    let reply = StorageReply(id: RequestID(1), body: .written)
    storage.rules?.observeSend(of: .storageReply(reply), from: n1, to: n4)
    #expect(try rule { try storage.sync(n1, upTo: .start) } == "storage-syncs-before-reply")
  }

  @Test func `a storage has another value than was written`() throws {
    var (storage, other) = (try Script(alone: .init()), try Script(alone: .init()))
    try storage.ask(.write(1), holder: n4, token: 1)
    try other.ask(.write(2), holder: n4, token: 1)
    let broken = try rule {
      try storage.rules?.observe(other.machine, at: n1, synced: JournalPosition(1))
    }
    #expect(broken == "storage-keeps-what-it-served")
  }
}

/// The rules of Redlock: the stores `n1` to `n3`, the storage `n4` and the worker `n5`.
struct RedlockRuleTests {
  private typealias Script = ScriptedCluster<RedlockMachine>

  /// A cluster whose worker has asked for the lock, under rules that waive nothing.
  private func cluster(_ defects: RedlockDefects = []) throws -> Script {
    var (store, holder) = (
      RedlockStore.Configuration(), RedlockClient.Configuration(stores: .first(3))
    )
    (store.defects, holder.defects) = (defects, defects)
    var workload = CriticalSectionWorkload()
    workload.locks = 1
    let worker = Worker<RedlockClient>.Configuration(
      workload: workload, holder: holder, storages: [n4], clients: Membership([n5]))
    let configuration = RedlockMachine.Configuration(
      [n1, n2, n3], play: store, and: [n4], play: .init(), others: worker)
    var cluster = try WaiverSwitch.set(to: false) {
      Result { try Script(configuration, members: [n1, n2, n3, n4, n5]) }
    }.get()
    try cluster.fire(cluster.timers(of: n5)[0], at: n5)
    return cluster
  }

  private func set(_ value: UInt64, id: UInt64 = 9) -> RedlockMessage {
    .store(
      StoreRequest(
        id: RequestID(id), lock: lock, value: LockValue(value),
        action: .set(timeToLive: .seconds(1))))
  }

  @Test(
    arguments: [
      (0, nil), (RedlockDefects.halfIsEnough.rawValue, "grant-has-majority"),
      (RedlockDefects.ignoresElapsed.rawValue, "validity-from-request"),
    ] as [(UInt32, String?)])
  func `a grant rests on its attempt`(defects: UInt32, slug: String?) throws {
    var cluster = try cluster(RedlockDefects(rawValue: defects))
    let broken = try rule {
      for store in [n1, n2] { try cluster.settle([store, n5]) }
    }
    #expect(broken == slug)
  }

  @Test func `an attempt has a value of its own, and follows the deletes of the last`() throws {
    var (first, second) = (try cluster().rules, try cluster().rules)
    try first?.observeSend(of: set(7), from: n4, to: n1)
    let again = try rule { try first?.observeSend(of: set(7, id: 10), from: n4, to: n1) }
    #expect(again == "attempt-has-own-value")
    #expect(
      try rule { try second?.observeSend(of: set(7), from: n5, to: n1) } == "attempt-cleans-up")
  }

  @Test(arguments: [false, true])
  func `a store is silent after a restart`(isPlanted: Bool) throws {
    var cluster = try cluster(isPlanted ? .restartWithoutDelay : [])
    cluster.crash(n1)
    try cluster.restart(n1)
    let broken = try rule { try cluster.deliver(from: n5, to: n1) }
    #expect(broken == (isPlanted ? "store-waits-after-restart" : nil))
  }

  @Test func `a store keeps its keys`() throws {
    var cluster = try cluster()
    let empty = cluster[n1]
    try cluster.deliver(from: n5, to: n1)
    let broken = try rule { try cluster.rules?.observe(empty, at: n1, synced: .start) }
    #expect(broken == "store-keeps-its-keys")
  }

  @Test(
    arguments: [
      (true, 1, nil), (false, 1, "store-reply-is-true"), (true, 0, "store-reply-is-true"),
    ] as [(Bool, UInt64, String?)])
  func `a reply is true, and on the disk`(isDone: Bool, synced: UInt64, slug: String?) throws {
    var configuration = RedlockStore.Configuration()
    configuration.persistence = .always
    var rules = RedlockInvariants(configuration: configuration, nodeCount: 5)
    rules.observe(step: MachineStep(.message(set(7), from: n5), at: n1))
    rules.observe(step: MachineStep(.ofHost, at: n1, synced: JournalPosition(synced)))
    let reply = RedlockMessage.stored(RequestID(9), isDone: isDone)
    #expect(try rule { try rules.observeSend(of: reply, from: n1, to: n5) } == slug)
  }

  @Test func `a worker reads only within its lease`() throws {
    var cluster = try cluster()
    var rules = WorkerRules<RedlockClient>(
      configuration: cluster.configuration.rest.rest, nodeCount: 5)
    try cluster.settle([n1, n2, n5])
    rules.observe(try #require(cluster[n5].wrapped.rest?.rest), at: n5, synced: .start)
    #expect(
      try rule { try rules.observeClocks(after: n5, clocks: LateClocks()) } == "acts-within-lease")
  }

  @Test(arguments: [false, true])
  func `a worker writes only under its lock`(isHeld: Bool) throws {
    var cluster = try cluster()
    if isHeld { try cluster.settle([n1, n2, n5]) }
    let write = StorageRequest(
      id: RequestID(1), resource: lock, grant: GrantID(holder: n5, ordinal: 1), point: .start,
      action: .write(1))
    let broken = try rule { try cluster.rules?.observeSend(of: .storage(write), from: n5, to: n4) }
    #expect(broken == (isHeld ? nil : "acts-within-lease"))
  }
}

/// Clocks long after every lease.
private struct LateClocks: ClockReadings {
  let instant = Instant.start + .seconds(9)

  func monotonic(of node: NodeID) -> LocalTime { LocalTime(nanoseconds: 9_000_000_000) }

  func wall(of node: NodeID) -> LocalTime { monotonic(of: node) }
}

/// The rule that a script breaks; nil if it keeps all.
private func rule(brokenBy script: () throws -> Void) throws -> String? {
  do { try script() } catch let violation as InvariantViolation { return violation.property }
  return nil
}

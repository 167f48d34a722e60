import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import MultiLeader

/// The rules that no known bug breaks fire as well.
struct ReplicaRuleTests {
  private let first = Dot(ActorID(1), counter: 1)

  /// A change that nobody made, with a request that nobody sent.
  private func origin(_ dot: Dot, causes: VersionVector, _ update: Update) -> Deed {
    let change = Change(
      stamp: Stamp(dot, at: HybridTime(wall: LocalTime(nanoseconds: 1), actor: dot.actor)),
      causes: causes, updates: [KeyedUpdate(key: 0, update: update)])
    let request = ClientRequest(
      id: RequestID(dot.counter), session: SessionID(dot.actor.number), sequence: dot.counter,
      action: .read(0), seen: VersionVector())
    return .made(change, of: request, at: .start)
  }

  private func change(_ deed: Deed) -> Change? {
    if case .made(let change, _, _) = deed { change } else { nil }
  }

  private func broken(_ script: () throws -> Void) -> String? {
    do { try script() } catch { return (error as? InvariantViolation)?.property ?? "\(error)" }
    return nil
  }

  /// Shows the rules an answer of a replica that has no changes, and the end of that step.
  private func broken(
    answering action: Action, with body: ClientReply.Body, seen: VersionVector = VersionVector()
  ) -> String? {
    let request = ClientRequest(
      id: RequestID(1), session: SessionID(1), sequence: 1, action: action, seen: seen)
    let reply = ClientReply(id: request.id, body: body, seen: VersionVector())
    return broken {
      let cluster = try ScriptedCluster<Replica>()
      var rules = try #require(cluster.rules)
      try rules.observe(.answered(request, reply), by: n1)
      try rules.observe(cluster[n1], at: n1, synced: cluster.journalEnd(of: n1))
    }
  }

  @Test func `an answer fits its token, its request and the contents`() {
    var seen = VersionVector()
    seen.include(first)
    #expect(broken(answering: .read(0), with: .contents([])) == nil)
    #expect(broken(answering: .read(0), with: .contents([]), seen: seen) == "token-is-honoured")
    #expect(broken(answering: .read(0), with: .contents([1])) == "request-takes-effect")
    #expect(broken(answering: .edit(0, .write(1)), with: .done) == "answer-stands")
  }

  @Test(arguments: [(true, nil), (false, "said-is-durable")])
  func `a change is passed on after its sync`(isSynced: Bool, rule: String?) throws {
    var cluster = try ScriptedCluster<Replica>()
    let changes = [origin(first, causes: VersionVector(), .write([1]))].compactMap(change)
    try cluster.hand(.changes(changes), from: n1, to: n2)
    if isSynced { try cluster.sync(n2) }
    cluster.rules?.observeSend(of: .changes(changes), from: n2, to: n3)
    #expect(broken { try cluster.fire(.exchange, at: n2) } == rule)
  }

  @Test(arguments: [(false, nil), (true, "recovers-what-it-had")])
  func `a replica restarts with the changes of its journal`(isEmpty: Bool, rule: String?) throws {
    var cluster = try ScriptedCluster<Replica>()
    let empty = cluster[n2]
    let changes = [origin(first, causes: VersionVector(), .write([1]))].compactMap(change)
    try cluster.hand(.changes(changes), from: n1, to: n2)
    let (replica, end) = (isEmpty ? empty : cluster[n2], cluster.journalEnd(of: n2))
    cluster.crash(n2)
    #expect(broken { try cluster.rules?.observe(replica, at: n2, synced: end) } == rule)
  }

  @Test func `a restart with a change that the version vector lacks is noticed`() throws {
    var cluster = try ScriptedCluster<Replica>()
    try cluster.ask(.edit(0, .write(1)), of: n1)
    let whole = cluster[n1].store.delta(since: VersionVector(), time: cluster[n1].clock.latest)
    var replica = cluster[n2]
    replica.merge(
      Delta(since: whole.since, known: VersionVector(), time: whole.time, entries: whole.entries))
    cluster.crash(n2)
    let found = broken { try cluster.rules?.observe(replica, at: n2, synced: .start) }
    #expect(found == "recovers-what-it-had")
  }

  @Test func `a replica that forgets what it told is noticed`() throws {
    var cluster = try ScriptedCluster<Replica>()
    var known = VersionVector()
    known.include(first)
    let reply = ClientReply(id: RequestID(1), body: .done, seen: known)
    cluster.rules?.observeSend(of: .reply(reply), from: n1, to: client)
    cluster.crash(n1)
    #expect(broken { try cluster.restart(n1) } == "lasting-knowledge")
  }

  @Test func `two changes of one name are noticed`() throws {
    var rules = ReplicaRules(
      configuration: MultiLeaderConfiguration(leaders: .first(2)), nodeCount: 2)
    try rules.observe(origin(first, causes: VersionVector(), .write([1])), by: n1)
    #expect(throws: InvariantViolation.self) {
      try rules.observe(origin(first, causes: VersionVector(), .write([2])), by: n2)
    }
  }

  @Test func `a value beside the one that it replaced is noticed`() throws {
    var cluster = try ScriptedCluster<Replica> { $0.schema.conflicts = .siblings }
    var known = VersionVector()
    let older = origin(first, causes: known, .replace([], by: [1]))
    known.include(first)
    // It takes nothing away, although its maker had seen what is there.
    let younger = origin(Dot(ActorID(2), counter: 1), causes: known, .replace([], by: [2]))
    for deed in [older, younger] { try cluster.rules?.observe(deed, by: n1) }
    let changes = [older, younger].compactMap(change)
    let isBroken = try expect("concurrent-siblings") { isPlanted in
      try cluster.hand(.changes(isPlanted ? changes : []), from: n1, to: n3)
    }
    #expect(isBroken)
  }

  @Test func `a change that does not get everywhere is noticed`() throws {
    let isBroken = try expect("all-arrives") { isPlanted in
      var cluster = try ScriptedCluster<Replica>(followers: 1)
      try cluster.ask(.edit(0, .write(1)), of: n1)
      if isPlanted { cluster.drop(from: n1, to: n4) }
      try cluster.settle()
      try cluster.rules?.observeEnd()
    }
    #expect(isBroken)
  }

  @Test func `replicas that are wrong together are noticed`() throws {
    let isBroken = try expect("defined-contents") { isPlanted in
      var cluster = try ScriptedCluster<Replica> { $0.schema = .merging(.number) }
      try cluster.rules?.observe(
        origin(first, causes: VersionVector(), .count(isPlanted ? 2 : 1)), by: n1)
      let done = origin(first, causes: VersionVector(), .count(1))
      for node in [n1, n2, n3] {
        try cluster.hand(.changes([done].compactMap(change)), from: n1, to: node)
      }
      try cluster.rules?.observeEnd()
    }
    #expect(isBroken)
  }
}

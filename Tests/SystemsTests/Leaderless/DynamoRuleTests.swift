import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Leaderless

/// Shows the rules what a wrong server would say and do, and what a right one would.
struct DynamoRuleTests {
  private var rules: DynamoInvariants { rules { _ in } }

  private func rules(_ change: (inout DynamoConfiguration) -> Void) -> DynamoInvariants {
    var options = DynamoConfiguration(servers: .first(3))
    change(&options)
    return DynamoInvariants(configuration: DynamoServer.Configuration(options), nodeCount: 4)
  }

  /// Lets a server write a cell as its first record, and begin a step in which that may be synced.
  private func hold(
    _ keyed: KeyedCell, at node: NodeID, isSynced: Bool = true, in rules: inout DynamoInvariants
  ) throws {
    let holding = ReplicaStore.Holding(cell: keyed.cell, actor: ActorID(1))
    try rules.observe(.recorded(.hold(key: 7, holding), until: JournalPosition(1)), by: node)
    rules.observe(step: MachineStep(.ofHost, at: node, synced: JournalPosition(isSynced ? 1 : 0)))
  }

  private func time(_ nanoseconds: Int64) -> HybridTime {
    HybridTime(wall: LocalTime(nanoseconds: nanoseconds), actor: ActorID(1))
  }

  private func keyed(_ value: Int64, by actor: UInt64) -> KeyedCell {
    var cell = Cell()
    let version = Version(
      dot: Dot(ActorID(actor), counter: 1),
      time: HybridTime(wall: LocalTime(nanoseconds: 0), actor: ActorID(actor)), contents: [value])
    cell.put(version, seen: VersionVector(), by: ConflictRules())
    return KeyedCell(key: 7, cell: cell)
  }

  private func broken(_ script: () throws -> Void) -> String? {
    do {
      try script()
      return nil
    } catch let violation as InvariantViolation {
      return violation.property
    } catch {
      return "\(error)"
    }
  }

  @Test(arguments: [false, true])
  func `replicas that differ in the end are noticed`(areEqual: Bool) throws {
    var rules = rules
    for node in 0..<3 {
      let keyed = keyed(areEqual || node < 2 ? 1 : 2, by: areEqual || node < 2 ? 1 : 2)
      try rules.observe(
        .wrote(key: 7, keyed.cell.versions[0], seen: VersionVector()), by: NodeID(node))
      try rules.observe(.kept(keyed, until: JournalPosition(1)), by: NodeID(node))
    }
    #expect(broken { try rules.observeEnd() } == (areEqual ? nil : "replicas-agree"))
  }

  @Test(arguments: [false, true])
  func `a stand-in that keeps what it had at the heal is noticed`(isGivenBack: Bool) throws {
    var rules = rules
    let keyed = keyed(1, by: 1)
    try rules.observe(
      .standsIn(for: NodeID(1), keyed, until: JournalPosition(1)), by: NodeID(0))
    rules.observeHeal()
    if isGivenBack {
      let hint = ReplicaStore.Hint(cell: keyed.cell, end: LocalTime(nanoseconds: 0))
      try rules.observe(.dropsHint(.init(replica: NodeID(1), key: 7), hint), by: NodeID(0))
    }
    #expect(broken { try rules.observeEnd() } == (isGivenBack ? nil : "hints-drain"))
  }

  @Test(arguments: [(true, nil), (false, "said-is-durable")])
  func `a handoff is confirmed after its sync`(isSynced: Bool, rule: String?) throws {
    var (rules, keyed) = (rules, keyed(1, by: 1))
    try hold(keyed, at: n1, isSynced: isSynced, in: &rules)
    #expect(broken { try rules.observeSend(of: .handedOff(keyed), from: n1, to: n2) } == rule)
  }

  @Test(arguments: [(0, nil), (1, "recovers-what-it-had")])
  func `a server restarts with the records that survived`(end: UInt64, rule: String?) throws {
    var rules = rules
    let configuration = DynamoServer.Configuration(rules.options)
    let empty = try DynamoServer(id: n1, configuration: configuration, recovery: .firstStart)
    try hold(keyed(1, by: 1), at: n1, isSynced: false, in: &rules)
    rules.observeCrash(of: n1, journalEnd: JournalPosition(end))
    #expect(broken { try rules.observe(empty, at: n1, synced: .start) } == rule)
  }

  @Test(arguments: [(false, nil), (true, "unique-dots")])
  func `a dot that has been on a disk is not used again`(isSynced: Bool, rule: String?) throws {
    var rules = rules
    try hold(keyed(1, by: 1), at: n1, isSynced: isSynced, in: &rules)
    let write = ReplicaDeed.wrote(key: 7, keyed(2, by: 1).cell.versions[0], seen: VersionVector())
    #expect(broken { try rules.observe(write, by: n1) } == rule)
  }

  @Test(arguments: [(6, nil), (5, "times-follow-causes")])
  func `a write is later than what its coordinator knows`(own: Int64, rule: String?) {
    var rules = rules
    #expect(broken { try rules.observe(.timed(time(own), after: [nil, time(5)]), by: n1) } == rule)
  }

  @Test(arguments: [(1, nil), (2, "elements-are-carried")])
  func `a set keeps the elements of one that it replaces`(element: Int64, rule: String?) throws {
    var rules = rules { $0.holdsSets = true }
    let (old, new) = (keyed(1, by: 1).cell, keyed(element, by: 2).cell)
    try rules.observe(.wrote(key: 7, old.versions[0], seen: VersionVector()), by: n1)
    let write = ReplicaDeed.wrote(key: 7, new.versions[0], seen: old.known)
    #expect(broken { try rules.observe(write, by: n2) } == rule)
  }

  @Test(arguments: [(9, true, nil), (10, false, nil), (9, false, "hints-are-kept")])
  func `a hint goes when it is delivered or has expired`(
    now: Int64, isDelivered: Bool, rule: String?
  ) throws {
    var (rules, keyed) = (rules, keyed(1, by: 1))
    try hold(keyed, at: n2, isSynced: isDelivered, in: &rules)
    rules.observe(step: MachineStep(.ofHost, at: n1, now: LocalTime(nanoseconds: now)))
    let hint = ReplicaStore.Hint(cell: keyed.cell, end: LocalTime(nanoseconds: 10))
    let drop = ReplicaDeed.dropsHint(.init(replica: n2, key: 7), hint)
    #expect(broken { try rules.observe(drop, by: n1) } == rule)
  }

  @Test(arguments: [(3, nil), (2, "ring-change-ends")])
  func `a ring change ends on every server`(count: Int, rule: String?) throws {
    var rules = rules
    try rules.observe(.entered(.writingBoth), by: n1)
    rules.observeHeal()
    for node in 0..<count {
      try rules.observe(.recorded(.enter(.new), until: JournalPosition(1)), by: NodeID(node))
    }
    #expect(broken { try rules.observeEnd() } == rule)
  }

  @Test(arguments: [(2, nil), (3, "replicas-fail-apart")])
  func `two failure domains hold only two replicas`(replicas: Int, rule: String?) {
    var rules = rules {
      $0 = DynamoConfiguration(servers: .first(3), domains: [[n1, n2], [n3]])
      $0.replicas = replicas
    }
    let write = ReplicaDeed.wrote(key: 7, keyed(1, by: 1).cell.versions[0], seen: VersionVector())
    #expect(broken { try rules.observe(write, by: n1) } == rule)
  }

  @Test(arguments: [(9, nil), (10, "spreads-in-time")])
  func `a coordinator stops at its deadline`(now: Int64, rule: String?) {
    var rules = rules
    rules.observe(step: MachineStep(.ofHost, at: n1, now: LocalTime(nanoseconds: now)))
    let deed = ReplicaDeed.spreads(keyed(1, by: 1), deadline: LocalTime(nanoseconds: 10))
    #expect(broken { try rules.observe(deed, by: n1) } == rule)
  }

  @Test(arguments: [(true, nil), (false, "read-is-durable")])
  func `a blocking read returns what W disks have`(isSynced: Bool, rule: String?) throws {
    var (rules, keyed) = (rules { $0.readRepair = .blocking }, keyed(1, by: 1))
    try hold(keyed, at: n1, in: &rules)
    try hold(keyed, at: n2, isSynced: isSynced, in: &rules)
    #expect(broken { try rules.observe(.returned(keyed, copies: 2), by: n3) } == rule)
  }

  @Test(arguments: [(5, nil), (4, "accepted-is-promised")])
  func `accepting a ballot raises the promise`(promised: Int64, rule: String?) {
    var rules = rules
    let acceptor = Acceptor(
      promised: time(promised), accepted: Proposal(ballot: time(5), cell: Cell()))
    let vote = ReplicaDeed.voted(key: 7, acceptor, remembering: nil, until: JournalPosition(1))
    #expect(broken { try rules.observe(vote, by: n1) } == rule)
  }
}

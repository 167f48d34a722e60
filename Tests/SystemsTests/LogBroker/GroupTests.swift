import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

private let anna = MemberID(n4, incarnation: 0)
private let bert = MemberID(n5, incarnation: 0)

/// How consumers come to own partitions, and lose them.
struct GroupTests {
  private let partitions = GroupScript.partitions

  private func offset(_ next: UInt64, of partition: Int = 0) -> GroupOffset {
    GroupOffset(partitions[partition], next: Offset(next), epoch: LeaderEpoch(1))
  }

  @Test func `consumers that begin together share the partitions at once`() throws {
    var script = GroupScript()
    try script.gather([anna, bert])
    #expect(script.generation == Generation(1))
    #expect(script.owned(by: anna).count == 2 && script.owned(by: bert).count == 2)
  }

  @Test func `a late copy of a request to join gives nothing up`() throws {
    var script = GroupScript()
    try script.gather([anna])
    try script.ask(bert, .join(after: .none, keeping: []))
    let answers = try script.ask(anna, .join(after: .none, keeping: []))
    #expect(script.group?.phase.isJoining == true, "anna still works on her partitions")
    #expect(answers.map(\.recipient) == [anna.node])
  }

  @Test func `a partition changes hands in two generations while all others go on`() throws {
    var script = GroupScript { $0.rebalancing = .cooperative }
    try script.gather([anna])
    try script.gather([anna, bert])
    #expect(script.owned(by: anna) == [partitions[0], partitions[1]])
    #expect(script.owned(by: bert).isEmpty)
    try script.gather([anna, bert])
    #expect(script.owned(by: bert) == [partitions[2], partitions[3]])
  }

  @Test func `whoever gave a partition up may still say how far it was`() throws {
    var script = GroupScript { $0.rebalancing = .cooperative }
    try script.gather([anna])
    try script.gather([anna, bert])
    try script.ask(anna, .commit(script.generation, [offset(5, of: 3)]))
    #expect(script.group?.offsets[partitions[3]] == offset(5, of: 3))
    try script.gather([anna, bert])
    let late = try script.ask(anna, .commit(script.generation, [offset(6, of: 3)]))
    #expect(late.map(\.body).contains { if case .refused(.notOwner) = $0 { true } else { false } })
  }

  @Test func `a consumer that is silent for too long loses its place`() throws {
    var script = GroupScript()
    try script.gather([anna, bert])
    try script.wait(60)
    try script.ask(bert, .heartbeat(script.generation))
    try script.wait(60)
    try script.gather([bert])
    #expect(script.owned(by: bert) == partitions)
  }

  @Test func `the offsets of a consumer that was given up count only with the bug`() throws {
    #expect(
      try expect("commit-by-owner") { isPlanted in
        var script = GroupScript { $0.defects = isPlanted ? .staleCommits : [] }
        try script.gather([anna])
        try script.wait(200)
        try script.gather([bert])
        try script.ask(anna, .commit(Generation(1), [offset(3)]))
      })
  }

  /// A transaction in which some consumer commits offsets.
  private let stamp = ProducerStamp(
    id: TransactionalID(1).producer, epoch: .zero, sequence: 0, transactional: TransactionalID(1))

  @Test(arguments: [TransactionOutcome.committed, .aborted])
  func `offsets in a transaction count when that is committed`(outcome: TransactionOutcome) throws {
    var script = GroupScript()
    try script.gather([anna])
    try script.ask(anna, .add(script.generation, [offset(5)], to: stamp))
    #expect(script.group?.offsets[partitions[0]] == nil)
    script.failOver()
    try script.end(stamp, outcome)
    for _ in 1...2 {
      let known = script.group?.offsets[partitions[0]]
      #expect(known == (outcome == .committed ? offset(5) : nil))
      script.failOver()
    }
  }

  @Test func `a member begins with a partition in which a transaction is open`() throws {
    var script = GroupScript { $0.defects = .openTransaction }
    try script.gather([anna])
    try script.ask(anna, .add(script.generation, [offset(5)], to: stamp))
    try script.wait(200)
    try script.gather([bert])
    #expect(try script.ask(bert, .sync(script.generation, [])).count == 1)
  }

  @Test func `nobody begins with a partition while a transaction is open in it`() throws {
    var script = GroupScript()
    try script.gather([anna])
    try script.ask(anna, .add(script.generation, [offset(5)], to: stamp))
    try script.wait(200)
    try script.gather([bert])
    #expect(try script.ask(bert, .sync(script.generation, [])).isEmpty)
    try script.end(stamp, .committed)
    let answers = try script.ask(bert, .sync(script.generation, []))
    guard case .owns(_, _, let offsets)? = answers.first?.body else {
      Issue.record("answered \(answers)")
      return
    }
    #expect(offsets == [offset(5)])
  }

  @Test func `a static member that comes back owns what it owned, in the same generation`() throws {
    var script = GroupScript { $0.membership = .static }
    try script.gather([anna, bert])
    let owned = script.owned(by: anna)
    let next = MemberID(n4, incarnation: 1)
    let answers = try script.ask(next, .join(after: .none, keeping: []))
    #expect(answers.count == 1 && script.generation == Generation(1))
    #expect(script.owned(by: next) == owned)
    script.failOver()
    #expect(script.owned(by: next) == owned)
  }

  @Test func `the next coordinator knows generation, owners and offsets from the log`() throws {
    var script = GroupScript()
    try script.gather([anna, bert])
    let first = try #require(script.owned(by: anna).first)
    try script.ask(anna, .commit(script.generation, [offset(7, of: first.place)]))
    script.failOver()
    #expect(script.generation == Generation(1) && script.owned(by: bert).count == 2)
    #expect(script.group?.offsets[first]?.next == Offset(7))
    try script.gather([anna, bert])
    #expect(script.generation == Generation(2))
  }

  @Test func `a generation of which only its members know does not come again`() throws {
    var script = GroupScript()
    try script.gather([anna])
    try script.ask(anna, .join(after: script.generation, keeping: []))
    #expect(script.generation == Generation(2))
    script.failOver()
    #expect(script.generation == Generation(1))
    try script.ask(anna, .join(after: Generation(2), keeping: []))
    #expect(script.generation == Generation(3))
  }

  @Test func `a copy of an old request to join does not disturb the group`() throws {
    var script = GroupScript()
    try script.gather([anna, bert])
    try script.ask(bert, .join(after: .none, keeping: []))
    #expect(script.generation == Generation(1) && script.group?.phase == .stable)
  }

  @Test func `an expulsion is reported although a late join keeps it out of the log`() throws {
    var script = GroupScript()
    try script.gather([anna, bert])
    try script.ask(bert, .leave)
    try script.ask(bert, .join(after: .none, keeping: []))
    #expect(script.expelled == [bert])
    #expect(script.log.count == 1 && script.group?.members[bert] != nil)
  }

  @Test func `the offsets of a group without consumers are kept for their time only`() throws {
    var script = GroupScript { $0.offsetsRetention = .milliseconds(500) }
    try script.gather([anna])
    try script.ask(anna, .commit(script.generation, [offset(7)]))
    try script.ask(anna, .leave)
    try script.wait(499)
    #expect(script.group?.offsets.count == 1)
    try script.wait(1)
    #expect(script.group?.offsets.isEmpty ?? false)
  }
}

/// Every rule of groups has been seen to fire.
struct GroupAuditTests {
  private let first = PartitionID(.events, place: 0)

  private func generation(_ number: UInt64, _ shares: [GroupAssignment]) -> GroupRecord {
    .generation(GroupID(0), Generation(number), shares)
  }

  private func offset(_ next: UInt64, by member: MemberID) -> GroupRecord {
    .offset(
      GroupID(0), GroupOffset(first, next: Offset(next), epoch: LeaderEpoch(1)), by: member,
      Generation(1))
  }

  private func broken(_ records: [GroupRecord]) -> String? {
    var audit = GroupAudit()
    do throws(InvariantViolation) {
      for record in records {
        let batch = RecordBatch(records: [Record(key: 0, intent: 0, value: .group(record))])
        try audit.judge(batch)
        try audit.read(batch)
      }
      return nil
    } catch {
      return error.property
    }
  }

  @Test func `a log that cannot come about is refused`() {
    let annas = generation(1, [GroupAssignment(anna, owns: [first])])
    let both = GroupAssignment(bert, owns: [first])
    #expect(broken([annas, offset(2, by: anna), offset(3, by: anna)]) == nil)
    #expect(
      broken([generation(1, [GroupAssignment(anna, owns: [first]), both])])
        == "partition-has-one-owner")
    #expect(broken([annas, generation(1, [both])]) == "generations-grow")
    #expect(broken([annas, offset(2, by: bert)]) == "commit-by-owner")
    #expect(broken([annas, offset(2, by: anna), offset(1, by: anna)]) == "group-offsets-advance")
  }
}

/// How partitions are shared out.
struct PartitionSharesTests {
  @Test(arguments: 1...5, 0...9)
  func `everybody gets as much as everybody else, and keeps what it can`(members: Int, count: Int) {
    let partitions = (0..<count).map { PartitionID(.events, place: $0) }
    let newcomers = (0..<members).map {
      GroupAssignment(MemberID(NodeID($0), incarnation: 0), owns: [])
    }
    let shares = newcomers.sharing(partitions)
    #expect(shares.flatMap(\.partitions).sorted() == partitions)
    let sizes = shares.map(\.partitions.count)
    #expect((sizes.max() ?? 0) - (sizes.min() ?? 0) <= 1)
    #expect(shares.sharing(partitions) == shares)
    // One more member: nobody gets what another one still has.
    let more = (shares + [GroupAssignment(MemberID(NodeID(9), incarnation: 0), owns: [])])
      .sharing(partitions)
    #expect(zip(shares, more).allSatisfy { $1.partitions.allSatisfy($0.partitions.contains) })
  }
}

import Determinism
import ProtocolKit

@testable import LogBroker

/// Consumers of one group who ask its coordinator by hand; an auditor reads the log along.
struct GroupScript {
  static let partitions = (0..<4).map { PartitionID(.events, place: $0) }

  let options: GroupOptions
  private(set) var coordinator: GroupCoordinator
  private(set) var log: [RecordBatch] = []
  private(set) var now = LocalTime(nanoseconds: 0)
  /// Whom the coordinators have reported as expelled, in order.
  private(set) var expelled: [MemberID] = []
  private var audit = GroupAudit()
  private var filter = TransactionFilter()
  private var requests = RequestCounter(incarnation: 0)

  init(_ set: (inout GroupOptions) -> Void = { _ in }) {
    var options = GroupOptions()
    set(&options)
    self.options = options
    audit.allowsRewinds = options.commitCheck == .generation
    coordinator = GroupCoordinator(options, log: [], at: now)
  }

  /// Asks, and returns who is told what.
  @discardableResult
  mutating func ask(
    _ member: MemberID, _ body: GroupRequest.Body
  ) throws -> [(recipient: NodeID, body: GroupReply.Body)] {
    var outbox = GroupOutbox(at: now, isNarrated: false)
    coordinator.receive(
      GroupRequest(id: requests.next(), group: GroupID(0), member: member, body: body), &outbox)
    return try take(outbox)
  }

  /// Lets time go by, and the coordinator look at its clock.
  @discardableResult
  mutating func wait(
    _ milliseconds: Int64
  ) throws -> [(recipient: NodeID, body: GroupReply.Body)] {
    now = now + .milliseconds(milliseconds)
    var outbox = GroupOutbox(at: now, isNarrated: false)
    coordinator.look(&outbox)
    return try take(outbox)
  }

  /// Another broker takes over, which knows the log and nothing else.
  mutating func failOver() {
    coordinator = GroupCoordinator(options, log: log, at: now)
  }

  private mutating func take(
    _ outbox: GroupOutbox
  ) throws -> [(recipient: NodeID, body: GroupReply.Body)] {
    for case .expelled(let member, _) in outbox.deeds { expelled.append(member) }
    if !outbox.records.isEmpty {
      let records = outbox.records.map { Record(key: 0, intent: 0, value: .group($0)) }
      try write(RecordBatch(producer: outbox.transaction, records: records))
    }
    return outbox.answers.map { ($0.recipient, $0.answer.body) }
  }

  private mutating func write(_ batch: RecordBatch) throws {
    log.append(batch)
    try audit.judge(batch)
    for batch in filter.take(batch) { try audit.read(batch) }
  }

  /// Lets a transaction end in which members have committed offsets.
  mutating func end(_ stamp: ProducerStamp, _ outcome: TransactionOutcome) throws {
    let end = TransactionEnd(epoch: stamp.epoch, outcome: outcome)
    try write(
      RecordBatch(producer: stamp, records: [Record(key: 0, intent: 0, value: .marker(end))]))
    coordinator.end(stamp.id, as: outcome)
  }
}

extension GroupScript {
  var group: Group? { coordinator.groups[GroupID(0)] }

  var generation: Generation { group?.generation ?? .none }

  func owned(by member: MemberID) -> [PartitionID] { group?.members[member]?.owns ?? [] }

  /// Lets some members come to the next generation, in which the first of them leads.
  mutating func gather(_ members: [MemberID]) throws {
    let last = generation
    var claims: [GroupAssignment] = []
    // With a newcomer the group waits for those who are in it.
    let newcomers = members.filter { group?.members[$0] == nil }
    for member in newcomers + members.filter({ !newcomers.contains($0) }) {
      let kept = options.rebalancing == .eager ? [] : owned(by: member)
      claims += claim(in: try ask(member, .join(after: last, keeping: kept)))
    }
    if claims.isEmpty { claims = claim(in: try wait(options.firstDelay.count / 1_000_000)) }
    for member in members {
      let shares = member == group?.leader ? claims.sharing(Self.partitions) : []
      try ask(member, .sync(generation, shares))
    }
  }

  private func claim(
    in answers: [(recipient: NodeID, body: GroupReply.Body)]
  ) -> [GroupAssignment] {
    answers.flatMap { answer -> [GroupAssignment] in
      if case .joined(_, let members) = answer.body { members } else { [] }
    }
  }
}

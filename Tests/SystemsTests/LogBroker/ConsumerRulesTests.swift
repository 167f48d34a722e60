import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

private let anna = MemberID(n4, incarnation: 0)
private let bert = MemberID(n5, incarnation: 0)

/// Consumers that work beside each other or after each other, as an observer sees them.
struct ConsumerRulesTests {
  @Test func `nobody begins behind a record that has not taken effect`() throws {
    let first = PartitionID(.events, place: 0)
    let records = (1...3).map { Record(key: 0, intent: $0, value: nil) }
    for next in UInt64(0)...3 {
      var rules = ConsumerRules(configuration: ConsumerScript.configuration(), nodeCount: 5)
      let batch = RecordBatch(records: records)
      try rules.observe(.appended(first, batch), by: n1)
      try rules.observe(.counts(first, upTo: batch.end, in: .zero), by: n1)
      let request = SinkRequest(id: RequestID(1), intent: 1)
      try rules.observe(.consumer(.tookEffect(request, until: .start)), by: n4)
      let begin = GroupOffset(first, next: Offset(next), epoch: .zero)
      var isBroken = false
      do throws(InvariantViolation) {
        try rules.observe(.consumer(.begins(begin, as: anna)), by: anna.node)
      } catch {
        isBroken = error.property == "no-record-left-behind"
      }
      #expect(isBroken == (next > 1))
    }
  }

  @Test func `a group ends with an owner for every partition`() throws {
    var rules = ConsumerRules(configuration: ConsumerScript.configuration(), nodeCount: 5)
    rules.observeHeal()
    let violation = #expect(throws: InvariantViolation.self) { try rules.observeEnd() }
    #expect(violation?.property == "group-settles")
    let members = [GroupAssignment(anna, owns: [PartitionID(.events, place: 0)])]
    let record = GroupRecord.generation(.only, Generation(1), members)
    let batch = RecordBatch(records: [Record(key: 0, intent: 0, value: .group(record))])
    try rules.observe(.appended(.groups, batch), by: n1)
    try rules.observe(.counts(.groups, upTo: batch.end, in: .zero), by: n1)
    try rules.observeEnd()
  }

  @Test func `nobody works on what another member has not given up`() throws {
    let first = PartitionID(.events, place: 0)
    var rules = ConsumerRules(configuration: ConsumerScript.configuration(), nodeCount: 5)
    let members = [GroupAssignment(anna, owns: []), GroupAssignment(bert, owns: [first])]
    let record = GroupRecord.generation(.only, Generation(1), members)
    let batch = RecordBatch(records: [Record(key: 0, intent: 0, value: .group(record))])
    try rules.observe(.appended(.groups, batch), by: n1)
    try rules.observe(.counts(.groups, upTo: batch.end, in: .zero), by: n1)
    try rules.observe(.consumer(.claims([first], as: anna)), by: anna.node)
    #expect(throws: InvariantViolation.self) {
      try rules.observe(.consumer(.claims([first], as: bert)), by: bert.node)
    }
    try rules.observe(.consumer(.claims([], as: anna)), by: anna.node)
    try rules.observe(.consumer(.claims([first], as: bert)), by: bert.node)
  }

  @Test func `ownership is waived after an unclean election of the coordinator`() throws {
    let first = PartitionID(.events, place: 0)
    var rules = ConsumerRules(configuration: ConsumerScript.configuration(), nodeCount: 5)
    let members = [GroupAssignment(anna, owns: [first]), GroupAssignment(bert, owns: [])]
    let record = GroupRecord.generation(.only, Generation(1), members)
    let batch = RecordBatch(records: [Record(key: 0, intent: 0, value: .group(record))])
    try rules.observe(.appended(.groups, batch), by: n1)
    try rules.observe(.counts(.groups, upTo: batch.end, in: .zero), by: n1)
    try rules.observe(.consumer(.claims([first], as: anna)), by: anna.node)
    var image = ClusterImage()
    image.partitions[.groups] = PartitionState(replicas: [n1])
    image.partitions[.groups]?.isUnclean = true
    try rules.observe(.decided(image), by: n2)
    try rules.observe(.consumer(.claims([first], as: bert)), by: bert.node)
    #expect(rules.caveats.waivers.contains { $0.rule == "given-up-before-taken-over" })
  }

  @Test(arguments: [false, true], [1, 3])
  func `a consumer readmitted by a delayed join is a zombie until it rejoins`(
    isExpelled: Bool, known: Int
  ) throws {
    let first = PartitionID(.events, place: 0)
    var rules = ConsumerRules(configuration: ConsumerScript.configuration(), nodeCount: 5)
    let (owner, idle) = (GroupAssignment(anna, owns: [first]), GroupAssignment(anna, owns: []))
    let generations: [GroupRecord] = [
      .generation(.only, Generation(1), [owner]),
      // The log has no generation without her.
      .generation(.only, Generation(3), [idle, GroupAssignment(bert, owns: [first])]),
    ]
    let batch = RecordBatch(
      records: generations.map { Record(key: 0, intent: 0, value: .group($0)) })
    try rules.observe(.appended(.groups, batch), by: n1)
    try rules.observe(.counts(.groups, upTo: batch.end, in: .zero), by: n1)
    try rules.observe(.consumer(.enters(Generation(1), as: anna)), by: anna.node)
    if isExpelled { try rules.observe(.consumer(.expelled(anna, in: Generation(1))), by: n1) }
    try rules.observe(.consumer(.enters(Generation(UInt64(known)), as: anna)), by: anna.node)
    try rules.observe(.consumer(.claims([first], as: anna)), by: anna.node)
    try rules.observe(.consumer(.enters(Generation(3), as: bert)), by: bert.node)
    var violated: String?
    do throws(InvariantViolation) {
      try rules.observe(.consumer(.claims([first], as: bert)), by: bert.node)
    } catch {
      violated = error.property
    }
    #expect(violated == (isExpelled && known == 1 ? nil : "given-up-before-taken-over"))
  }
}

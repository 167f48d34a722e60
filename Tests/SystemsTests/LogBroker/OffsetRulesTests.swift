import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import LogBroker

private let anna = MemberID(n3, incarnation: 0)
private let input = PartitionID(.events, place: 0)

/// The rules about commits, gaps and transactional input: each fires, and is silent on the correct twin.
struct OffsetRulesTests {
  private struct Observer {
    var rules: ConsumerRules
    private var ends = SortedMap<PartitionID, Offset>()

    init(transactions: LogWorkload.Transactions = .off, _ set: (inout ConsumerOptions) -> Void) {
      var workload = LogWorkload()
      workload.transactions = transactions
      let configuration = ConsumerScript.configuration(workload: workload) {
        $0.stallsEnd = LocalTime(nanoseconds: 0)
        set(&$0)
      }
      rules = ConsumerRules(configuration: configuration, nodeCount: 5)
    }

    mutating func commit(
      _ records: [Record], to partition: PartitionID, by producer: ProducerStamp? = nil
    ) throws {
      var batch = RecordBatch(producer: producer, records: records)
      batch.base = ends[partition] ?? .zero
      ends[partition] = batch.end
      try rules.observe(.appended(partition, batch), by: n1)
      try rules.observe(.counts(partition, upTo: batch.end, in: .zero), by: n1)
    }

    /// Begins the first generation, in which offsets are then stored.
    mutating func store(_ offsets: [UInt64]) throws {
      let records: [GroupRecord] =
        [.generation(.only, Generation(1), [GroupAssignment(anna, owns: [input])])]
        + offsets.map { .offset(.only, offset($0), by: anna, Generation(1)) }
      for record in records {
        try commit([Record(key: 0, intent: 0, value: .group(record))], to: .groups)
      }
      try see(.enters(Generation(1), as: anna))
    }

    mutating func see(_ deed: ConsumerDeed) throws { try rules.observe(.consumer(deed), by: n3) }
  }

  private static func offset(_ next: UInt64) -> GroupOffset {
    GroupOffset(input, next: Offset(next), epoch: .zero)
  }

  private let records = (1...4).map { Record(key: 0, intent: $0, value: nil) }

  @Test func `an acknowledged rewind must be stored`() throws {
    #expect(
      try expect("commit-is-stored") { isDropped in
        var observer = Observer { $0.group.commitCheck = .generation }
        try observer.store(isDropped ? [9] : [9, 4])
        try observer.see(.committed([Self.offset(4)], as: anna))
      })
  }

  @Test(arguments: [9, nil] as [UInt64?])
  func `a new owner begins at the last commit`(wrong: UInt64?) throws {
    #expect(
      try expect("resumes-at-last-commit") { isWrong in
        var observer = Observer { $0.group.commitCheck = .generation }
        try observer.store([9, 4])
        let begin = (isWrong ? wrong : 4).map(Self.offset)
        try observer.see(begin.map { .begins($0, as: anna) } ?? .resets(input, as: anna))
      })
  }

  @Test(arguments: [false, true])
  func `a gap needs both an error and a deletion`(lacksError: Bool) throws {
    #expect(
      try expect("gaps-are-reported") { isWrong in
        var observer = Observer { $0.reset = .error }
        try observer.commit(records, to: input)
        if lacksError || !isWrong {
          let now = LocalTime(nanoseconds: 0)
          try observer.rules.observe(.retained(input, from: Offset(2), at: now), by: n1)
        }
        if !lacksError || !isWrong {
          try observer.see(.misses(input, from: .zero, until: Offset(2)))
        }
        try observer.see(.polls(input, from: Offset(2)))
      })
  }

  @Test(arguments: [TransactionOutcome.aborted, nil])
  func `input takes effect only after its commit`(wrong: TransactionOutcome?) throws {
    #expect(
      try expect("only-committed-input") { isWrong in
        var observer = Observer(transactions: .on) { $0.isolation = .committed }
        let name = TransactionalID(0)
        let stamp = ProducerStamp(id: name.producer, epoch: .zero, sequence: 0, transactional: name)
        try observer.commit(records, to: input, by: stamp)
        if let outcome = isWrong ? wrong : .committed {
          let end = TransactionEnd(epoch: .zero, outcome: outcome)
          try observer.commit(
            [Record(key: 0, intent: 0, value: .marker(end))], to: input, by: stamp)
        }
        try observer.see(.tookEffect(SinkRequest(id: RequestID(1), intent: 1), until: .start))
      })
  }

  @Test func `auto-commit covers what was polled before the heal`() throws {
    #expect(
      try expect("auto-commit-catches-up") { isStuck in
        var observer = Observer { $0.commit = .auto }
        try observer.store([isStuck ? 2 : 3])
        try observer.see(.polls(input, from: Offset(2)))
        observer.rules.observeHeal()
        try observer.rules.observeEnd()
      })
  }

  @Test func `what the settings do not promise is waived`() {
    let observer = Observer(transactions: .on) {
      ($0.effect, $0.commit, $0.reset) = (.counter, .beforeProcessing, .error)
      $0.group.commitCheck = .generation
    }
    #expect(
      observer.rules.caveats.waivers.map(\.rule).sorted() == [
        "auto-commit-catches-up", "gaps-are-reported", "group-offsets-advance",
        "no-record-left-behind", "only-committed-input", "record-takes-effect-once",
      ])
    #expect(observer.rules.caveats.absent == ["auto-commit-catches-up"])
  }
}

import Checking
import Determinism
import Histories
import Testing

@testable import Exploration
@testable import OrreryDrivers

/// Each anomaly of the workload `topic`, beside the nearest history that is valid.
@Suite struct TopicJudgeTests {
  /// A history of two clients and one partition, in which no operations overlap.
  private struct Script {
    var history: History = History()

    mutating func add(
      _ function: TopicFunction, _ input: Value = .none, _ end: Completion, by process: Int64 = 0
    ) {
      let call: Invocation = Invocation(
        process: ProcessID(process), function: function.rawValue,
        key: function == .send ? .integer(0) : .none, input: input)
      history.complete(history.invoke(call), as: end)
    }

    mutating func send(_ value: Int64, at offset: Int64?) {
      add(.send, .integer(value), offset.map { .ok(.integer($0)) } ?? .info)
    }

    /// A transaction of the values 11 and 12, at the offsets 1 and 2.
    mutating func transaction(_ end: Completion?) {
      let sends = { (records: [Value]) -> Value in
        .list(records.map { .list([.keyword("send"), .integer(0), $0]) })
      }
      add(
        .txn, sends([.integer(11), .integer(12)]), end ?? .ok(sends([pair(1, 11), pair(2, 12)])))
    }

    mutating func poll(_ records: KeyValuePairs<Int64, Int64>) { add(.poll, .none, log(records)) }

    mutating func read(_ records: KeyValuePairs<Int64, Int64>) {
      add(.read, Request.finalMark, log(records))
    }

    mutating func commit(_ offset: Int64, _ end: Completion = .ok(.none), by process: Int64 = 0) {
      add(.commit, .list([pair(0, offset)]), end, by: process)
    }

    mutating func committed(_ offset: Int64?, isFinal: Bool = true, by process: Int64 = 0) {
      let offsets: Value = .list(offset.map { [pair(0, $0)] } ?? [])
      add(.committed, isFinal ? Request.finalMark : .none, .ok(offsets), by: process)
    }

    private func pair(_ first: Int64, _ second: Int64) -> Value {
      .list([.integer(first), .integer(second)])
    }

    private func log(_ records: KeyValuePairs<Int64, Int64>) -> Completion {
      .ok(.list([.list([.integer(0), .list(records.map { pair($0.key, $0.value) })])]))
    }
  }

  /// Each anomaly with its operations, `ok`, or the doubt; operation 0 has sent the value 10 to offset 0.
  private func verdict(hasConsumers: Bool = false, _ write: (inout Script) -> Void) throws
    -> [String]
  {
    var options: WorkloadOptions = WorkloadOptions(ofDrivers: .topic)
    options.count = 2
    options.topic = TopicOptions(partitions: 1, transactions: .zero, hasConsumers: hasConsumers)
    var script: Script = Script()
    script.send(10, at: 0)
    write(&script)
    let assessment: Assessment = try options.judges()[0].examine(script.history)
    return switch assessment.outcome {
    case .valid: ["ok"]
    case .unknown(let advice): [advice]
    case .invalid: assessment.anomalies.map { "\($0.name) \($0.operations.map(\.position))" }
    }
  }

  private func verdict(
    onTransaction end: Completion?, reading records: KeyValuePairs<Int64, Int64>
  ) throws -> [String] {
    try verdict {
      $0.transaction(end)
      $0.read(records)
    }
  }

  private func verdictOnOffsets(after write: (inout Script) -> Void) throws -> [String] {
    try verdict(hasConsumers: true) {
      $0.read([0: 10])
      write(&$0)
    }
  }

  @Test func `a lost tail is lost, unless it was never acknowledged`() throws {
    for (offset, expected) in [(1, "lost-write [1, 2]"), (nil, "ok")] as [(Int64?, String)] {
      let found: [String] = try verdict {
        $0.send(11, at: offset)
        $0.read([0: 10])
      }
      #expect(found == [expected])
    }
  }

  @Test func `a record that was polled must stay, although it was never acknowledged`() throws {
    let found: [String] = try verdict {
      $0.send(11, at: nil)
      $0.poll([0: 10, 1: 11])
      $0.read([0: 10])
    }
    #expect(found == ["lost-write [1, 2, 3]"])
  }

  @Test func `a record may be polled twice, but not stored twice`() throws {
    let polledTwice: [String] = try verdict {
      $0.poll([0: 10])
      $0.poll([0: 10])
      $0.read([0: 10])
    }
    #expect(polledTwice == ["ok"])
    #expect(try verdict { $0.read([0: 10, 1: 10]) }.first == "duplicate [0, 1]")
  }

  @Test func `a producer's records keep their order`() throws {
    let found: [String] = try verdict {
      $0.send(11, at: 2)
      $0.send(12, at: 1)
      $0.read([0: 10, 1: 12, 2: 11])
    }
    #expect(found.first == "nonmonotonic-send [1, 2]")
  }

  @Test func `a transaction is read whole or not at all, as its client was told`() throws {
    #expect(try verdict(onTransaction: nil, reading: [0: 10, 1: 11, 2: 12]) == ["ok"])
    #expect(try verdict(onTransaction: .info, reading: [0: 10, 1: 11, 2: 12]) == ["ok"])
    #expect(try verdict(onTransaction: .info, reading: [0: 10]) == ["ok"])
    #expect(try verdict(onTransaction: .fail, reading: [0: 10]) == ["ok"])
    #expect(try verdict(onTransaction: nil, reading: [0: 10]) == ["lost-write [1, 2]"])
    #expect(
      try verdict(onTransaction: .fail, reading: [0: 10, 1: 11, 2: 12]).first == "G1a [1, 2]")
  }

  @Test(arguments: [nil, Completion.fail, .info])
  func `a part of a transaction is torn, whatever its client was told`(end: Completion?) throws {
    let found: [String] = try verdict(onTransaction: end, reading: [0: 10, 2: 12])
    #expect(found.first == "torn-transaction [1, 2]")
  }

  @Test func `a group must poll every record that it goes past`() throws {
    let found: [String] = try verdict {
      $0.send(11, at: 1)
      $0.poll([1: 11])
      $0.read([0: 10, 1: 11])
    }
    #expect(found == ["group-skip [0, 2]"])
  }

  @Test func `the last acknowledged commit holds, even if it is lower`() throws {
    let cases: [(Int64?, String)] = [
      (1, "ok"), (2, "lost-commit [3, 4]"), (nil, "lost-commit [3, 4]"),
      (3, "uncommitted-offset [4]"),
    ]
    for (offset, expected) in cases {
      let found: [String] = try verdictOnOffsets(after: {
        $0.commit(2)
        $0.commit(1, by: 1)
        $0.committed(offset)
      })
      #expect(found == [expected])
    }
  }

  @Test func `a commit with an unknown outcome may take effect late`() throws {
    let found: [String] = try verdictOnOffsets(after: {
      $0.commit(1, .info)
      $0.commit(2, by: 2)
      $0.committed(1, by: 2)
    })
    #expect(found == ["ok"])
  }

  @Test(arguments: [(Int64(1), "ok"), (2, "lost-commit [2, 3]")])
  func `a read during the faults must know only its own client's commits`(
    reader: Int64, expected: String
  ) throws {
    let found: [String] = try verdictOnOffsets(after: {
      $0.commit(1)
      $0.committed(nil, isFinal: false, by: reader)
      $0.committed(1, by: reader)
    })
    #expect(found == [expected])
  }

  @Test func `a pass needs the final reads, and a commit of the group`() throws {
    #expect(try verdict { $0.poll([0: 10]) } == ["no final read succeeded after the last write"])
    #expect(try verdictOnOffsets(after: { $0.committed(nil) }) == ["no commit succeeded"])
    #expect(
      try verdictOnOffsets(after: { $0.commit(1) })
        == ["no final read of the committed offsets succeeded"])
  }
}

import Checking
import Determinism
import Histories
import Testing

@testable import Exploration
@testable import OrreryDrivers

/// What the judges of elections, schedules, queues and echoes excuse, and what they cannot decide.
@Suite struct WorkloadJudgeTests {
  private typealias Line = (second: Int, node: String, text: String)

  private func verdict(on history: History, by judges: [HistoryJudge]) throws -> [String] {
    try judges.map { judge in
      let assessment = try judge.examine(history)
      return assessment.outcome == .valid ? "ok" : assessment.harmfulAnomalies.first?.name ?? "?"
    }
  }

  /// A run of 100 s with its first fault at 10 s, and its deadline at 60 s.
  private func verdict(on lines: [Line], of name: ObservedWorkload.Name) throws -> [String] {
    var history = History()
    func add(_ event: (ObservedEvent, key: Value, input: Value), at second: Int) {
      let call = Invocation(
        process: ProcessID(0), function: event.0.rawValue, key: event.key, input: event.input)
      _ = history.invoke(call, at: Instant.start + Nanoseconds.seconds(Int64(second)))
    }
    for line in lines.sorted(by: { $0.second < $1.second }) {
      add(try #require(ObservedEvent.read(line.text, of: line.node, in: name)), at: line.second)
    }
    add((.runEnds, .none, .list([.integer(10_000_000_000), .integer(40_000_000_000)])), at: 100)
    return try verdict(on: history, by: ObservedWorkload(name).judges)
  }

  private func lines(_ text: String, of node: String = "n1", at seconds: some Sequence<Int>)
    -> [Line]
  {
    seconds.map { ($0, node, text) }
  }

  @Test func `a deposed leader may go on briefly, also after a long pause`() throws {
    let others: [Line] = lines("lead 1", at: 0..<10) + lines("lead 2", of: "n2", at: 15..<100)
    #expect(try verdict(on: others + lines("lead 1", at: 60...90), of: .election) == ["ok", "ok"])
    #expect(
      try verdict(on: others + lines("lead 1", at: 60...91), of: .election)[0] == "two-leaders")
  }

  @Test func `reports that are missing, rare or unreadable decide nothing`() throws {
    #expect(try verdict(on: [], of: .election) == ["?", "?"])
    #expect(try verdict(on: lines("lead", at: [5, 50, 95]), of: .election) == ["?", "ok"])
    let garbled: [Line] = lines("fire", at: 0..<9) + lines("fire now", at: 9..<100)
    #expect(try verdict(on: garbled, of: .schedule) == ["?", "?"])
  }

  @Test func `firings without their times are counted while the run is calm`() throws {
    let all: [Line] = lines("fire", at: 0..<100)
    #expect(try verdict(on: all.filter { $0.second != 30 }, of: .schedule) == ["ok", "ok"])
    #expect(try verdict(on: all.filter { $0.second != 5 }, of: .schedule) == ["missed", "ok"])
    let gap: [Line] = all.filter { $0.second != 70 }
    #expect(try verdict(on: gap, of: .schedule) == ["missed", "ok"])
    #expect(try verdict(on: gap + lines("fire", at: [71]), of: .schedule) == ["ok", "ok"])
    #expect(try verdict(on: all + lines("fire", at: 40..<100), of: .schedule)[1] == "too-often")
  }

  @Test(arguments: ["1700000002.5", "1700000002500"])
  func `a scheduled time is in seconds or milliseconds`(time: String) {
    let key: Value? = ObservedEvent.read("fire \(time)\n", of: "n1", in: .schedule)?.key
    #expect(key == Value.integer(1_700_000_002_500))
  }

  private func history(_ operations: [(String, String, String)]) throws -> History {
    let lines = operations.enumerated().flatMap { place, step in
      ["invoke", step.2].map { "{:process \(place) :type :\($0) :f :\(step.0) :value \(step.1)}\n" }
    }
    return try HistoryReader.read(Array(lines.joined().utf8))
  }

  @Test(arguments: [("dequeue", "[2]", "ok"), ("dequeue", "[]", "lost"), ("drain", "[2]", "?")])
  func `an unknown dequeue explains one missing element`(
    unknown: String, drained: String, expected: String
  ) throws {
    let seen = try history([
      ("enqueue", "1", "ok"), ("enqueue", "2", "ok"), (unknown, "nil", "info"),
      ("drain", drained, "ok"),
    ])
    #expect(try verdict(on: seen, by: [.queue]) == [expected])
  }

  @Test func `the echo of a driver may fail`() throws {
    let seen = try history([("echo", "1", "info"), ("echo", "2", "ok")])
    #expect(try verdict(on: seen, by: WorkloadOptions(ofDrivers: .echo).judges()) == ["ok", "ok"])
  }
}

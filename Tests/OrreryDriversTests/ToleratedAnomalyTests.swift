import Checking
import Histories
import Testing

@testable import Exploration
@testable import OrreryDrivers

/// Each kind of harmful anomaly is a finding, so a judge must mark those that it allows.
@Suite struct ToleratedAnomalyTests {
  private func kinds(in operations: [(String, String)], by judge: HistoryJudge) throws -> [String] {
    let lines = operations.flatMap { function, value in
      ["invoke", "ok"].map { "{:process 0 :type :\($0) :f :\(function) :value \(value)}\n" }
    }
    return try judge.examine(HistoryReader.read(Array(lines.joined().utf8))).harmfulAnomalies.map(
      \.name)
  }

  @Test func `a redelivery beside a lost message is no second finding`() throws {
    let history = [("enqueue", "1"), ("enqueue", "2"), ("dequeue", "1"), ("drain", "[1]")]
    #expect(try kinds(in: history, by: .queue) == ["lost"])
    #expect(try kinds(in: history, by: .queueDuplicates) == ["duplicated"])
  }

  @Test func `nor is a stale read beside a lost element`() throws {
    let history = [("add", "1"), ("add", "2"), ("read", "[]"), ("read", "[1]")]
    #expect(try kinds(in: history, by: .watch) == ["lost"])
  }
}

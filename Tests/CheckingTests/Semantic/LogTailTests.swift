import Checking
import Histories
import PropertyCheckers
import Testing

/// What the checker `log` says about committed records that nobody polled.
struct LogTailTests {
  /// Records 1 and 2 are acknowledged.
  private static let sends: String = """
    {:process 0 :type :invoke :f :send :value [[:send :x 1] [:send :x 2]]}
    {:process 0 :type :ok :f :send :value [[:send :x [0 1]] [:send :x [1 2]]]}

    """
  private static let mark: String = ":final? true"

  private static func poll(
    _ answer: String = "{:x [[0 1]]}", function: String = "poll", invoked: String = "",
    completed: String = "", type: String = "ok"
  ) -> String {
    """
    {:process 1 :type :invoke :f :\(function) :value [[:poll]] \(invoked)}
    {:process 1 :type :\(type) :f :\(function) :value [[:poll \(answer)]] \(completed)}

    """
  }

  private static func step(_ function: String, _ rest: String) -> String {
    ["invoke", "ok"].map { "{:process 1 :type :\($0) :f :\(function) \(rest)}\n" }.joined()
  }

  private func verdict(_ text: String, by checker: String = "log") throws -> String {
    let assessment = try #require(Checkers.named(checker)).check(HistoryReader.read(text))
    #expect(assessment.facts.count { $0.name == "unseen-count" } == 1)
    return switch assessment.outcome {
    case .valid: "valid"
    case .unknown: "unknown"
    case .invalid: assessment.anomalies.map(\.name).joined(separator: " ")
    }
  }

  @Test(arguments: [
    poll(invoked: mark), poll(completed: mark), poll(invoked: ":final true"),
    poll(function: "final-poll"), poll(function: "txn", invoked: mark),
    poll() + poll("{}", invoked: mark),
    step("assign", ":value [:x] :seek-to-beginning? true") + poll(),
    step("debug-topic-partitions", ":value [:x]") + poll(),
  ])
  func `a record that the final polls miss is lost`(polls: String) throws {
    #expect(try verdict(Self.sends + polls) == "unseen")
    #expect(try verdict(Self.sends + polls, by: "log?unseen=allowed") == "valid")
  }

  @Test(arguments: [
    sends + poll(), sends + poll(invoked: ":final? false"),
    sends + poll(invoked: mark) + poll("{}", invoked: mark, type: "fail"),
    sends + poll() + step("assign", ":value [:y]") + poll("{}", invoked: mark),
    step("assign", ":value [:x] :seek-to-beginning? true") + sends + poll(),
    poll("{}", invoked: mark) + sends,
  ])
  func `without a final poll of its key the record may still be there`(text: String) throws {
    #expect(try verdict(text) == "unknown")
    #expect(try verdict(text, by: "log?unseen=lost").hasPrefix("unseen"))
  }

  @Test func `final polls that return everything are valid`() throws {
    #expect(
      try verdict(Self.sends + Self.poll("{:x [[0 1] [1 2]]}", invoked: Self.mark)) == "valid")
  }

  @Test func `the rest of a transaction of which a part was polled must be there`() throws {
    let torn: String = Self.sends.replacing(":ok", with: ":info") + Self.poll()
    #expect(try verdict(torn) == "unknown")
    #expect(try verdict(torn + Self.poll("{}", invoked: Self.mark)) == "unseen")
  }

  @Test func `a selection of a history keeps its final phase`() throws {
    let history = try HistoryReader.read(Self.sends + Self.poll() + Self.poll(invoked: Self.mark))
    #expect(history.finalEvent == 4)
    #expect(history.selecting([OperationID(0), OperationID(2)]).finalEvent == 2)
  }
}

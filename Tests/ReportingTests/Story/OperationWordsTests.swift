import Histories
import Testing

@testable import Reporting

/// How operations and times are put into words.
@Suite struct OperationWordsTests {
  private func step(_ name: String, _ arguments: Value...) -> Value {
    .list([.keyword(name)] + arguments)
  }

  private func numbers(_ numbers: some Sequence<Int64>) -> Value {
    .list(numbers.map(Value.integer))
  }

  private func words(_ function: String, _ input: Value, _ output: Value) -> String {
    let invocation = Invocation(process: ProcessID(0), function: function, input: input)
    let words = OperationWords(invocation, completion: .ok(output))
    return "\(words.request()) -> \(words.answer)"
  }

  @Test func `a transaction's name follows the first verb`() {
    let append = step("append", .integer(1), .integer(2))
    let requests = ["append", "txn"].map { function in
      let call = Invocation(process: ProcessID(0), function: function, input: .list([append]))
      return OperationWords(call).request(name: "T7")
    }
    #expect(requests == ["append T7 2 to key 1", "txn T7 (append 2 to key 1)"])
  }

  @Test func `sends and polls name their records, offsets and keys`() {
    let (a, b) = (Value.text("a"), Value.text("b"))
    let sends = [
      step("send", a, .integer(7)), step("send", a, .integer(8)), step("send", b, .integer(9)),
    ]
    let sent = [
      step("send", a, numbers([0, 7])), step("send", a, numbers([1, 8])),
      step("send", b, numbers([5, 9])),
    ]
    #expect(
      words("send", .list(sends), .list(sent))
        == #"send 7 and 8 to key "a", send 9 to key "b" -> offsets 0, 1 and 5"#)
    let many = Value.list((10...14).map { numbers([$0, 100 + $0]) })
    let polled = Value.list([.list([a, many]), .list([b, .list([numbers([5, 9])])])])
    #expect(
      words("poll", .list([step("poll")]), .list([step("poll", polled)]))
        == #"poll -> 5 records at offsets 10 to 14 of key "a", 9 at offset 5 of key "b""#)
    #expect(
      words("poll", .list([step("poll")]), .list([step("poll", .list([]))])) == "poll -> no records"
    )
  }

  @Test func `the result of a transaction is what it read`() {
    let append = step("append", .integer(2), .integer(3))
    #expect(
      words(
        "txn", .list([step("r", .integer(1), .none), append]),
        .list([step("r", .integer(1), numbers([4, 5])), append]))
        == "txn (read key 1, append 3 to key 2) -> key 1 = [4 5]")
    let accesses = [
      step("r", .integer(1), .integer(1), .integer(9)),
      step("r", .integer(3), .integer(5), .integer(9)),
      step("w", .integer(1)),
    ]
    #expect(
      words("txn", .none, .list(accesses))
        == "txn -> read keys 1 and 3 to 5 at snapshot 9, write key 1")
    let empty = Value.list([step("r", .integer(1), .none)])
    #expect(words("txn", empty, empty) == "txn (read key 1) -> key 1 = nil")
    #expect(words("txn", .list([append]), .list([append])) == "txn (append 3 to key 2) -> ok")
  }

  @Test func `other values keep all of their parts, unless a list is long`() {
    #expect(
      words("do", .list([step("lock", .integer(1))]), .keyword("refused"))
        == "do (lock 1) -> refused")
    #expect(words("poll", .none, .list([step("poll", .integer(3))])) == "poll -> poll 3")
    #expect(words("cas", numbers([1, 2]), .none) == "cas [1 2] -> ok")
    #expect(
      words("read", .none, numbers(1...50)) == "read -> [1 2 3 ... 47 48 49 50] (50 elements)")
  }

  @Test func `late instants are in seconds, and long durations in minutes`() {
    #expect(StoryWords.time(9_999_900_000) == "9999.9 ms")
    #expect(StoryWords.time(412_345_600_000) == "412.3456 s")
    #expect(TimeScale(upTo: 60_000_000_000).time(1_200_000) == "0.0012 s")
    let durations: [UInt64] = [662_400_000, 45_000_000_000, 180_000_000_000, 412_345_600_000]
    #expect(durations.map(TimeScale.duration) == ["662.4 ms", "45.0 s", "3 min", "6 min 52 s"])
  }
}

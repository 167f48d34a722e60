import Determinism
import Histories
import Testing

@testable import Maelstrom
@testable import OrreryDrivers

@Suite struct ServiceTests {
  private let randomness = Randomness(seed: 1)

  private func request(_ text: String) throws -> KeyValueRequest {
    try #require(KeyValueRequest(try JSON(parsing: text)))
  }

  private func write(_ value: Int) throws -> KeyValueRequest {
    try request(#"{"type":"write","key":"k","value":\#(value)}"#)
  }

  private var read: KeyValueRequest { get throws { try request(#"{"type":"read","key":"k"}"#) } }

  private func draw(_ number: Int, _ purpose: UInt64 = 0) -> Draw {
    randomness.draw(.nodeChoice, purpose, UInt64(number))
  }

  @Test func `lin-kv compares values, not their spelling`() throws {
    var state = KeyValueState()
    let replies = try [
      #"{"type":"read","key":1}"#, #"{"type":"cas","key":1,"from":0,"to":1}"#,
      #"{"type":"cas","key":1,"from":0,"to":{"a":1,"b":2},"create_if_not_exists":true}"#,
      #"{"type":"cas","key":1,"from":0,"to":2,"create_if_not_exists":true}"#,
      #"{"type":"cas","key":1,"from":{"b":2,"a":1},"to":3}"#, #"{"type":"read","key":"1"}"#,
      #"{"type":"read","key":1}"#,
    ].map { try request($0).apply(to: &state) }
    #expect(replies.map { $0["code"]?.integer } == [20, 20, nil, 22, nil, 20, nil])
    #expect(replies.last?["value"]?.integer == 3)
  }

  @Test func `seq-kv is stale at times, never goes back, and shows a client its own writes`() throws
  {
    var store = SequentialStore()
    var (last, lags) = (Int64(0), [Int64]())
    for value in 1...300 {
      _ = store.answer(try write(value), of: "n0", by: draw(value))
      #expect(
        store.answer(try read, of: "n0", by: draw(value, 1))["value"]?.integer == Int64(value))
      guard value % 5 == 0 else { continue }
      let seen = store.answer(try read, of: "n1", by: draw(value, 2))["value"]?.integer ?? 0
      #expect(seen >= last)
      last = seen
      lags.append(Int64(value) - seen)
    }
    #expect(lags.contains(0) && lags.contains { $0 > 3 })
    let late = try (0..<100).map {
      store.answer(try read, of: "c\($0)", by: draw($0, 3))["value"]?.integer
    }
    #expect(late.allSatisfy { (269...300).contains($0 ?? 0) })
  }

  @Test func `lww-kv misses writes at first, and its replicas converge`() throws {
    var store = LastWriteWinsStore()
    var misses = 0
    for value in 1...100 {
      _ = store.answer(try write(value), by: draw(value))
      if store.answer(try read, by: draw(value, 1))["value"]?.integer != Int64(value) {
        misses += 1
      }
    }
    let reads = try (0..<100).map { store.answer(try read, by: draw($0, 2))["value"]?.integer }
    #expect(misses > 10)
    #expect(Set(reads.suffix(50)).count == 1 && reads[99] != nil)
  }

  @Test(arguments: [
    ("{}", "[]", false), (#""\u00e9""#, #""e\u0301""#, false), ("1", "1.0", false),
    ("0.10", "0.1", true), (#"{"a":1,"b":2}"#, #"{"b":2,"a":1}"#, true),
  ])
  func `keys and values are compared as parsed JSON`(one: String, other: String, isEqual: Bool)
    throws
  {
    var state = KeyValueState()
    let answer = { (body: String) in
      try KeyValueRequest(JSON(parsing: body))?.apply(to: &state)["type"]?.string
    }
    _ = try answer(#"{"type":"write","key":\#(one),"value":\#(one)}"#)
    #expect(try (answer(#"{"type":"read","key":\#(other)}"#) == "read_ok") == isEqual)
    let swap = try answer(#"{"type":"cas","key":\#(one),"from":\#(other),"to":0}"#)
    #expect((swap == "cas_ok") == isEqual)
  }
}

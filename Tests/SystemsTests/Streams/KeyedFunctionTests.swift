import Determinism
import LogBroker
import Testing

@testable import Streams

/// One key of a keyed operator, driven by hand.
private struct Keyed {
  let function: KeyedFunction
  var state = KeyState(key: 1)
  var watermark = Watermark.none
  var events: [EventRecord] = []

  init(
    _ kind: JobOptions.Operator, size: Int64 = 10, slide: Int64 = 5, lateness: Int64 = 0,
    touching: JobOptions.TouchingSessions = .separate
  ) {
    let job = JobOptions(
      operator: kind, size: .milliseconds(size), slide: .milliseconds(slide),
      allowedLateness: .milliseconds(lateness), partitions: 1, touchingSessions: touching)
    function = KeyedFunction(job: job, defects: [])
  }

  @discardableResult
  mutating func add(_ time: Int64, value: Int64 = 1, topic: Int = 0) -> [StreamOutput] {
    let id = EventRecord.ID(partition: topic, offset: UInt64(events.count))
    events.append(EventRecord(id: id, key: 1, time: time, value: value))
    return function.process(events[events.count - 1], at: watermark, in: &state)
  }

  @discardableResult
  mutating func advance(_ time: Int64) -> [StreamOutput] {
    watermark = max(watermark, Watermark(time))
    return function.advance(to: watermark, in: &state)
  }
}

struct KeyedFunctionTests {
  @Test func `a tumbling window fires at its end, and again within the allowed lateness`() {
    var keyed = Keyed(.tumbling, lateness: 5)
    for time: Int64 in [-1, 0, 9, 10] { keyed.add(time) }
    #expect(keyed.advance(9).map(\.window) == [-10..<0])
    #expect(keyed.advance(10).map(\.sum) == [2])
    keyed.advance(14)
    #expect(keyed.add(3).map(\.sum) == [3])
    keyed.advance(15)
    #expect(keyed.add(3).map(\.slot.isLate) == [true])
  }

  @Test func `an event is late for each hopping window separately`() {
    var keyed = Keyed(.hopping)
    keyed.advance(10)
    #expect(keyed.add(7).map(\.slot) == [.late(keyed.events[0].id, start: 0)])
    #expect(keyed.advance(15).map(\.window) == [5..<15])
  }

  @Test func `a late event merges two sessions that have fired`() {
    var keyed = Keyed(.session, lateness: 30)
    for time: Int64 in [0, 10] { keyed.add(time) }
    #expect(keyed.advance(20).map(\.window) == [0..<10, 10..<20])
    #expect(keyed.add(5).map(\.window) == [0..<20])
  }

  @Test func `sessions that touch can merge, and then wait for an event at their end`() {
    var keyed = Keyed(.session, touching: .merge)
    for time: Int64 in [10, 0, 31] { keyed.add(time) }
    #expect(keyed.advance(20).isEmpty)
    keyed.add(20)
    #expect(keyed.advance(42).sorted { $0.slot < $1.slot }.map(\.window) == [0..<30, 31..<41])
  }

  @Test func `a sliding window ends with each event`() {
    var keyed = Keyed(.sliding)
    for time: Int64 in [0, 9, 10] { keyed.add(time) }
    #expect(keyed.advance(11).map(\.sum) == [1, 2, 2])
  }

  @Test func `an interval join includes its bounds`() {
    var keyed = Keyed(.streamStream)
    keyed.add(0)
    keyed.advance(10)
    #expect(keyed.add(10, topic: 1).count == 1)
    #expect(keyed.add(11, topic: 1).isEmpty)
  }

  @Test func `a stream-table join takes the version of the event's time`() {
    var keyed = Keyed(.streamTable)
    for (time, value): (Int64, Int64) in [(8, 0), (0, 10), (5, 20)] {
      keyed.add(time, value: value, topic: 1)
    }
    for time: Int64 in [-1, 4, 5, 8] { keyed.add(time) }
    #expect(keyed.advance(9).map(\.sum) == [1, 11, 21, 1])
  }

  @Test func `a tombstone retracts the row of a table-table join`() {
    var keyed = Keyed(.tableTable)
    let sums = [keyed.add(0, value: 3), keyed.add(0, value: 4, topic: 1), keyed.add(0, value: 0)]
    #expect(sums.map { $0.map(\.sum) } == [[0], [7], [0]])
  }

  @Test(arguments: JobOptions.Operator.allCases, 0..<20 as Range<UInt64>)
  func `the last revisions are the oracle's results`(kind: JobOptions.Operator, seed: UInt64) {
    var keyed = Keyed(
      kind, size: 7, slide: 3, lateness: kind.allowsLateness ? Int64(seed % 9) : 0,
      touching: kind == .session && seed % 2 == 1 ? .merge : .separate)
    var latest = SortedMap<OutputSlot, StreamOutput>()
    for step in 0...60 as ClosedRange<Int64> {
      let draw = Randomness(seed: seed).draw(.nodeChoice, UInt64(step))
      let time = 3 * step - Int64(draw.below(25))
      let topic = kind.isJoin ? Int(draw.purpose(1).below(2)) : 0
      let added = keyed.add(time, value: Int64(draw.purpose(2).below(3)), topic: topic)
      for output in added + keyed.advance(step == 60 ? .max : time - 4) {
        for old in latest.values where kind == .session && !old.slot.isLate {
          if output.events.contains(old.events[0]) { latest[old.slot] = nil }
        }
        latest[output.slot] = output
      }
    }
    let expected = SequentialJob(keyed.function.job).results(
      of: keyed.events, isLate: latest.contains(key:))
    #expect(latest.values.filter { !$0.slot.isLate } == expected.sorted { $0.slot < $1.slot })
    #expect(keyed.state.windows.isEmpty && keyed.state.buffered.count <= 2)
  }
}

import Determinism
import Testing

@testable import Streams

struct ChannelTests {
  @Test(arguments: 0..<20 as Range<UInt64>)
  func `a channel is FIFO and bounded over a link that loses, repeats and reorders`(seed: UInt64) {
    let id = ChannelID(from: TaskID(attempt: 1, vertex: .source, index: 0), to: 0)
    var (sender, receiver) = (OutputChannel(id, credit: 3), InputChannel(id, capacity: 3))
    let elements = (0..<30).map { StreamElement.watermark(Watermark($0)) }
    for element in elements { sender.push(element) }
    var (segments, credits, delivered): ([Segment], [Credit], [StreamElement]) = ([], [], [])
    for step in 0..<1_500 as Range<UInt64> {
      let draw = Randomness(seed: seed).draw(.nodeChoice, step)
      if step % 4 == 0 { sender.tick() }
      if let segment = sender.takeSegment() { segments.append(segment) }
      if let credit = receiver.takeCredit() { credits.append(credit) }
      if let segment = draw.element(of: segments.suffix(4).map { $0 }), step % 3 > 0 {
        receiver.hear(segment, defects: [])
      }
      if let credit = draw.purpose(1).element(of: credits.suffix(4).map { $0 }) {
        sender.hear(credit)
      }
      #expect(receiver.queue.count <= 3)
      if draw.purpose(2).below(4) == 0, let element = receiver.pop() { delivered.append(element) }
    }
    #expect(delivered == elements)
  }

  @Test func `a watermark skips idle inputs, and is the highest when all are`() {
    var valve = WatermarkValve([Watermark(5), Watermark(9), .none])
    #expect(valve.watermark == .none)
    valve.idle(2)
    #expect(valve.watermark == Watermark(5))
    for input in [1, 0] { valve.idle(input) }
    #expect(valve.watermark == Watermark(9))
  }

  @Test(arguments: JobOptions.ResumedInput.allCases)
  func `a resumed input holds the watermark back, or is left out until it has caught up`(
    resumed: JobOptions.ResumedInput
  ) {
    var valve = WatermarkValve([.none, .none], resumed: resumed)
    valve.raise(0, to: Watermark(5))
    valve.idle(0)
    let steps: [(input: Int, time: Int64)] = [(1, 20), (0, 5), (1, 30), (0, 30), (1, 40), (0, 35)]
    let times = steps.map { input, time in
      valve.raise(input, to: Watermark(time))
      return valve.watermark.time
    }
    #expect(times == (resumed == .holdsBack ? [20, 5, 5, 30, 30, 35] : [20, 20, 30, 30, 30, 35]))
  }

  @Test func `an input that is catching up keeps the valve from flushing`() {
    var valve = WatermarkValve([.none, .none], resumed: .catchesUp)
    valve.idle(0)
    valve.raise(1, to: Watermark(20))
    valve.raise(0, to: Watermark(5))
    valve.idle(1)
    #expect(valve.watermark == Watermark(20) && !valve.isIdle)
  }
}

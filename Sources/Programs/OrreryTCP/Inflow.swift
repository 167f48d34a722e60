/// The receiving half of a TCP connection: it puts segments in order, and keeps their bytes until they are read.
struct Inflow {
  /// The default and the maximum of Linux's `tcp_rmem`.
  static let firstBuffer: Int = 131_072
  private static let largestBuffer: Int = 6 << 20

  var bytes: ByteQueue = ByteQueue()
  /// The first place of the stream that is missing.
  private(set) var received: Int = 0
  private(set) var hasFin: Bool = false
  /// The greatest stamp that has arrived.
  private(set) var echo: Int64 = -1
  /// The size of the buffer unless `SO_RCVBUF` sets one.
  private(set) var tunedBuffer: Int = firstBuffer
  /// The segments that have overtaken others, in the order of the stream.
  private var early: [Segment] = []
  /// What the program has read in the current round trip.
  private var round: (start: Int64, count: Int) = (0, 0)
  /// The place of the next byte that the program reads.
  private(set) var consumed: Int = 0
  /// The place of the last urgent byte.
  private(set) var mark: Int = -1

  var hasGap: Bool { !early.isEmpty }

  /// What has arrived beyond a gap.
  var blocks: [Range<Int>] {
    early.reduce(into: []) { blocks, segment in
      guard let last = blocks.last, last.upperBound >= segment.sequence else {
        return blocks.append(segment.range)
      }
      blocks[blocks.count - 1] = last.lowerBound..<max(last.upperBound, segment.range.upperBound)
    }
  }

  /// Takes data or a FIN.
  mutating func add(_ segment: Segment) {
    echo = max(echo, segment.stamp)
    mark = max(mark, segment.urgent ?? -1)
    guard !early.contains(where: { $0.range == segment.range }) else { return }
    early.insert(segment, at: early.firstIndex { $0.sequence > segment.sequence } ?? early.count)
    var count: Int = 0
    for next in early {
      guard next.sequence <= received else { break }
      count += 1
      guard !hasFin, next.range.upperBound > received else { continue }
      bytes.append(next.payload.dropFirst(received - next.sequence))
      received = next.range.upperBound
      hasFin = next.kind == .fin
    }
    early.removeFirst(count)
  }

  /// Like Linux, lets the buffer grow to twice what the program reads in one round trip.
  mutating func consume(_ count: Int, at now: Int64, roundTrip: Int64) {
    bytes.removeFirst(count)
    consumed += count
    round = now - round.start > roundTrip ? (now, count) : (round.start, round.count + count)
    tunedBuffer = max(tunedBuffer, min(2 * round.count, Self.largestBuffer))
  }
}

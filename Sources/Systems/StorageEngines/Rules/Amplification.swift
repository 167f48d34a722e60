import ProtocolKit

/// What the files cost, by the disk's own counts; a key counts as eight bytes.
struct Amplification: Sendable {
  /// The I/O before this event.
  var usage: FileUsage?
  /// The bytes of the keys and values that clients have written.
  var written: Int = 0
  private var gets: (reads: Int, count: Int) = (0, 0)
  private var space: (taken: Int, live: Int) = (0, 0)

  /// Counts an event that executed one get.
  mutating func countGet(_ after: FileUsage) {
    gets = (gets.reads + after.reads - (usage?.reads ?? 0), gets.count + 1)
  }

  mutating func countSpace(_ taken: Int, live: Int) {
    if live > 0 { space = (space.taken + taken, space.live + live) }
  }

  var metrics: [Metric] {
    [
      Metric("read amplification", total: gets.reads, per: gets.count),
      Metric("write amplification", total: usage?.bytesWritten ?? 0, per: written),
      Metric("space amplification", total: space.taken, per: space.live),
    ]
  }
}

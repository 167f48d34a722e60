import Determinism

/// The running digest of one stream of a node, such as its output, with a bounded number of checkpoints.
///
/// Every run keeps these, so that a difference can be located even if no further run shows it.
package struct NodeDigest: Codable, Hashable, Sendable {
  private static let mostCheckpoints: Int = 512

  /// The stream and its node, as in "the output of n1".
  package let name: String
  private var count: Int = 0
  /// A checkpoint covers this many items, a power of two; the last may cover fewer.
  private var stride: Int = 1
  private var times: [Int64] = []
  private var digests: [UInt64] = []

  package init(name: String) { self.name = name }

  /// Adds an item at a time, in nanoseconds since the boot began.
  package mutating func add(_ checksum: UInt64, at time: Int64) {
    var digest: Digest = digests.last.map(Digest.init(resuming:)) ?? Digest()
    digest.absorb(UInt64(bitPattern: time), checksum)
    if count == stride * Self.mostCheckpoints { doubleStride() }
    if !count.isMultiple(of: stride) {
      times.removeLast()
      digests.removeLast()
    }
    times.append(time)
    digests.append(digest.value)
    count += 1
  }

  private mutating func doubleStride() {
    let kept: [Int] = times.indices.filter { $0 % 2 == 1 || $0 == times.count - 1 }
    times = kept.map { times[$0] }
    digests = kept.map { digests[$0] }
    stride *= 2
  }

  /// The times between which it first differs from the same stream of another run; nil if it does not.
  package func divergence(from other: NodeDigest) -> ClosedRange<Int64>? {
    guard digests.last != other.digests.last else { return nil }
    var one: NodeDigest = self
    var other: NodeDigest = other
    while one.stride < other.stride { one.doubleStride() }
    while other.stride < one.stride { other.doubleStride() }
    let equal: Int = zip(one.digests, other.digests).prefix { $0 == $1 }.count
    let next: [Int64] = [one, other].compactMap { $0.times.dropFirst(equal).first }
    guard let early = next.min(), let late = next.max() else { return nil }
    guard one.stride > 1 else { return early...early }
    // If one stream ends within this checkpoint, the difference may be the other's next item.
    let isWhole: Bool = min(one.count, other.count) >= (equal + 1) * one.stride
    return min(early, equal == 0 ? 0 : one.times[equal - 1])...(isWhole ? early : late)
  }
}

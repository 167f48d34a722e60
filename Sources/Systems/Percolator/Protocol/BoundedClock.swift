import Determinism
import ProtocolKit

/// Timestamps from clocks in the place of an oracle: each is wrong by no more than is known.
///
/// Corbett and others, *Spanner: Google's Globally-Distributed Database* (2012), sections 3 and 4.1.2. A node that
/// needs a timestamp takes the latest time that it may be, and shows no user what it did before that has passed for
/// sure. A timestamp counts microseconds, with the number of its node behind them.
struct BoundedClock: Hashable, Sendable {
  /// How far any clock may be from true time.
  let error: Nanoseconds

  static var nodes: UInt64 { 100 }

  /// The latest time that it may be now, as a node names it.
  func latest(at now: LocalTime, of node: NodeID) -> Timestamp {
    timestamp(now + error, node: UInt64(node.index) % Self.nodes)
  }

  /// A time that has certainly passed.
  func earliest(at now: LocalTime) -> Timestamp {
    timestamp(LocalTime(nanoseconds: now.nanoseconds - error.count), node: 0)
  }

  /// A time that no node has taken for a timestamp yet: this clock may be slow, and another one fast.
  func horizon(at now: LocalTime) -> Timestamp { timestamp(now + error * 3, node: 0) }

  /// How long it takes until a time has certainly passed; nil if it has.
  func wait(until time: Timestamp, at now: LocalTime) -> Nanoseconds? {
    let passed = now.nanoseconds - error.count
    let end = (Int64(time.number / Self.nodes) + 1) * 1_000
    return end > passed ? Nanoseconds(end - passed) : nil
  }

  private func timestamp(_ time: LocalTime, node: UInt64) -> Timestamp {
    Timestamp(UInt64(max(0, time.nanoseconds)) / 1_000 * Self.nodes + node)
  }
}

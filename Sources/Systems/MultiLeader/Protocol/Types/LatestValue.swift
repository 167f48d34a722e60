import Determinism
import ProtocolKit

/// The name and the time of a change.
struct Stamp: Hashable, BinaryCodable, Visitable {
  let dot: Dot
  let time: HybridTime

  init(_ dot: Dot, at time: HybridTime) {
    self.dot = dot
    self.time = time
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try Dot(from: &reader), at: try HybridTime(from: &reader))
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(dot, time)
  }
}

/// A register of which the latest write survives, by the times that the writers gave.
///
/// Johnson and Thomas, *Maintenance of Duplicate Databases* (RFC 677, 1975).
struct LatestValue: Equatable, Sendable {
  /// What was written last.
  private(set) var contents: [Int64] = []
  /// The write that survived; nil before the first.
  private(set) var stamp: Stamp?

  /// Takes in a write, unless a later one is there.
  mutating func write(
    _ contents: [Int64], as stamp: Stamp, planting defects: MultiLeaderDefects
  ) {
    guard isBeaten(by: stamp.time, planting: defects) else { return }
    (self.contents, self.stamp) = (contents, stamp)
  }

  /// Takes in what another replica holds.
  mutating func merge(_ other: LatestValue, planting defects: MultiLeaderDefects) {
    if let stamp = other.stamp { write(other.contents, as: stamp, planting: defects) }
  }

  private func isBeaten(by time: HybridTime, planting defects: MultiLeaderDefects) -> Bool {
    guard let own = stamp?.time else { return true }
    // Equal clocks are told apart by the writer, so that all replicas decide alike.
    return defects.contains(.arrivalBreaksTies)
      ? (time.wall, time.count) >= (own.wall, own.count) : time > own
  }
}

extension LatestValue: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    contents = try reader.readList()
    stamp = try reader.readOptional(Stamp.self)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(contents, stamp)
  }
}

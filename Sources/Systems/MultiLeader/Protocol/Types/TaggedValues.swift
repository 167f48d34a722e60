import Determinism
import ProtocolKit

/// Values side by side, each under the name of the change that brought it.
///
/// As a register it keeps concurrent writes as siblings. As a set it is the observed-remove set: a
/// removal names the tags that it saw, so an element that somebody adds at the same time stays. It
/// needs no tombstones, because replicas know which changes they have seen. Shapiro and others,
/// *A Comprehensive Study of CRDTs* (2011); Bieniusa and others, *An Optimized Conflict-free Replicated
/// Set* (2012).
struct TaggedValues: Equatable, Sendable {
  /// What is there.
  private(set) var entries = SortedMap<Dot, [Int64]>()

  /// Takes away what somebody saw, and puts something in its place, or nothing.
  mutating func replace(
    _ seen: [Dot], with contents: [Int64]?, as dot: Dot, planting defects: MultiLeaderDefects
  ) {
    let removed = seen.compactMap { entries[$0] }
    for (tag, value) in entries {
      let isEqual = defects.contains(.removesByValue) && removed.contains(value)
      if seen.contains(tag) || isEqual { entries[tag] = nil }
    }
    if let contents { entries[dot] = contents }
  }

  /// Takes in what another replica holds, given the changes that both sides know.
  ///
  /// What one side knows and does not hold was taken away there.
  mutating func merge(_ other: TaggedValues, known: VersionVector, elsewhere: VersionVector) {
    for tag in entries.keys where elsewhere.contains(tag) && other.entries[tag] == nil {
      entries[tag] = nil
    }
    for (tag, contents) in other.entries where !known.contains(tag) { entries[tag] = contents }
  }
}

extension TaggedValues: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    for _ in 0..<(try reader.readNumber()) {
      entries[try Dot(from: &reader)] = try reader.readList()
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(entries.count)
    for (tag, contents) in entries {
      visitor.visit(tag, contents)
    }
  }
}

import Determinism
import ProtocolKit

/// The configurations in a server's log; the latest is in force, committed or not (section 4.1).
struct Roster: Sendable {
  /// A configuration with the identities of the servers.
  struct Version: Sendable {
    let index: LogIndex
    let seats: Seats
    /// For each server the generation of the disk that holds its seat: a wiped server is another member.
    let generations: [UInt64]
  }

  private(set) var latest: Version
  /// Those before it, back to the one in the snapshot.
  private var earlier: [Version] = []

  init(_ first: Version) { latest = first }

  /// The configuration before the first entry, with every server on its first disk.
  init(_ seats: Seats, of servers: Int) {
    latest = Version(index: .zero, seats: seats, generations: Array(repeating: 0, count: servers))
  }

  /// The configuration in force at an index from the snapshot's on.
  @inline(__always)
  func version(at index: LogIndex) -> Version {
    latest.index <= index ? latest : earlierVersion(at: index)
  }

  private func earlierVersion(at index: LogIndex) -> Version {
    earlier.last { $0.index <= index } ?? earlier.first ?? latest
  }

  mutating func append(_ seats: Seats, at index: LogIndex) {
    var generations = latest.generations
    for node in seats.replaced.nodes { generations[node.denseIndex] = UInt64(seats.generation) }
    earlier.append(latest)
    latest = Version(index: index, seats: seats, generations: generations)
  }

  /// Falls back to the configuration before the entries that were removed.
  mutating func truncate(from index: LogIndex) {
    while latest.index >= index, let previous = earlier.popLast() { latest = previous }
  }
}

extension Roster.Version: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(index)
    seats.visitFields(&visitor)
    visitor.visit(generations)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    index = try LogIndex(from: &reader)
    seats = try Seats(from: &reader)
    generations = try reader.readList()
  }
}

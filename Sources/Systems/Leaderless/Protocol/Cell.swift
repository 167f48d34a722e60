import Determinism
import ProtocolKit

/// What a replica holds under a key: the versions that no write has replaced, and all that it knows of.
///
/// Merging is commutative, associative and idempotent, so replicas agree once they know the same. A
/// version that a cell knows of but does not hold was replaced. Preguiça, Baquero, Almeida, Fonte and
/// Gonçalves, *Dotted Version Vectors* (2010); the compact form is that of Riak's dotted sets.
struct Cell: Equatable, Sendable {
  /// What becomes of versions that were written without knowledge of each other.
  enum Conflicts: String, Hashable, Sendable, CaseIterable {
    /// All stay, until somebody who has seen them writes again.
    case siblings
    /// The one with the latest time stays.
    case lastWriteWins = "last-write-wins"
  }

  /// The known versions; knowing one of an actor is knowing all that it had made before.
  private(set) var known = VersionVector()
  /// The versions that no write has replaced, in the order of their dots.
  private(set) var versions: [Version] = []

  /// Whether nothing but deletions are left.
  var isDeleted: Bool { !versions.isEmpty && versions.allSatisfy { $0.contents.isEmpty } }

  /// Whether nothing was ever written.
  var isEmpty: Bool { versions.isEmpty }

  /// What a reader sees: everything that some version has, each once and in order.
  var contents: [Int64] {
    versions.count > 1
      ? versions.flatMap(\.contents).distinct : versions.first?.contents ?? []
  }

  /// The latest time of any version.
  var latest: HybridTime? { versions.map(\.time).max() }

  /// Takes in what another replica holds.
  mutating func merge(_ other: Cell, by rules: ConflictRules) {
    // Most of the time replicas hold the same.
    guard other != self else { return }
    switch rules.conflicts {
    case .siblings:
      let kept = versions.filter { other.versions.contains($0) || !other.known.contains($0.dot) }
      let new = other.versions.filter { !known.contains($0.dot) && !kept.contains($0) }
      versions = (kept + new).sorted { $0.dot < $1.dot }
    case .lastWriteWins:
      for version in other.versions { settle(version, by: rules) }
    }
    known.merge(other.known)
    rules.prune(&known)
  }

  /// Adds a version whose writer has seen others: those are replaced.
  mutating func put(_ version: Version, seen: VersionVector, by rules: ConflictRules) {
    switch rules.conflicts {
    case .siblings:
      versions.removeAll { seen.contains($0.dot) }
      versions = (versions + [version]).sorted { $0.dot < $1.dot }
      known.merge(seen)
    case .lastWriteWins: settle(version, by: rules)
    }
    known.include(version.dot)
    rules.prune(&known)
  }

  /// Lets the later of two versions stay.
  private mutating func settle(_ version: Version, by rules: ConflictRules) {
    guard let mine = versions.first else { return versions = [version] }
    if rules.isLater(version, than: mine) { versions = [version] }
  }
}

/// How a replica settles conflicts, known bugs included.
struct ConflictRules: Hashable, Sendable {
  /// What becomes of versions that were written without knowledge of each other.
  var conflicts = Cell.Conflicts.siblings
  /// Known bugs that are switched on.
  var defects: DynamoDefects = []

  /// Whether a version that arrives takes the place of one that is there.
  func isLater(_ arriving: Version, than present: Version) -> Bool {
    if defects.contains(.tieBreakByArrival) {
      return arriving.time.wall >= present.time.wall
    }
    return arriving.isLater(than: present)
  }

  /// Leaves what a replica knows as it is; a known bug forgets all but the busiest actors.
  func prune(_ known: inout VersionVector) {
    guard defects.contains(.prunedClocks) else { return }
    let busiest = known.dots.sorted { ($1.counter, $0.actor) < ($0.counter, $1.actor) }.prefix(2)
    known = VersionVector()
    for dot in busiest { known.include(dot) }
  }
}

extension [Int64] {
  /// Every number once, in order.
  var distinct: [Int64] {
    sorted().reduce(into: []) { all, number in
      if all.last != number { all.append(number) }
    }
  }
}

extension Cell: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(known, versions)
  }

  /// Reads a cell.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    known = try VersionVector(from: &reader)
    versions = try reader.readList()
  }

  /// The versions in words.
  var description: String {
    versions.isEmpty ? "nothing" : Sentence.list(versions.map(\.description))
  }
}

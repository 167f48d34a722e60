import Determinism
import ProtocolKit
import Workloads

/// What a user has seen: the causal context that Dynamo's clients hand back with every write.
///
/// It also has the contents that go with it. A user who puts something into a cart merges what it has seen,
/// adds its own, and replaces exactly those versions; what it has not seen stays beside it.
struct CausalToken: SessionToken {
  /// What a user has seen of one key.
  struct Sight: Equatable, Sendable {
    /// The versions that went into it.
    var known = VersionVector()
    /// Their elements.
    var contents: [Int64] = []
  }

  private var sights = SortedMap<UInt64, Sight>()
  /// The latest time of any version that was seen.
  private(set) var latest: HybridTime?

  /// Creates the token of somebody who has seen nothing.
  init() {}

  /// Creates the token of somebody who has seen a cell.
  init(_ cell: Cell, of key: UInt64) {
    guard !cell.isEmpty else { return }
    sights[key] = Sight(known: cell.known, contents: cell.contents)
    latest = cell.latest
  }

  /// What was seen of a key; nil if nothing was.
  func sight(of key: UInt64) -> Sight? { sights[key] }

  /// Takes in what was seen elsewhere.
  mutating func merge(_ other: CausalToken) {
    for (key, sight) in other.sights {
      guard var mine = sights[key], !sight.known.covers(mine.known) else {
        sights[key] = sight
        continue
      }
      if !mine.known.covers(sight.known) {
        mine.contents = (mine.contents + sight.contents).distinct
        mine.known.merge(sight.known)
        sights[key] = mine
      }
    }
    latest = [latest, other.latest].compactMap(\.self).max()
  }
}

extension CausalToken.Sight: Visitable {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(known, contents)
  }
}

extension CausalToken {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(latest, sights.count)
    for (key, sight) in sights {
      visitor.visit(key, sight)
    }
  }

  /// The versions that were seen of each key.
  var description: String {
    sights.map { "k\($0.key) \($0.value.known)" }.joined(separator: ", ")
  }
}

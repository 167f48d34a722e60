/// The first sets of several elements that a reader has turned into sorted lists.
///
/// A value does not tell whether it was a set; one that equals a set from the same event is taken for it.
struct SortedSets {
  private static var mostKept: Int { 16 }

  private var sets: [Value] = []

  var isEmpty: Bool { sets.isEmpty }

  mutating func add(_ set: Value) {
    if sets.count < Self.mostKept, set.elements?.count ?? 0 > 1 { sets.append(set) }
  }

  func contains(_ value: Value) -> Bool { sets.contains(value) }
}

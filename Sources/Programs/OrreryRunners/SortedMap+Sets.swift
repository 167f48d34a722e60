import Determinism

extension SortedMap where Value == Bool {
  /// Creates a map that only tells whether it has a key; sorting the keys first makes each insertion an append.
  init(setOf keys: [Key]) {
    self.init()
    for key in keys.sorted() { self[key] = true }
  }
}

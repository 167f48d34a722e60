import Determinism

extension Sentence {
  /// Lists the first few names, and counts the others.
  static func list(_ names: [String], atMost most: Int) -> String {
    list(names.prefix(most) + (names.count > most ? ["\(names.count - most) more"] : []))
  }
}

import Determinism
import Histories
import Text

/// Says where the states of two replicas differ; the members of an object may come in any order.
enum StateDifference {
  /// How many characters of a value are quoted.
  private static let longestQuote: Int = 80

  /// Whether two states are known and equal.
  static func areEqual(_ one: JSON?, _ other: JSON?) -> Bool {
    guard let one, let other else { return false }
    return words(between: one, and: other, of: ("", "")) == nil
  }

  /// A clause about the first difference between two states of servers with these names; nil if they are equal.
  static func words(
    between one: JSON, and other: JSON, of names: (String, String), at path: String = ""
  ) -> String? {
    guard one.line != other.line else { return nil }
    let place: String = path.isEmpty ? "" : " at \(path.clipped(to: longestQuote))"
    if let own = one.members, let others = other.members {
      let keys: [[String]] = [own, others].map { $0.map { JSON.text($0.key).line } }
      if let words = surplus(keys[0], keys[1], of: names) { return words + place }
      return zip(own.sorted { $0.key < $1.key }, others.sorted { $0.key < $1.key }).lazy.compactMap
      { one, other in
        words(
          between: one.value, and: other.value, of: names,
          at: path.isEmpty ? one.key : "\(path).\(one.key)")
      }.first
    }
    if case .list(let own) = one, case .list(let others) = other {
      let inner: String? = zip(own, others).enumerated().lazy.compactMap { index, pair in
        words(between: pair.0, and: pair.1, of: names, at: "\(path)[\(index)]")
      }.first
      guard own.count != others.count else { return inner }
      return surplus(own.map(\.line), others.map(\.line), of: names).map { $0 + place }
        ?? "the length\(place) is \(own.count) on \(names.0), and \(others.count) on \(names.1)"
    }
    return
      "\(names.0) has \(one.line.clipped(to: longestQuote))\(place), "
      + "and \(names.1) has \(other.line.clipped(to: longestQuote))"
  }

  /// A clause about the items that only one side has; nil if there are none.
  private static func surplus(_ one: [String], _ other: [String], of names: (String, String))
    -> String?
  {
    for (having, lacking, owners) in [(one, other, names), (other, one, (names.1, names.0))] {
      var known: Numbering<String> = Numbering()
      for item in lacking { _ = known.number(of: item) }
      let count: Int = known.elements.count
      let extra: [String] = having.filter { known.number(of: $0) >= count }
      guard let first = extra.first else { continue }
      return "\(owners.1) lacks \(first.clipped(to: longestQuote))"
        + (extra.count > 1 ? " and \(extra.count - 1) more" : "") + " of what \(owners.0) has"
    }
    return nil
  }
}

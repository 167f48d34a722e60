public import Text

extension StrictValue {
  /// The weights of some kinds of operation, in the order of their names; at least one is above zero.
  public func weights(_ names: [String]) throws(ScenarioError) -> [UInt64] {
    let weights = try object { (section) throws(ScenarioError) in
      var weights: [UInt64] = []
      for name in names {
        weights.append(try section.optional(name)?.integer(in: 0...1_000) ?? 0)
      }
      return weights
    }
    guard weights.contains(where: { $0 > 0 }) else {
      throw failure("one of the weights must be above zero")
    }
    return weights
  }
}

extension JSON5Value {
  /// Weights as a scenario writes them, without those that are zero.
  public static func weights(_ weights: [(name: String, weight: UInt64)]) -> JSON5Value {
    .object(of: weights.filter { $0.weight > 0 }.map { ($0.name, .integer($0.weight)) })
  }
}

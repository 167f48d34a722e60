/// Yes-or-no choices with the clauses that were learned from conflicts between them.
///
/// Variable `v` has the literals `2v` and `2v + 1`. The owner applies each literal that `next`
/// returns, and reports those that cannot hold together.
struct Choices {
  private struct Assignment {
    /// The literal that holds, or -1.
    var literal: Int32 = -1
    /// How many decisions it comes after.
    var depth: Int32 = 0
    /// The clause that forced it, or -1 for a decision.
    var clause: Int32 = -1
  }

  /// The literals that hold, in the order of assignment.
  private(set) var trail: [Int32] = []
  /// How many literals of the trail the owner has got.
  private(set) var applied: Int = 0
  /// How many literals of clauses were looked at so far.
  private(set) var cost: Int = 0
  private var assignments: [Assignment] = []
  /// Where each decision is in the trail.
  private var decisions: [Int] = []
  private var clauses: [[Int32]] = []
  /// The clauses that contain each literal.
  private var occurrences: [[Int32]] = []

  mutating func addVariable() -> Int32 {
    assignments.append(Assignment())
    occurrences += [[], []]
    return Int32(assignments.count - 1)
  }

  mutating func decide(_ literal: Int32) {
    decisions.append(trail.count)
    assign(literal, because: -1)
  }

  /// The next literal to apply.
  mutating func next() -> Int32? {
    guard applied < trail.count else { return nil }
    applied += 1
    return trail[applied - 1]
  }

  /// Assigns what the clauses force now that a literal holds; returns literals that conflict.
  mutating func propagate(_ literal: Int32) -> [Int32]? {
    for number in occurrences[Int(literal ^ 1)] {
      let clause = clauses[Int(number)]
      cost += clause.count
      guard !clause.contains(where: holds) else { continue }
      let open = clause.filter { !holds($0 ^ 1) }
      if open.isEmpty { return clause.map { $0 ^ 1 } }
      if open.count == 1 { assign(open[0], because: number) }
    }
    return nil
  }

  /// Learns from literals that cannot all hold, and takes decisions back; false if none is involved.
  ///
  /// The clause is cut at the first unique implication point.
  mutating func learn(from conflict: [Int32]) -> Bool {
    var involved = Set(conflict.filter { depth(of: $0) > 0 })
    guard let deepest = involved.map(depth).max() else { return false }
    var remaining = involved.count { depth(of: $0) == deepest }
    var place = deepest < decisions.count ? decisions[Int(deepest)] : trail.count
    while remaining > 1 {
      place -= 1
      guard let literal = involved.remove(trail[place]) else { continue }
      remaining -= 1
      for other in clauses[Int(assignments[Int(literal >> 1)].clause)]
      where other != literal && depth(of: other) > 0 && involved.insert(other ^ 1).inserted {
        if depth(of: other) == deepest { remaining += 1 }
      }
    }
    let clause = involved.sorted { (depth(of: $0), $0) > (depth(of: $1), $1) }.map { $0 ^ 1 }
    for literal in clause { occurrences[Int(literal)].append(Int32(clauses.count)) }
    clauses.append(clause)
    retreat(to: clause.count > 1 ? Int(depth(of: clause[1])) : 0)
    assign(clause[0], because: Int32(clauses.count - 1))
    return true
  }

  private func holds(_ literal: Int32) -> Bool { assignments[Int(literal >> 1)].literal == literal }

  private func depth(of literal: Int32) -> Int32 { assignments[Int(literal >> 1)].depth }

  private mutating func assign(_ literal: Int32, because clause: Int32) {
    precondition(assignments[Int(literal >> 1)].literal < 0, "a variable is assigned once")
    assignments[Int(literal >> 1)] = Assignment(
      literal: literal, depth: Int32(decisions.count), clause: clause)
    trail.append(literal)
  }

  private mutating func retreat(to depth: Int) {
    while trail.count > decisions[depth] { assignments[Int(trail.removeLast() >> 1)].literal = -1 }
    decisions.removeLast(decisions.count - depth)
    applied = trail.count
  }
}

import Determinism
import Exploration
import ProtocolKit
import Simulation

/// What a search has shown.
extension Search {
  mutating func verdict(of model: ClusterModel, after halt: Halt?) -> ModelVerdict {
    var gaps: [String] = []
    var found: (record: RunRecord, length: Int)?
    switch halt {
    case .inconclusive(let reason): gaps = [reason]
    case .violation, .history:
      found = counterexample(of: model)
      if found == nil, isSymmetric {
        // The visited state that is wrong is a renaming of the one on the path.
        gaps = [Symmetry.doubt(about: "a violation")]
      } else if found == nil {
        gaps = [
          "a violation did not repeat; a closure, a rule or an == depends on more than its arguments"
        ]
      }
    case nil: break
    }
    let results = results(
      isComplete: halt == nil, violated: found?.record.outcome.finding?.property)
    if halt == nil { gaps = self.gaps(in: results) }
    return ModelVerdict(
      model: model, counts: progress, isComplete: halt == nil, statesAtRest: statesAtRest,
      renamings: symmetry?.renamings.count ?? 1, properties: results, gaps: gaps,
      remarks: halt == nil ? remarks : [], counterexample: found?.record,
      counterexampleLength: found?.length)
  }

  private func results(isComplete: Bool, violated: String?) -> [ModelVerdict.Property] {
    let result = { (name: String, kind: Outcome.PropertyResult.Kind, isExercised: Bool) in
      let standing: Standing =
        if name == violated {
          .violated
        } else if table.cluster.caveats.waivers.contains(where: { $0.rule == name }) {
          .notPromised
        } else if isExercised && (isComplete || kind == .sometimes) {
          .held
        } else {
          isComplete ? .notExercised : .unknown
        }
      return ModelVerdict.Property(name: name, kind: kind, standing: standing)
    }
    var results: [ModelVerdict.Property] = zip(table.cluster.rules, table.cluster.isExercised)
      .filter { !table.cluster.caveats.absent.contains($0.0.slug) }.map {
        result($0.slug, .always, $1)
      }
    for (property, isReached) in zip(properties, isReached) where property.kind != .within {
      results.append(
        property.kind == .sometimes
          ? result(property.name, .sometimes, isReached)
          : property.kind == .always
            ? result(property.name, .always, true)
            : result(property.name, .eventually, statesAtRest > 0))
    }
    if let judge = histories?.judge {
      results.append(
        result(
          judge.property, judge.needsWholeRun ? .eventually : .always,
          histories?.isExercised == true))
    }
    // A handler may throw what no rule declares.
    if let violated, !results.contains(where: { $0.name == violated }) {
      results.append(result(violated, .always, true))
    }
    return results
  }

  /// What keeps a complete search from being a pass.
  private func gaps(in results: [ModelVerdict.Property]) -> [String] {
    let gaps: [String] = results.filter { $0.standing == .notExercised }.compactMap { result in
      if result.kind == .sometimes { return "\"\(result.name)\" is true in no state" }
      if result.kind == .eventually, statesAtRest == 0 {
        return "\"\(result.name)\" was never checked, since no state is at rest"
      }
      return result.name == histories?.judge.property
        ? "no operation succeeded, so \"\(result.name)\" had nothing to judge" : nil
    }
    let isJudged: Bool = results.contains { $0.standing == .held }
    return gaps.isEmpty && !isJudged ? ["no property was exercised"] : gaps
  }

  private var remarks: [String] {
    var remarks: [String] = []
    if hasWithheldTimers { remarks.append("the bound on timeouts kept timers from firing") }
    if statesOutside > 0 {
      let names: [String] = properties.filter { $0.kind == .within }.map { "\"\($0.name)\"" }
      remarks.append(
        "\(statesOutside) of the states lie outside \(Sentence.list(names, with: "or")), and were not expanded"
      )
    }
    if !table.cluster.rules.isEmpty, statesAtRest == 0 || bounds.hidesRest {
      remarks.append(
        "the rules' observeEnd saw \(statesAtRest == 0 ? "no state" : "only some states") at rest")
    }
    return remarks + table.cluster.caveats.losses.prefix(1).map { "as the settings allow, \($0)" }
  }

  /// Follows the chain of visited states from the origin to the violation.
  ///
  /// A visited state may be a renaming of the one on the path, so the moves are looked for again.
  private mutating func counterexample(of model: ClusterModel) -> (record: RunRecord, length: Int)?
  {
    let chain = sequence(first: current) { [visited] in $0 == 0 ? nil : visited.number(at: $0) }
    var narrator: Narrator = Narrator(nodeCount: nodeCount, mergesCopies: bounds.duplicates == .max)
    var (state, target): (Words, Words) = (origin, [])
    for offset in chain.reversed().dropFirst() {
      visited.read(at: offset, into: &target)
      guard let way = way(from: state, to: target) else { return nil }
      narrator.tell(way.move, step: way.step, from: state, in: table, isLast: false)
      state = way.next
    }
    guard let way = way(from: state, to: nil), let flaw = way.flaw else { return nil }
    narrator.tell(way.move, step: way.step, from: state, in: table, isLast: true)
    let cluster: ClusterShape = ClusterShape(serverCount: model.servers, clientCount: model.clients)
    let record: RunRecord = narrator.path.record(in: cluster, named: model.name, flaw: flaw)
    return (record, max(0, narrator.path.machines.count - nodeCount))
  }

  /// The first move to a visited state, or without one the first move to a violation.
  private mutating func way(
    from state: Words, to target: Words?
  ) -> (move: Move, step: ID, next: Words, flaw: UntimedPath.Flaw?)? {
    var (moves, next): (ContiguousArray<Move>, Words) = ([], [])
    list(movesOf: state, into: &moves)
    for move in moves {
      for step in (try? steps(of: move, in: state)) ?? 0..<0 {
        do throws(Halt) {
          guard try make(move, step: step, from: state, into: &next) else { continue }
          var canonical: Words = next
          canonicalize(&canonical)
          if canonical == target { return (move, step, next, nil) }
          if target == nil, hasStarted(next) { try check(next) }
        } catch {
          if target == nil, let flaw = flaw(of: error) { return (move, step, next, flaw) }
        }
      }
    }
    return nil
  }

  private func flaw(of halt: Halt) -> UntimedPath.Flaw? {
    switch halt {
    case .violation(let violation, let isAtRest):
      let rationale: String? =
        table.cluster.rules.first { $0.slug == violation.property }?.rationale
        ?? properties.first { $0.name == violation.property }?.rationale
      return .rule(violation, rationale: rationale, isAtEnd: isAtRest)
    case .history: return histories.map { .history($0.judge) }
    case .inconclusive: return nil
    }
  }
}

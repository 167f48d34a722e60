import Histories

/// What can be asked about a history with a specification at hand, whatever its type.
///
/// A history may be valid by one of several specifications, the last of which is complete by itself.
struct Judgement: Sendable {
  /// One specification, with everything that judges by it.
  struct Judge: Sendable {
    let linearizability: @Sendable (SearchLimits) -> LinearizabilityChecker
    let sequential: @Sendable (SearchLimits) -> SequentialConsistencyChecker
    let replay: LinearizationVerifier
    /// Whether the object is a collection in which elements stay until they are removed.
    let isCollection: Bool
    /// Whether an operation that did not fail belongs to the model.
    let understands: @Sendable (Operation) -> Bool
  }

  /// Those for a history, with or without regard to real time.
  private let judges:
    @Sendable (CheckerOptions, History, Bool) throws(SpecificationError) -> [Judge]
  private let judge: @Sendable (CheckerOptions) -> Judge

  init<Specification: SequentialSpecification>(
    specification: @escaping @Sendable (CheckerOptions) -> Specification,
    alternatives: @escaping Model.Alternatives<Specification>,
    monitor: @escaping @Sendable (Specification) -> Monitor<Specification>?
  ) {
    judge = { Judge(specification($0), monitor: monitor) }
    judges = { (options, history, isInRealTime) throws(SpecificationError) in
      try alternatives(specification(options), history, isInRealTime)
        .map { Judge($0, monitor: monitor) }
    }
  }

  func check(
    _ options: CheckerOptions, history: History, within limits: SearchLimits
  ) throws(SpecificationError) -> Verdict {
    var verdict = Verdict.valid(Linearization(partitions: []))
    for judge in try judges(options, history, true) {
      verdict = try judge.linearizability(limits).check(history)
      if case .valid = verdict { break }
    }
    return verdict
  }

  func minimize(
    _ options: CheckerOptions, explanation: Explanation, history: History
  ) throws(SpecificationError) -> Explanation {
    guard let last = try judges(options, history, true).last else { return explanation }
    guard last.isCollection,
      let conflict = PlainContradiction.find(explanation.operation, in: history)
    else { return try last.linearizability(.standard).minimize(explanation, of: history) }
    var explanation = explanation
    explanation.conflict = conflict
    explanation.minimal = conflict.operations
    return explanation
  }

  func checkSequential(
    _ options: CheckerOptions, history: History, within limits: SearchLimits
  ) throws(SpecificationError) -> Assessment {
    var assessment = Assessment(.valid)
    for judge in try judges(options, history, false) {
      assessment = try judge.sequential(limits).decide(history)
      if assessment.outcome == .valid { break }
    }
    return assessment
  }

  /// A part of a history without a sequential order that is as small as it gets.
  func minimizeSequential(
    _ options: CheckerOptions, history: History
  ) throws(SpecificationError) -> Assessment {
    guard let last = try judges(options, history, false).last else { return Assessment(.invalid) }
    return try last.sequential(.standard).explain(history)
  }

  func verify(
    _ options: CheckerOptions, linearization: Linearization, history: History
  ) throws(SpecificationError) -> String? {
    var complaint: String?
    for judge in try judges(options, history, true) {
      complaint = try judge.replay.complaint(about: linearization, of: history)
      if complaint == nil { break }
    }
    return complaint
  }

  /// Whether the model understands all operations of a history.
  func understands(_ options: CheckerOptions, history: History) -> Bool {
    let judge = judge(options)
    return history.operations.allSatisfy { $0.completion == .fail || judge.understands($0) }
  }
}

extension Judgement.Judge {
  fileprivate init<Specification: SequentialSpecification>(
    _ specification: Specification,
    monitor: @escaping @Sendable (Specification) -> Monitor<Specification>?
  ) {
    linearizability = {
      LinearizabilityChecker(specification, limits: $0, monitor: monitor(specification))
    }
    sequential = { SequentialConsistencyChecker(specification, limits: $0) }
    replay = LinearizationVerifier(specification)
    isCollection =
      specification is PoolSpecification || specification is SetSpecification
      || specification is GrowOnlySetSpecification || specification is ListSpecification
    understands = { operation in
      do throws(SpecificationError) {
        _ = try specification.action(for: operation)
        return true
      } catch {
        return false
      }
    }
  }
}

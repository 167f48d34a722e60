import Checking
import Determinism
import Histories

extension HistoryJudge {
  /// The same judge for a history that several systems share: it sees only operations with these functions.
  ///
  /// Its evidence names operations of the whole history.
  public func selecting(functions: [String]) -> HistoryJudge {
    var judge = self
    judge.writes = writes ?? functions
    judge.examine = { [examine] (history) throws(SpecificationError) in
      let origins = history.operations.indices
        .filter { functions.contains(history.operations[$0].invocation.function) }
        .map { OperationID($0) }
      let own = history.selecting(origins)
      var assessment = try examine(own)
      // Operations of the other systems must not make this verdict look tested.
      let hasSuccess = own.operations.contains {
        if case .ok = $0.completion { true } else { false }
      }
      if assessment.outcome == .valid, !hasSuccess {
        return Assessment(.unknown(advice: "no operation completed, so there is nothing to judge"))
      }
      assessment.renumber(to: origins, of: history)
      return assessment
    }
    return judge
  }
}

extension Assessment {
  /// Names operations as the history does that `origins` were selected from.
  fileprivate mutating func renumber(to origins: [OperationID], of history: History) {
    let original = { (operation: OperationID) in origins[operation.position] }
    for index in anomalies.indices {
      anomalies[index].operations = anomalies[index].operations.map(original)
    }
    // A certificate is valid only for the history that it orders.
    linearization = nil
    guard var proof = explanation else { return }
    proof.operation = original(proof.operation)
    proof.event = history.operations[proof.operation.position].completedAt ?? proof.event
    proof.linearization = proof.linearization.map(original)
    proof.minimal = proof.minimal?.map(original)
    if let conflict = proof.conflict {
      proof.conflict?.operations = conflict.operations.map(original)
    }
    explanation = proof
  }
}

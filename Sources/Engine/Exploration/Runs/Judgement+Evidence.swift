import Checking
import Determinism
import Histories
import ProtocolKit
import Simulation

/// What the violation of a property about the history rests on.
extension Judgement {
  func evidence(of explanation: Explanation, judge: HistoryJudge) -> Evidence {
    let culprit = world.history.operations[explanation.operation.position]
    let isWanted = (finding == nil || explainsAll) && world.recorder.level == .events
    return Evidence(
      detail: Sentence(describe(culprit, explanation: explanation)),
      instant: culprit.completionTime,
      explanation: explanation,
      essential: isWanted
        ? EssentialOperations(of: world.history, explanation: explanation) {
          (history) throws(SpecificationError) in try judge.examine(history).explanation
        } : nil)
  }

  func evidence(of anomaly: Anomaly?, judge: HistoryJudge) -> Evidence {
    let operations = (anomaly?.operations ?? []).map { world.history.operations[$0.position] }
    // What never ended, and what only the whole run can show, has no instant of its own.
    let isLasting = judge.needsWholeRun || operations.contains { $0.completedAt == nil }
    return Evidence(
      detail: Sentence(anomaly?.text ?? "", about: anomaly?.subjects ?? []),
      instant: isLasting ? nil : operations.compactMap(\.completionTime).max(),
      essential: anomaly.map {
        EssentialOperations(operations: $0.operations.sorted(), forgotten: 0, isSufficient: false)
      }, cycle: anomaly?.cycle ?? [], anomaly: anomaly)
  }

  /// The facts about an operation that no order of the history allows.
  func subject(of explanation: Explanation) -> FindingSubject {
    let culprit: Operation = world.history.operations[explanation.operation.position]
    var subject: FindingSubject = FindingSubject(
      node: world.askers[explanation.operation.position].node,
      clauses: [describe(culprit, explanation: explanation)])
    subject.operation = culprit.invocation.function
    return subject
  }

  /// The facts about an anomaly of the run's history.
  func subject(of anomaly: Anomaly?, violating property: String) -> FindingSubject {
    var subject: FindingSubject = FindingSubject(
      anomaly, violating: property, statement: anomaly?.text ?? "")
    locate(&subject, at: anomaly?.operations ?? [])
    return subject
  }

  /// Adds what the operations of an anomaly tell: the client that asked last, and the job if they submit one.
  func locate(_ subject: inout FindingSubject, at operations: [OperationID]) {
    subject.node = operations.max().map { world.askers[$0.position].node }
    let submission: Operation? = operations.map { world.history.operations[$0.position] }
      .first { $0.invocation.function == "submit" }
    subject.datum = subject.datum ?? submission.map { "\($0.invocation.key)" }
  }

  /// The name of a node's role; nil if the cluster has no such node.
  func role(of node: NodeID) -> String? {
    world.configuration.cluster.roles.first { $0.nodes.contains(node) }?.name
  }

  func describe(_ culprit: Operation, explanation: Explanation) -> String {
    var result = ""
    if case .ok(let value) = culprit.completion, value != .none { result = " -> \(value)" }
    if culprit.invocation.function == "read", case .ok(.none) = culprit.completion {
      result = " -> nil"
    }
    let states = explanation.possibleStates.prefix(4).joined(separator: " or ")
    let choice = states.isEmpty ? "" : "; the value could only be \(states)"
    let time = culprit.completionTime.map { ", answered at \($0)" } ?? ""
    let key = explanation.key.map { $0 == .none ? "" : " of key \($0)" } ?? ""
    let input = culprit.invocation.input == .none ? "" : " \(culprit.invocation.input)"
    let asker = world.askers[explanation.operation.position].node
    return "\(asker): \(culprit.invocation.function)"
      + "\(input)\(key)\(result) is impossible\(time)\(choice)"
  }
}

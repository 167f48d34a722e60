import Checking
import Determinism
import Histories
import ProtocolKit
import Simulation

extension UntimedPath {
  /// The first fields that each event changed, unless its machine tells what it does.
  fileprivate var fieldChanges: [FieldChange] {
    var known: SortedMap<NodeID, [StateTree.Leaf]> = SortedMap()
    return zip(recorder.events, machines).flatMap { event, machine -> [FieldChange] in
      guard let machine else { return [] }
      let (old, new) = (known[event.node], StateTree.leaves(of: machine))
      known[event.node] = new
      let isTold: Bool = event.details.contains { if case .told = $0 { true } else { false } }
      guard let old, !isTold else { return [] }
      let text = { (leaves: [StateTree.Leaf], path: [String]) in
        leaves.first { $0.path == path }?.text
      }
      let changed: [StateTree.Leaf] = new.filter { text(old, $0.path) != $0.text }
      return changed.prefix(3).map { leaf in
        let field: String = leaf.path.joined(separator: ".").replacing(".[", with: "[")
        return FieldChange(
          event: event.id.number, node: "\(event.node)", field: field, old: text(old, leaf.path),
          new: leaf.text)
      }
    }
  }
}

extension RunRecord {
  init(
    of path: UntimedPath, in cluster: ClusterShape, named name: String, flaw: UntimedPath.Flaw
  ) {
    let end: Instant = path.recorder.events.last?.instant ?? .start
    let (property, kind, evidence) = Self.evidence(of: flaw, in: path.history, at: end)
    let finding: Finding = Finding(
      scenario: name, property: property, kind: kind, detail: evidence.detail.text, seed: 0)
    let result: Outcome.PropertyResult = Outcome.PropertyResult(
      kind: evidence.isAtEnd ? .eventually : .always, name: property, status: .violated,
      detail: finding.detail)
    let outcome: Outcome = Outcome(
      scenario: name, seed: 0, digest: Digest(), verdict: .invalid, properties: [result],
      operations: Outcome.OperationCounts(), faults: [], marks: [],
      events: UInt64(path.recorder.events.count), virtualTime: end - .start, stoppedEarlyOf: nil,
      finding: finding)
    let world: WorldConfiguration = WorldConfiguration(
      cluster: cluster, links: LinkConditions(delay: .constant(.zero)),
      journalSync: .constant(.zero), chaos: end - .start, quiet: .milliseconds(1))
    self.init(
      outcome: outcome, evidence: evidence, world: world, plan: FaultPlan(), history: path.history,
      recorder: path.recorder)
    pathMachines = path.machines
    if case .rule = flaw { fieldChanges = path.fieldChanges }
  }

  private static func evidence(
    of flaw: UntimedPath.Flaw, in history: History, at end: Instant
  ) -> (property: String, kind: String, evidence: Evidence) {
    switch flaw {
    case .rule(let violation, let rationale, let isAtEnd):
      let evidence: Evidence = Evidence(
        detail: violation.detail, instant: end, rationale: rationale, isAtEnd: isAtEnd)
      return (violation.property, violation.kind, evidence)
    case .history(let judge):
      let assessment: Assessment? = try? judge.examine(history)
      guard let explanation = assessment?.explanation else {
        let anomaly: Anomaly? = assessment?.anomalies.first
        let kind: String = anomaly?.name ?? "the history is invalid"
        let essential: EssentialOperations? = anomaly.map {
          EssentialOperations(operations: $0.operations.sorted(), forgotten: 0, isSufficient: false)
        }
        let detail: Sentence = Sentence(anomaly?.text ?? kind)
        let evidence: Evidence = Evidence(
          detail: detail, instant: end, essential: essential, cycle: anomaly?.cycle ?? [],
          anomaly: anomaly)
        return (judge.property, kind, evidence)
      }
      let culprit: Operation = history.operations[explanation.operation.position]
      let answer: String = culprit.completion.words(to: culprit.invocation)
      let evidence: Evidence = Evidence(
        detail: Sentence("\(culprit.invocation.words()) -> \(answer) is impossible" as String),
        instant: end, explanation: explanation,
        essential: EssentialOperations(of: history, explanation: explanation) {
          (history) throws(SpecificationError) in try judge.examine(history).explanation
        })
      return (judge.property, "no order allows a \(culprit.invocation.function)", evidence)
    }
  }
}

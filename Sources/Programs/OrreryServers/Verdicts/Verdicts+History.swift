import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Supervisor

extension Verdicts {
  /// Lets `clients.checker` judge a history that test programs have written or recorded.
  func judge(
    history bytes: [UInt8], named name: String, writtenBy node: NodeID? = nil,
    under options: ServerOptions
  ) {
    guard let checker = options.checker else { return }
    let assessment: Assessment
    do {
      assessment = try checker.check(HistoryReader.read(bytes))
    } catch {
      return leaveUndecided(
        .history, because: "\(name) cannot be judged: \(options.plan.secrets.masking("\(error)"))")
    }
    count(.history)
    if case .unknown(let advice) = assessment.outcome { leaveUndecided(.history, because: advice) }
    guard assessment.outcome == .invalid else { return }
    log.recording?.details?.anomalies += Self.anomalies(of: assessment, in: bytes, writtenBy: node)
    let anomaly: Anomaly? = assessment.harmfulAnomalies.first
    let text: String =
      anomaly.map { options.plan.secrets.masking($0.text) } ?? "no order of its operations is valid"
    record(anomaly, statement: "in \(name), \(text)", writtenBy: node)
    var known: [String?] = [anomaly?.name]
    for other in assessment.harmfulAnomalies where !known.contains(other.name) {
      known.append(other.name)
      let detail: String = options.plan.secrets.masking(other.text)
      record(other, statement: "in \(name), \(detail)", writtenBy: node)
    }
  }

  /// What a story needs of an invalid history.
  ///
  /// If no order is valid, the operations are the one that fits into none, and the last before it that does.
  private static func anomalies(
    of assessment: Assessment, in history: [UInt8], writtenBy node: NodeID?
  ) -> [CapturedAnomaly] {
    let unordered: [OperationID] =
      assessment.explanation.map { $0.linearization.suffix(1) + [$0.operation] } ?? []
    let named: [(name: String?, operations: [OperationID])] = assessment.harmfulAnomalies.map {
      ($0.name, $0.operations)
    }
    return (named + [(nil, unordered)]).map {
      CapturedAnomaly(
        $0.name, in: history, of: node?.denseIndex, shownBy: $0.operations.map(\.position))
    }
  }

  /// Records an invalid history; `anomaly` is nil if the checker has only found that no order is valid.
  private func record(_ anomaly: Anomaly?, statement: String, writtenBy node: NodeID?) {
    let rule: Rule = ServerRule.history.rule
    var subject: FindingSubject = FindingSubject(
      anomaly, violating: rule.slug, statement: statement)
    subject.datum = subject.datum.map { secrets.masking($0) }
    var violation: InvariantViolation = rule.broken(
      anomaly?.name ?? "the history is invalid", detail: Sentence(statement))
    subject.node = node
    violation.subject = subject
    record(violation)
  }
}

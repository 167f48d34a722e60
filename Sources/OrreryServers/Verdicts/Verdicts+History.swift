import Checking
import Determinism
import Histories
import OrreryCapture
import ProtocolKit
import Supervisor

extension Verdicts {
  /// Some checkers list these even where their options allow them, so they are no further findings.
  private static let tolerableAnomalies: [String] = [
    "stale", "duplicated", "repeated", "missing", "poll-skip", "nonmonotonic-poll", "int-send-skip",
    "G0", "G1c",
  ]

  /// Lets `clients.checker` judge a history that test programs have written or recorded.
  func judge(history bytes: [UInt8], named name: String, under options: ServerOptions) {
    guard let checker = options.checker else { return }
    let assessment: Assessment
    do {
      assessment = try checker(HistoryReader.read(bytes))
    } catch {
      return leaveUndecided(
        .history, because: "\(name) cannot be judged: \(options.plan.secrets.masking("\(error)"))")
    }
    count(.history)
    if case .unknown(let advice) = assessment.outcome { leaveUndecided(.history, because: advice) }
    guard assessment.outcome == .invalid else { return }
    let anomaly: Anomaly? = assessment.anomalies.first
    let text: String =
      anomaly.map { options.plan.secrets.masking($0.text) } ?? "no order of its operations is valid"
    record(
      ServerRule.history.broken(
        anomaly?.name ?? "the history is invalid", detail: "in \(name), \(text)"))
    var known: [String?] = [anomaly?.name]
    for other in assessment.anomalies where !known.contains(other.name) {
      known.append(other.name)
      if Self.tolerableAnomalies.contains(where: other.name.hasPrefix) { continue }
      let detail: String = options.plan.secrets.masking(other.text)
      record(ServerRule.history.broken(other.name, detail: "in \(name), \(detail)"))
    }
  }
}

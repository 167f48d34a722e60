import Checking
import Determinism
import Histories
import OrreryDrivers

extension Directory {
  /// Names the node that has lost an element; leaves the verdict open if a node was never read at the end.
  @Sendable func judgeFinalReads(in assessment: inout Assessment, of history: History) {
    let node = { (operation: Operation) in self.node(of: Int(operation.invocation.process.number)) }
    if let anomaly = assessment.anomalies.first, anomaly.name == "lost",
      let known = anomaly.operations.first, let miss = anomaly.operations.last
    {
      let name = node(history.operations[miss.position])
      assessment.anomalies[0].operations = [known, miss]
      assessment.anomalies[0].text = anomaly.structuredText.text {
        $0 == .finalRead ? "the final read of \(name)" : nil
      }
    }
    let reads = history.operations.filter {
      $0.invocationTime == history.operations.last?.invocationTime
    }
    let answered = reads.filter(\.hasSucceeded).map(node)
    let silent = nodes.filter { reads.map(node).contains($0) && !answered.contains($0) }
    guard assessment.outcome == .valid, !silent.isEmpty else { return }
    assessment.outcome = .unknown(advice: "\(Sentence.list(silent)) did not answer the final read")
  }
}

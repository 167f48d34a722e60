import Checking
import Determinism
import Histories

extension CausalOrder {
  /// Returns the anomaly that shows that the reads' ordering constraints contradict causality, or else nil.
  func contradiction(_ demands: [CausalConstraints.Demand]) -> Anomaly? {
    if let missed = demands.first(where: { $0.seen == nil }) { return describe(missed) }
    var graph = graph
    for demand in demands {
      guard let seen = demand.seen else { continue }
      graph.addEdge(demand.write, target: seen, reason: .hidden(demand.read))
    }
    guard let cycle = graph.shortCycle() else { return nil }
    var (operations, sentences) = describe(cycle)
    var headline: StructuredText = "reads contradict causality"
    for edge in cycle {
      guard case .hidden(let read) = edge.reason else { continue }
      let (path, causes) = history(from: Int(edge.source), to: read)
      // Of the reads in the cycle, name one that returned an earlier write than it had to see.
      if edge.source > edge.target {
        headline = """
          \(registers.sentence(read)) missed \(registers.sentence(Int(edge.source))), which \
          causally precedes it
          """
      }
      operations += path
      sentences += causes
    }
    let steps: StructuredText = StructuredText(joining: sentences, separator: "; ")
    return Anomaly(
      "causal-cycle", operations: Set(operations).sorted().map { OperationID($0) },
      describedBy: "\(headline). The cycle: \(steps)")
  }

  /// Describes a read that returned the initial value although a write causally precedes it.
  private func describe(_ missed: CausalConstraints.Demand) -> Anomaly {
    let (operations, causes) = history(from: missed.write, to: missed.read)
    let call = registers.operations[missed.read].invocation
    let chain: StructuredText = StructuredText(joining: causes, separator: "; ")
    return Anomaly(
      "missed-write", key: call.key, operations: operations.map { OperationID($0) },
      describedBy: """
        \(registers.sentence(missed.read)) missed \(registers.sentence(missed.write)), which \
        causally precedes it. The chain: \(chain)
        """)
  }

  /// Returns the operations and sentences of a short causal chain from a write to a read.
  private func history(from write: Int, to read: Int) -> (
    operations: [Int], sentences: [StructuredText]
  ) {
    describe(graph.shortPath(from: write, to: read) ?? [])
  }
}

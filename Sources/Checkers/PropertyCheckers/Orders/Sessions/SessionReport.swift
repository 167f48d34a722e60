import Checking
import Determinism
import Histories

/// The check of a history against session guarantees, which describes each violation as an anomaly.
struct SessionReport {
  private typealias Reason = SessionConstraints.Reason

  private let history: SessionHistory

  init(_ history: SessionHistory) {
    self.history = history
  }

  /// Returns one anomaly for each minimal subset of the guarantees that the history violates.
  func anomalies(_ guarantees: SessionGuarantees) -> [Anomaly] {
    guard contradiction(guarantees) != nil else { return [] }
    var failing: [SessionGuarantees] = []
    var anomalies: [Anomaly] = []
    for choice in guarantees.subsets where !failing.contains(where: choice.isSuperset) {
      guard var anomaly = contradiction(choice) else { continue }
      failing.append(choice)
      anomaly.name = choice.names.joined(separator: "+")
      anomalies.append(anomaly)
    }
    return anomalies
  }

  /// Returns an unnamed anomaly if the history violates these guarantees together, or else nil.
  private func contradiction(_ guarantees: SessionGuarantees) -> Anomaly? {
    let constraints = SessionConstraints(history, guarantees: guarantees)
    if let (read, write, reason) = constraints.missed {
      let key = history.registers.operations[read].invocation.key
      let cause = because(write, target: nil, rule: reason.rule, reads: reason.reads)
      return Anomaly(
        "", key: key, operations: [OperationID(write)] + reason.reads.map { OperationID($0) },
        describedBy: """
          \(headline(reason.rule, source: write, read: read, target: nil)). It had to be seen \
          because \(cause)
          """)
    }
    return constraints.graph.shortCycle().map(describe)
  }

  /// Describes a cycle of ordering constraints as an unnamed anomaly.
  ///
  /// The graph has auxiliary vertices that are no operations; an edge to one is merged with the edge after it.
  private func describe(_ cycle: [ReasonGraph<Reason>.Edge]) -> Anomaly {
    var operations: [OperationID] = []
    var sentences: [StructuredText] = []
    var source = 0
    var reads: [Int] = []
    var latest: (operation: Int, headline: StructuredText)?
    for edge in cycle {
      if edge.source < history.registers.operations.count { source = Int(edge.source) }
      reads += edge.reason.reads
      guard edge.target < history.registers.operations.count else { continue }
      let target = Int(edge.target)
      operations += ([source] + reads).map { OperationID($0) }
      // The demand that arose last closed the cycle.
      let last = max(reads.last ?? target, target)
      if last > latest?.operation ?? -1 {
        latest = (
          last, headline(edge.reason.rule, source: source, read: reads.last, target: target)
        )
      }
      let cause: StructuredText = because(
        source, target: target, rule: edge.reason.rule, reads: reads)
      sentences.append("\(words(source)) must be ordered before \(words(target)) because \(cause)")
      reads = []
    }
    let opening: StructuredText = latest?.headline ?? ""
    let proof: StructuredText = StructuredText(joining: sentences, separator: "; ")
    let keys = operations.map { history.registers.operations[$0.position].invocation.key }
    return Anomaly(
      "", key: keys.allSatisfy { $0 == keys[0] } ? keys[0] : nil,
      operations: operations.sorted().reduce(into: []) { if $0.last != $1 { $0.append($1) } },
      describedBy: "\(opening). No order of the writes fits: \(proof)")
  }

  /// Describes which guarantee a constraint comes from, and which operation violated that guarantee.
  private func headline(_ rule: Reason.Rule, source: Int, read: Int?, target: Int?)
    -> StructuredText
  {
    let process = history.process(of: read ?? source)
    let earlier = history.registers.sentence(source)
    let seen = history.registers.sentence(read ?? source)
    let later = history.registers.sentence(target ?? source)
    return switch rule {
    case .readYourWrites:
      "\(process: process) did not read its own write: \(seen) came after its \(earlier)"
    case .monotonicReads:
      """
      the reads of \(process: process) went back in time: \(seen) came after it had seen \
      \(earlier)
      """
    case .monotonicWrites:
      """
      the writes of \(process: process) were reordered: \(later) took effect before its \
      earlier \(earlier)
      """
    case .writesFollowReads:
      """
      \(later) by \(process: process) took effect before \(earlier), which that process had \
      already read
      """
    case .helper: preconditionFailure("an edge to an auxiliary vertex is merged with the next edge")
    }
  }

  /// Explains why a guarantee orders the write `source` before `target`, which is nil for the initial value.
  private func because(
    _ source: Int, target: Int?, rule: Reason.Rule, reads: [Int]
  ) -> StructuredText {
    let process = history.process(of: reads.last ?? source)
    let value = target.map { "\(history.registers.operations[$0].invocation.input)" }
    let result = value ?? "the initial value"
    return switch rule {
    case .readYourWrites: "\(process: process) had made it when it read \(result)"
    case .monotonicReads: "\(process: process) had seen it when it read \(result)"
    case .monotonicWrites: "\(process: process) made them in this order"
    case .writesFollowReads: "\(process: process) had seen it when it wrote \(result)"
    case .helper: preconditionFailure("an edge to an auxiliary vertex is merged with the next edge")
    }
  }

  private func words(_ operation: Int) -> String { history.registers.words(operation) }
}

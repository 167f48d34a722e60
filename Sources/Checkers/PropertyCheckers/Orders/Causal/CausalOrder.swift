import Checking
import Determinism
import Histories

/// What happened before what: the order of sessions, and each write before the reads that saw it.
struct CausalOrder {
  /// Why one operation comes before another.
  enum Reason {
    /// It was made before in the same session.
    case session
    /// It is the write that a read saw.
    case seen
    /// Both are writes of a key, the first happened before this read, and that saw the second.
    case hidden(Int)
  }

  typealias Edge = ReasonGraph<Reason>.Edge

  private(set) var graph: ReasonGraph<Reason>
  let registers: RegisterHistory

  init(_ history: SessionHistory) {
    registers = history.registers
    graph = ReasonGraph(operationCount: registers.operations.count)
    var last = [Int?](repeating: nil, count: history.sessionCount)
    for step in history.steps {
      let operation = step.access.operation
      if let last = last[step.session] { graph.addEdge(last, target: operation, reason: .session) }
      last[step.session] = operation
      if case .read(from: let write?) = step.access.kind {
        graph.addEdge(write, target: operation, reason: .seen)
      }
    }
  }

  /// The anomaly of a read that causally precedes the write whose value it returned; nil if there is none.
  var futureRead: Anomaly? {
    graph.shortCycle().map { cycle in
      let (operations, sentences) = describe(cycle)
      let steps: StructuredText = StructuredText(joining: sentences, separator: "; ")
      return Anomaly(
        "future-read", operations: operations.map { OperationID($0) },
        describedBy: "a value was read before it was written. The cycle: \(steps)")
    }
  }

  /// Returns the operations at which a path or cycle changes sessions, and a sentence for each step between them.
  func describe(_ path: [Edge]) -> (operations: [Int], sentences: [StructuredText]) {
    var path = path
    // A cycle may begin anywhere; here not within a session.
    if path.first?.source == path.last?.target,
      let start = path.firstIndex(where: { if case .session = $0.reason { false } else { true } })
    {
      path = Array(path[start...] + path[..<start])
    }
    var operations: [Int] = []
    var sentences: [StructuredText] = []
    var sessionStart: Int?
    for (index, edge) in path.enumerated() {
      let (source, target) = (sessionStart ?? Int(edge.source), Int(edge.target))
      var sentence: StructuredText =
        "\(registers.words(source)) was seen by \(registers.words(target))"
      switch edge.reason {
      case .seen: break
      case .session:
        if index + 1 < path.count, case .session = path[index + 1].reason {
          sessionStart = source
          continue
        }
        let process = registers.operations[source].invocation.process
        sentence =
          "\(process: process) made \(registers.words(source)) before \(registers.words(target))"
      case .hidden(let read):
        sentence = """
          \(registers.words(source)) happened before \(registers.words(read)), which \
          saw \(registers.words(target)) instead
          """
      }
      sessionStart = nil
      operations += [source, target]
      sentences.append(sentence)
    }
    return (Set(operations).sorted(), sentences)
  }
}

import Checking
import Determinism
import Histories

/// Judges the late reads of one object.
struct ConvergenceJudge {
  private let object: ConvergenceHistory.Object
  /// What registers hold at first.
  private let initial: Value
  /// The reads that have to agree.
  let finalReads: [ConvergenceHistory.Read]

  /// Whether final reads may differ, as long as each holds what the writes can leave behind.
  private let mayDiffer: Bool
  /// What the object may hold, if it is a counter.
  private let sums: PossibleSums?

  init(_ object: ConvergenceHistory.Object, initial: Value, isLastOnly: Bool, mayDiffer: Bool) {
    self.object = object
    self.initial = initial
    self.mayDiffer = mayDiffer
    sums =
      object.kind == .counter
      ? PossibleSums(initial: initial.integer ?? 0, additions: object.writes) : nil
    var last: [ProcessID: Int] = [:]
    for (place, read) in object.reads.enumerated() { last[read.process] = place }
    finalReads = object.reads.indices.filter { place in
      !isLastOnly || last[object.reads[place].process] == place
    }.map { object.reads[$0] }
  }

  /// How many processes take part in the agreement.
  var readers: Int { Set(finalReads.map(\.process)).count }

  /// Whether reads without anomalies are known to be right.
  var isConclusive: Bool { sums?.isExact ?? true }

  /// What is wrong with the reads.
  var anomalies: [Anomaly] {
    guard !mayDiffer else {
      var seen: Set<Value> = []
      return finalReads.filter { seen.insert($0.result).inserted }.flatMap(wrongContent)
    }
    guard let first = finalReads.first else { return [] }
    let agreed = content(first)
    // Most reads list the same elements in the same order, which shows without hashing them.
    let agrees = { (read: ConvergenceHistory.Read) in
      read.result == first.result || content(read) == agreed
    }
    if let other = finalReads.first(where: { !agrees($0) }) {
      return [
        anomaly(
          "divergence", operations: [first.operation, other.operation],
          text: divergence(first, from: other))
      ]
    }
    return wrongContent(first) + reverted(from: agrees)
  }

  /// What a read found, in a form in which equal contents are equal.
  private func content(_ read: ConvergenceHistory.Read) -> Set<Value> {
    switch (object.kind, read.result) {
    case (.set, .list(let elements)): Set(elements)
    case (.set, .none): []
    case (.list, .none): [.list([])]
    case (.counter, .none): [.integer(initial.integer ?? 0)]
    default: [read.result]
    }
  }

  /// Returns the anomalies of a final read that lacks an acknowledged write, or has a value that nobody wrote.
  private func wrongContent(_ read: ConvergenceHistory.Read) -> [Anomaly] {
    if let sums {
      let held = read.result == .none ? initial.integer ?? 0 : read.result.integer
      guard held.map(sums.contains) != true else { return [] }
      return [
        anomaly(
          "wrong-sum", operations: [read.operation],
          text:
            """
            the final read\(ofKey: object.key) by \(process: read.process) returned \
            \(read.result), but the adds sum to \(sums.words)
            """
        )
      ]
    }
    let known = Set(object.writes.map(\.value))
    let acknowledged = object.writes.filter(\.isAcknowledged)
    var elements: [Value] = []
    switch (object.kind, read.result) {
    case (.register, _) where known.contains(read.result): return []
    case (.register, initial): return acknowledged.first.map { [lost($0, read: read)] } ?? []
    case (.register, _): return [thinAir(read, value: read.result)]
    case (.set, .list(let values)), (.list, .list(let values)), (nil, .list(let values)):
      elements = values
    case (_, .none), (nil, initial): break
    default: elements = [read.result]
    }
    let found = Set(elements)
    let strange = elements.first { !known.contains($0) }
    let missing = acknowledged.first { !found.contains($0.value) }
    return [strange.map { thinAir(read, value: $0) }, missing.map { lost($0, read: read) }]
      .compactMap { $0 }
  }

  /// Returns an anomaly for each read of another value by a process that had already read the final value.
  private func reverted(from agrees: (ConvergenceHistory.Read) -> Bool) -> [Anomaly] {
    var arrival: [ProcessID: ConvergenceHistory.Read] = [:]
    var anomalies: [Anomaly] = []
    for read in object.reads {
      if agrees(read) {
        if arrival[read.process] == nil { arrival[read.process] = read }
      } else if let before = arrival[read.process] {
        anomalies.append(
          anomaly(
            "reverted-read", operations: [before.operation, read.operation],
            text:
              """
              the value\(ofKey: object.key) reverted: \(process: read.process) had read the \
              final \(before.result.excerpt) and then read \(read.result.excerpt)
              """))
      }
    }
    return anomalies
  }

  private func thinAir(_ read: ConvergenceHistory.Read, value: Value) -> Anomaly {
    anomaly(
      "thin-air-read", operations: [read.operation],
      text: "the final read\(ofKey: object.key) returned \(value: value), which no client wrote")
  }

  private func lost(_ write: ConvergenceHistory.Write, read: ConvergenceHistory.Read) -> Anomaly {
    anomaly(
      "lost-write", operations: [write.operation, read.operation],
      text: """
        the acknowledged write of \(value: write.value) was lost: the final \
        read\(ofKey: object.key) returned \(read.result.excerpt)
        """)
  }

  /// Describes how two final reads differ; for collections, it names an element that only one of them has.
  private func divergence(_ one: ConvergenceHistory.Read, from other: ConvergenceHistory.Read)
    -> StructuredText
  {
    let start: StructuredText = "the replicas\(ofKey: object.key) never converged"
    for (has, lacks) in [(one, other), (other, one)] {
      guard case .list(let elements) = has.result, let others = lacks.result.elements else {
        continue
      }
      let known = Set(others)
      guard let element = elements.first(where: { !known.contains($0) }) else { continue }
      return """
        \(start): the final read by \(process: has.process) has \(value: element), and \
        the one by \(process: lacks.process) does not
        """
    }
    let results = [one.result, other.result].map { Subject("value", name: $0.excerpt) }
    return """
      \(start): the final read by \(process: one.process) returned \(results[0]), and \
      the one by \(process: other.process) returned \(results[1])
      """
  }

  private func anomaly(_ name: String, operations: [Int], text: StructuredText) -> Anomaly {
    Anomaly(
      name, key: object.key, operations: operations.map { OperationID($0) }, describedBy: text)
  }
}

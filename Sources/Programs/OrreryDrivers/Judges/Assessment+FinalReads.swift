import Checking
import Determinism
import Histories

extension Assessment {
  /// Calls an element of a set lost if any final read misses it; `set-full` asks only the last.
  mutating func demandWholeFinalReads(in history: History) {
    let all: ChunkedLog<Operation> = history.operations
    let finals: [Int] = all.indices.filter {
      all[$0].invocation.input == Request.finalMark && all[$0].hasSucceeded
    }
    anomalies.removeAll {
      $0.name == "stale" && finals.contains($0.operations.last?.position ?? -1)
    }
    guard !anomalies.contains(where: { $0.name == "lost" }) else { return }
    let proofs: [(place: Int, end: Int)?] = history.firstProofs
    for read in finals {
      var missing: [(place: Int, end: Int)?] = proofs
      for element in all[read].provenElements(below: proofs.count) { missing[element] = nil }
      guard let element = missing.firstIndex(where: { ($0?.end ?? .max) < all[read].invokedAt }),
        let proof = missing[element]
      else { continue }
      let how: String = all[proof.place].invocation.function == "add" ? "acknowledged" : "read"
      let words: Sentence = """
        element \(Subject("value", name: element)) was \(how) and then lost: one final read \
        does not return it, although another does
        """
      let loss: Anomaly = Anomaly(
        "lost", operations: [OperationID(proof.place), OperationID(read)], text: words.text,
        about: words.subjects)
      outcome = .invalid
      return anomalies.insert(loss, at: 0)
    }
  }
}

extension History {
  /// For each element that a client tried to add, the operation that first showed it to be in the set.
  fileprivate var firstProofs: [(place: Int, end: Int)?] {
    let count: Int = operations.count { $0.invocation.function == "add" }
    var proofs: [(place: Int, end: Int)?] = Array(repeating: nil, count: count)
    for (place, operation) in operations.enumerated() {
      guard let end = operation.completedAt else { continue }
      for element in operation.provenElements(below: count)
      where end < (proofs[element]?.end ?? .max) {
        proofs[element] = (place, end)
      }
    }
    return proofs
  }
}

extension Operation {
  /// What a successful add has added, or a read has returned; clients number the elements from zero.
  fileprivate func provenElements(below count: Int) -> [Int] {
    guard case .ok(let output) = completion else { return [] }
    let values: [Value] = if case .list(let all) = output { all } else { [invocation.input] }
    return values.compactMap { value -> Int? in
      guard case .integer(let number) = value, (0..<Int64(count)).contains(number) else {
        return nil
      }
      return Int(number)
    }
  }
}

import Determinism
public import Histories

extension Assessment {
  /// Returns this assessment, with a `valid` outcome turned into `unknown` if no read succeeded.
  ///
  /// A property about the results of reads holds vacuously for a history without reads.
  public func supported(byReadsOf history: History) -> Assessment {
    guard case .valid = outcome else { return self }
    let writes = ["write", "put", "append", "enqueue"]
    let isUnread =
      facts.contains {
        ["read-count", "observation-count"].contains($0.name) && $0.value == .integer(0)
      }
      || history.operations.allSatisfy {
        $0.output == nil || writes.contains($0.invocation.function)
      }
    guard isUnread else { return self }
    var answer: Assessment = Assessment(
      .unknown(advice: "no read succeeded, so that nothing was shown"), anomalies: anomalies,
      facts: facts)
    answer.lacksEvidence = true
    return answer
  }

  /// Returns this assessment, with a `valid` outcome turned into `unknown` if no operation succeeded.
  ///
  /// Otherwise a system that never served a client would pass every check.
  func supported(by history: History) -> Assessment {
    guard case .valid = outcome else { return self }
    var failures = 0
    for operation in history.operations {
      switch operation.completion {
      case .ok: return self
      case .fail: failures += 1
      case .info: break
      }
    }
    let total = history.operations.count
    var answer = self
    answer.linearization = nil
    answer.outcome = .unknown(
      advice: total == 0
        ? "the history holds no operations"
        : "no operation succeeded (\(failures) failed, \(total - failures) may have), so that nothing "
          + "was shown")
    answer.lacksEvidence = true
    return answer
  }
}

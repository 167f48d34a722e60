import Determinism
public import Histories

extension Assessment {
  /// The same answer, unless it is `valid` and nothing was read.
  ///
  /// The definitions of checkers that judge what was read hold for every history without a read.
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
    return Assessment(
      .unknown(advice: "no read succeeded, so that nothing was shown"), anomalies: anomalies,
      facts: facts)
  }

  /// The same answer, unless it is `valid` and nothing in the history succeeded.
  ///
  /// What holds for nothing at all is no evidence: a client that never got through would else pass.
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
    return answer
  }
}

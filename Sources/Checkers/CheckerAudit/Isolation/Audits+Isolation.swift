import Checking
import Determinism
import Histories
import PropertyCheckers

extension Audits {
  /// Each isolation level that has a decision procedure, the survey of all levels, and the search.
  static var isolation: [Audit] {
    let levels: [Audit] = ["list-append", "rw-register", "rw-sessions"].flatMap { name in
      let twin = IsolationTwin(checker: name)
      return twin.decided.map { twin.audit(of: $0) } + [twin.survey]
    }
    // Only histories with many blind writes make the search take choices back.
    var twin = IsolationTwin(checker: "rw-sessions")
    twin.histories = RandomTransactions(
      hasLists: false, count: 8...9, keys: 3, spoiltPercent: 10, garbagePercent: 0, crashPercent: 0)
    let searched: [IsolationLevel] = [.prefix, .snapshotIsolation, .serializable]
    return levels + searched.map { twin.audit(of: $0, suffix: ", longer") }
  }
}

/// An isolation checker beside the definitions of its levels.
private struct IsolationTwin: Sendable {
  let checker: String
  var histories: RandomTransactions

  init(checker: String) {
    self.checker = checker
    histories = RandomTransactions(hasLists: checker == "list-append")
  }

  private var definitions: IsolationDefinitions { checker == "rw-sessions" ? .sessions : .adya }

  var decided: [IsolationLevel] { definitions.levels.filter(definitions.decides) }

  private func holds(_ level: IsolationLevel, in all: [RandomTransactions.Transaction]) -> Bool {
    BruteForceIsolation(
      all, hasLists: histories.hasLists, level: level, hasSessions: definitions == .sessions
    ).holds
  }

  func audit(of level: IsolationLevel, suffix: String = "") -> Audit {
    let name = "\(checker)?consistency=\(level.rawValue)"
    var plan = histories
    if level.rawValue.hasSuffix("read-uncommitted") { plan.garbagePercent = 20 }
    return Audit(name + suffix) { [plan] seed in
      let all = plan.make(seed: seed)
      let (history, isValid) = (plan.history(of: all), holds(level, in: all))
      let assessment = try Checkers.named(name)?.examine(history)
      let mismatch =
        assessment.map { Self.mismatch($0, isValid: isValid) ?? Self.flaw(in: $0, of: history) }
        ?? "there is no checker \(name)"
      return Audit.Comparison(isValid: isValid, mismatch: mismatch)
    }
  }

  /// What holds or fails by the survey must do so by definition, also for levels between others.
  var survey: Audit {
    Audit("\(checker), all levels") { seed in
      let all = histories.make(seed: seed)
      let holding = decided.filter { holds($0, in: all) }
      let history = histories.history(of: all)
      let assessment = try Checkers.named(checker)?.examine(history)
      let isValid = holding.count == decided.count
      guard let assessment, let summary = assessment.isolation else {
        return Audit.Comparison(isValid: isValid, mismatch: "there is no summary")
      }
      let levels = { (names: [String]) in names.compactMap(IsolationLevel.init(rawValue:)) }
      let wrong = definitions.levels.first { level in
        let isClaimed = levels(summary.strongest).contains { definitions.level($0, implies: level) }
        let isDenied = levels(summary.violated).contains { definitions.level(level, implies: $0) }
        let isImplied = holding.contains { definitions.level($0, implies: level) }
        return isClaimed != (isImplied && !summary.strongest.isEmpty) || isDenied && isImplied
          || !isDenied && !isImplied && decided.contains(level)
      }
      let mismatch =
        try wrong.map { "\(summary) is wrong about \($0.rawValue)" }
        ?? Self.mismatch(assessment, isValid: isValid) ?? Self.flaw(in: assessment, of: history)
        ?? refutedAssumption(about: history, holding: holding)
      return Audit.Comparison(isValid: isValid, mismatch: mismatch)
    }
  }

  /// Where a level implies an assumption about keys, making it must change nothing.
  private func refutedAssumption(about history: History, holding: [IsolationLevel]) throws
    -> String?
  {
    guard definitions == .adya else { return nil }
    let implied: [(IsolationLevel, String)] = [
      (.strictSerializable, "linearizable"), (.strongSessionSerializable, "sequential"),
    ]
    return try implied.first { level, keys in
      try holding.contains(level)
        && Checkers.named("\(checker)?consistency=\(level.rawValue)&keys=\(keys)")?.examine(history)
          .outcome == .invalid
    }.map { "invalid with keys=\($1)" }
  }

  private static func mismatch(_ assessment: Assessment, isValid: Bool) -> String? {
    switch assessment.outcome {
    case .valid: isValid ? nil : "valid, though invalid"
    case .invalid:
      isValid ? "invalid, though valid" : assessment.anomalies.isEmpty ? "no anomaly" : nil
    case .unknown(let advice): isValid && assessment.lacksEvidence ? nil : advice
    }
  }

  /// A cycle must be closed, and each edge must be of a kind that its two transactions allow.
  private static func flaw(in assessment: Assessment, of history: History) -> String? {
    for anomaly in assessment.anomalies {
      for (edge, next) in zip(anomaly.cycle, anomaly.cycle.dropFirst() + anomaly.cycle.prefix(1)) {
        let (source, target) = (
          history.operations[edge.source.position], history.operations[edge.target.position]
        )
        func touches(_ operation: Operation, as letter: Character?) -> Bool {
          (operation.invocation.input.elements ?? []).compactMap(\.elements).contains {
            $0[1] == edge.key && ($0[0].word == "r") == (letter == "r")
          }
        }
        let isTrue =
          edge.key != nil
          ? touches(source, as: edge.kind.first) && touches(target, as: edge.kind.last)
          : source.end < target.invokedAt
            && (edge.kind == "realtime" || source.invocation.process == target.invocation.process)
        guard isTrue, edge.target == next.source, edge.source != edge.target else {
          return "\(anomaly.name) has a false edge: \(edge.text)"
        }
      }
    }
    return nil
  }
}

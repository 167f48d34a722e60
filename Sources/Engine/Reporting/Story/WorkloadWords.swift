import Checking
import Determinism
import Exploration
import Histories

/// Why an anomaly in a workload of external programs is wrong, and how much it has cost.
struct WorkloadWords {
  /// The promise that each anomaly breaks, keyed by property, by kind, or by both.
  private static let promises: [String: String] = [
    "lost": "Later reads must see an acknowledged write, and no client has removed this one.",
    "duplicated": "It was written once, so it must take effect once.",
    "unexpected": "No client wrote this value, so no read may return it.",
    "revived": "The client was told that this write had failed, so it must not take effect.",
    "stale": "A read that begins after a write was acknowledged must see it.",
    "incompatible-order": "All readers must see the same elements in the same order.",
    "no-lost-update":
      "The lock guards a counter outside of the servers, which no fault reaches. "
      + "Each client reads it when it acquires the lock, and writes that value plus one before it "
      + "releases the lock. With one holder at a time each value is written once and in order, so two clients "
      + "have acted as the holder at the same time, and an update is lost.",
    "jobs-run":
      "A job that the queue has accepted must be done by its deadline after the faults have healed.",
    "jobs-run unexpected": "A job that was never accepted must not run.",
    "jobs-run-once": "A job that is done twice has its side effects twice.",
    "one-leader two-leaders":
      "A leader that has lost its lease or its session must notice that, and step down.",
    "one-leader":
      "A fencing token keeps an old leader out only if each new one has a higher token.",
    "leader-elected":
      "Once the faults have healed, the candidates must elect a leader without help.",
    "schedule-runs": "A periodic job must fire in each period that no fault excuses.",
    "schedule-runs-once": "A job that fires twice in one period has its side effects twice.",
    "bank": "A transfer keeps the total, so every read must return the same total.",
    "unique-ids": "An ID that is handed out twice identifies nothing.",
    "echo": "Every echo must be answered with its own text.",
    "counter": "A final read must count every acknowledged add, and no add that failed.",
    "log":
      "Each acknowledged message must keep one offset, and consumers must get it in the order of offsets.",
    "isolation":
      "No execution at the required isolation level gives these transactions their results.",
    "stats":
      "Each kind of operation must succeed at least once, or the other checks have not tested it.",
    "ok-fraction":
      "The scenario's availability asks that a larger share of the operations succeed.",
  ]

  let record: RunRecord

  /// The promise that the run's finding breaks; nil if its property is not one of these workloads.
  var promise: String? {
    guard let finding = record.outcome.finding else { return nil }
    return ["\(finding.property) \(finding.kind)", finding.property, finding.kind].lazy
      .compactMap { Self.promises[$0] }.first
  }

  /// How many acknowledged values are missing at the end, and when they were acknowledged.
  var extentOfLoss: String? {
    guard let finding = record.outcome.finding,
      ["lost", "stalled"].contains(finding.kind) || finding.property == ScenarioJudges.lossProperty
    else { return nil }
    let all: [Operation] = record.history.operations.filter { $0.result != nil }
    let read: Operation? = record.toldOperations.map { record.history.operations[$0.position] }
      .last { $0.invocation.function == "read" }
    let seen: Set<Value> = Set(
      (read.map { [$0] } ?? all).flatMap { (operation) -> [Value] in
        if operation.invocation.function == "done" { return [operation.invocation.key] }
        if case .list(let elements)? = operation.result { return elements }
        return [operation.result ?? .none]
      })
    let adds: [Operation] = all.filter {
      Operation.addingFunctions.contains($0.invocation.function)
        && $0.completedAt ?? .max < read?.invokedAt ?? .max
    }
    let times: [Instant] = adds.filter { !seen.contains($0.written) }.compactMap(\.completionTime)
    guard let first = times.min(), let last = times.max() else { return nil }
    let noun: String = adds[0].invocation.function == "submit" ? "job" : "element"
    let when: String =
      first == last
      ? "at \(StoryWords.time(first))"
      : "from \(StoryWords.time(first)) to \(StoryWords.time(last))"
    return
      "In all, \(times.count) of \(StoryWords.count(adds.count, noun: "acknowledged \(noun)")) "
      + "\(times.count == 1 ? "is" : "are") missing, acknowledged \(when)."
  }
}

extension Operation {
  fileprivate var result: Value? { if case .ok(let value) = completion { value } else { nil } }
}

import Determinism
import Checking
import Histories

extension PlanWorkload {
  /// Decides whether the record, once made, was never empty, never of an older plan than before, and only
  /// of plans that somebody applied.
  ///
  /// A read must see the newest plan that a read or an application saw before it was asked. O(n log n).
  static func checkRecord(_ history: History) -> Assessment {
    if let anomaly = unaskedPlan(in: history) {
      return Assessment(.invalid, anomalies: [anomaly])
    }
    var seen: [(plan: Int64, ended: Int, id: OperationID)] = []
    var reads: [(plan: Int64, begun: Int, id: OperationID)] = []
    for (position, operation) in history.operations.enumerated() {
      let (id, ended) = (OperationID(position), operation.completedAt ?? Int.max)
      let call = operation.invocation
      switch (call.function, call.input, operation.completion) {
      // A plan is rejected only if the active one is at least as new.
      case ("apply", .integer(let plan), .ok): seen.append((plan, ended, id))
      case ("read", _, .ok(.integer(let plan))):
        seen.append((plan, ended, id))
        reads.append((plan, operation.invokedAt, id))
      case ("read", _, .ok(.none)): reads.append((0, operation.invokedAt, id))
      case ("apply", _, _), ("read", _, _): break  // It showed no client a plan.
      default: preconditionFailure("enactors apply and read")
      }
    }
    seen.sort { $0.ended < $1.ended }
    var (place, newest) = (0, (plan: Int64(0), id: OperationID(0)))
    for read in reads.sorted(by: { $0.begun < $1.begun }) {
      while place < seen.count, seen[place].ended < read.begun {
        if seen[place].plan > newest.plan { newest = (seen[place].plan, seen[place].id) }
        place += 1
      }
      guard read.plan < newest.plan else { continue }
      let last = seen[place - 1].plan
      let anomaly = Self.anomaly(
        reading: read.plan, after: newest.plan, lastSeen: last, in: [newest.id, read.id])
      return Assessment(.invalid, anomalies: [anomaly])
    }
    return Assessment(.valid)
  }

  /// A read of an older plan than the newest that was applied, or of none.
  private static func anomaly(
    reading plan: Int64, after newest: Int64, lastSeen: Int64, in operations: [OperationID]
  ) -> Anomaly {
    let subjects = [newest, plan == 0 ? lastSeen : plan].map { Subject("plan", name: $0) }
    guard plan == 0 else {
      let text = "a read returned the stale plan \(plan) after plan \(newest) had been applied"
      return Anomaly("record-went-back", operations: operations, text: text, about: subjects)
    }
    let older = lastSeen < newest ? ", and the older plan \(lastSeen) too" : ""
    let text = "a read found the record empty after plan \(newest) had been applied\(older)"
    return Anomaly("empty-record", operations: operations, text: text, about: subjects)
  }

  /// The first read of a plan that no enactor had asked to apply by then.
  private static func unaskedPlan(in history: History) -> Anomaly? {
    var asked = SortedMap<Int64, Int>()
    for operation in history.operations where operation.invocation.function == "apply" {
      guard case .integer(let plan) = operation.invocation.input, asked[plan] == nil
      else { continue }
      asked[plan] = operation.invokedAt
    }
    for (position, operation) in history.operations.enumerated() {
      guard operation.invocation.function == "read", let ended = operation.completedAt,
        case .ok(.integer(let plan)) = operation.completion, asked[plan] ?? .max > ended
      else { continue }
      return Anomaly(
        "plan-nobody-applied", operations: [OperationID(position)],
        text: "a read returned plan \(plan), which no enactor had applied",
        about: [Subject("plan", name: plan)])
    }
    return nil
  }
}

import Checking
import Determinism
import Histories

/// The invariants of the application workloads, judged on committed transactions.
enum ApplicationChecks {
  /// Two increments that return one value both started from the same one. O(n log n).
  static func lostUpdates(in history: History) -> Assessment {
    var increments = SortedMap<Int64, ChunkedMap<Int64, Int>>()
    for (place, operation) in history.operations.enumerated() {
      guard operation.invocation.function == "increment", let value = operation.output?.integer,
        let key = operation.invocation.key.integer
      else { continue }
      if let earlier = increments[key]?[value] {
        let text =
          "an increment of key \(key) is lost. T\(earlier) and T\(place) both raised it from "
          + "\(value - 1) to \(value), and both committed"
        let anomaly = Anomaly(
          "lost-update", operations: [OperationID(earlier), OperationID(place)], text: text)
        return Assessment(.invalid, anomalies: [anomaly])
      }
      increments[key, default: ChunkedMap()][value] = place
    }
    return verdict(exercised: !increments.isEmpty, by: "increment")
  }

  /// Adds to a wrong audit the last transfers that committed while it ran.
  @Sendable static func addTransfers(to anomaly: inout Anomaly, in history: History) {
    guard let id = anomaly.operations.first else { return }
    let audit = history.operations[id.position]
    let concurrent = history.operations.indices.filter { place in
      let other = history.operations[place]
      return other.invocation.function == "transfer" && other.completion != .fail
        && other.invokedAt < audit.completedAt ?? .max
        && other.completedAt ?? .max > audit.invokedAt
    }.suffix(3)
    guard !concurrent.isEmpty else { return }
    anomaly.operations += concurrent.map(OperationID.init)
    anomaly.text +=
      ". The audit T\(id.position) read the accounts while "
      + "\(Sentence.list(concurrent.map { "T\($0)" })) moved money between them"
  }

  /// A shift with no doctor on call.
  static func emptyShifts(in history: History) -> Assessment {
    check(history, act: "leave", anomaly: "write-skew", allowed: 1...2) { key, culprits in
      "no doctor of keys \(key) and \(key + 1) is on call. \(culprits) each found two on call, "
        + "and took a different one off"
    }
  }

  /// A room with two bookings.
  static func doubleBookings(in history: History) -> Assessment {
    check(history, act: "book", anomaly: "phantom", allowed: 0...1) { key, culprits in
      "the room of keys \(key) to \(key + 7) is booked twice. \(culprits) each found no booking "
        + "in that range, and inserted one"
    }
  }

  /// Finds the first transaction that saw a forbidden count, and the last two acts before it.
  private static func check(
    _ history: History, act: String, anomaly name: String, allowed: ClosedRange<Int64>,
    text: (_ key: Int64, _ culprits: String) -> String
  ) -> Assessment {
    let operations = history.operations
    let acts = operations.indices.filter {
      let operation = operations[$0]
      return operation.invocation.function == act
        && (operation.completion == .info || operation.output?.elements?.last == .keyword("wrote"))
    }
    for (place, operation) in operations.enumerated() {
      guard let key = operation.invocation.key.integer,
        let seen = operation.output?.elements?[1].integer, !allowed.contains(seen)
      else { continue }
      let culprits = acts.filter {
        operations[$0].invocation.key == .integer(key)
          && operations[$0].invokedAt < operation.completedAt ?? .max
      }.suffix(2)
      let anomaly = Anomaly(
        name, operations: (culprits + [place]).map(OperationID.init),
        text: text(key, Sentence.list(culprits.map { "T\($0)" })))
      return Assessment(.invalid, anomalies: [anomaly])
    }
    return verdict(exercised: !acts.isEmpty, by: act)
  }

  private static func verdict(exercised: Bool, by function: String) -> Assessment {
    Assessment(exercised ? .valid : .unknown(advice: "no \(function) committed"))
  }
}

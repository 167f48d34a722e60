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
        let anomaly = Anomaly(
          "lost-update", operations: [OperationID(earlier), OperationID(place)],
          text: "two committed increments both raised key \(key) from \(value - 1) to \(value)")
        return Assessment(.invalid, anomalies: [anomaly])
      }
      increments[key, default: ChunkedMap()][value] = place
    }
    return verdict(exercised: !increments.isEmpty, by: "increment")
  }

  /// A shift with no doctor on call.
  static func emptyShifts(in history: History) -> Assessment {
    check(history, act: "leave", anomaly: "write-skew") { key, seen in
      seen > 0
        ? nil : "no doctor is on call in keys \(key) and \(key + 1): each saw the other, and left"
    }
  }

  /// A room with two bookings.
  static func doubleBookings(in history: History) -> Assessment {
    check(history, act: "book", anomaly: "phantom") { key, seen in
      seen < 2
        ? nil : "the room of keys \(key) to \(key + 7) has \(seen) bookings: each found it free"
    }
  }

  /// Finds the first transaction that saw a forbidden count, and the last two acts before it.
  private static func check(
    _ history: History, act: String, anomaly name: String,
    complaint: (_ key: Int64, _ seen: Int64) -> String?
  ) -> Assessment {
    let operations = history.operations
    let acts = operations.indices.filter {
      operations[$0].invocation.function == act && operations[$0].completion != .fail
        && operations[$0].output?.elements?.last != .boolean(false)
    }
    for (place, operation) in operations.enumerated() {
      guard let key = operation.invocation.key.integer,
        let seen = operation.output?.elements?.first?.integer, let text = complaint(key, seen)
      else { continue }
      let culprits = acts.filter {
        operations[$0].invocation.key == .integer(key)
          && operations[$0].invokedAt < operation.completedAt ?? .max
      }
      let anomaly = Anomaly(
        name, operations: (culprits.suffix(2) + [place]).map(OperationID.init), text: text)
      return Assessment(.invalid, anomalies: [anomaly])
    }
    return verdict(exercised: !acts.isEmpty, by: act)
  }

  private static func verdict(exercised: Bool, by function: String) -> Assessment {
    Assessment(exercised ? .valid : .unknown(advice: "no \(function) committed"))
  }
}

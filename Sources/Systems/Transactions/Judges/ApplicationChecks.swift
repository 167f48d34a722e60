import Checking
import Determinism
import Histories

/// The invariants of the application workloads, judged on committed transactions.
enum ApplicationChecks {
  /// Two increments that return one value both started from the same one, found in O(n log n).
  static func lostUpdates(in history: History) -> Assessment {
    var increments = SortedMap<Int64, ChunkedMap<Int64, Int>>()
    for (index, operation) in history.operations.enumerated() {
      guard operation.invocation.function == "increment", let value = operation.output?.integer,
        let key = operation.invocation.key.integer
      else { continue }
      if let earlier = increments[key]?[value] {
        let text: StructuredText = """
          an increment of key \(key) is lost. \(transaction: earlier) and \(transaction: index) \
          both raised it from \(value - 1) to \(value), and both committed
          """
        let anomaly = Anomaly(
          "lost-update", operations: [OperationID(earlier), OperationID(index)],
          structuredText: text)
        return Assessment(.invalid, anomalies: [anomaly])
      }
      increments[key, default: ChunkedMap()][value] = index
    }
    return verdict(exercised: !increments.isEmpty, by: "increment")
  }

  /// Audits prove nothing without a transfer; a wrong one gets the last transfers that ran with it.
  @Sendable static func addTransfers(to assessment: inout Assessment, in history: History) {
    let operations = history.operations
    let transfers = operations.indices.filter {
      operations[$0].invocation.function == "transfer" && operations[$0].completion != .fail
    }
    guard let audit = assessment.anomalies.first?.operations.first?.position else {
      if transfers.isEmpty { assessment = verdict(exercised: false, by: "transfer") }
      return
    }
    let concurrent = transfers.filter { operations[$0].overlaps(operations[audit]) }.suffix(3)
    guard !concurrent.isEmpty else { return }
    assessment.anomalies[0].operations += concurrent.map(OperationID.init)
    assessment.anomalies[0].structuredText.append(
      """
      . The audit \(transaction: audit) read the accounts while \(names(of: Array(concurrent))) \
      moved money between them
      """)
  }

  /// A shift with no doctor on call.
  static func emptyShifts(in history: History) -> Assessment {
    check(history, act: "leave", anomaly: "write-skew", allowed: 1...2) { key, culprits in
      """
      no doctor of keys \(key) and \(key + 1) is on call. A doctor leaves only after finding both on \
      call; the last to do so concurrently were \(culprits)
      """
    }
  }

  /// A room with two bookings.
  static func doubleBookings(in history: History) -> Assessment {
    check(history, act: "book", anomaly: "phantom", allowed: 0...1) { key, culprits in
      """
      the room of keys \(key) to \(key + 7) is booked twice. A client books only after finding that \
      range empty; the last to do so concurrently were \(culprits)
      """
    }
  }

  /// Finds the first transaction that saw a forbidden count, and the last concurrent acts before it.
  private static func check(
    _ history: History, act: String, anomaly name: String, allowed: ClosedRange<Int64>,
    text: (_ key: Int64, _ culprits: StructuredText) -> StructuredText
  ) -> Assessment {
    let operations = history.operations
    let acts = operations.indices.filter {
      let operation = operations[$0]
      return operation.invocation.function == act
        && (operation.completion == .info || operation.output?.elements?.last == .keyword("wrote"))
    }
    for (index, operation) in operations.enumerated() {
      guard let key = operation.invocation.key.integer,
        let seen = operation.output?.elements?.dropFirst().first?.integer, !allowed.contains(seen)
      else { continue }
      let own = acts.filter { operations[$0].invocation.key == .integer(key) && $0 != index }
      // What the observer saw is most likely older than the observer itself.
      let candidates = own.filter { $0 < index }.reversed() + own.filter { $0 > index }.prefix(4)
      let pairs = candidates.lazy.compactMap { later in
        own.last { $0 < later && operations[$0].overlaps(operations[later]) }.map { [$0, later] }
      }
      let culprits = pairs.first ?? Array(own.prefix(2))
      let anomaly = Anomaly(
        name, operations: (culprits + [index]).map(OperationID.init),
        structuredText: text(key, names(of: culprits)))
      return Assessment(.invalid, anomalies: [anomaly])
    }
    return verdict(exercised: !acts.isEmpty, by: act)
  }

  /// Lists the transactions at some indices of the history, as in `T1 and T4`.
  private static func names(of transactions: [Int]) -> StructuredText {
    StructuredText(listing: transactions.map { "\(transaction: $0)" })
  }

  private static func verdict(exercised: Bool, by function: String) -> Assessment {
    Assessment(exercised ? .valid : .unknown(advice: "no \(function) committed"))
  }
}

extension Operation {
  fileprivate func overlaps(_ other: Operation) -> Bool {
    invokedAt < other.completedAt ?? .max && other.invokedAt < completedAt ?? .max
  }
}

import Determinism
import LogBroker
import ProtocolKit
import Replication

/// The search for readable data of erased customers.
extension ShopGhost {
  /// Notes whose data the changed rows make readable, and whose no longer.
  mutating func scanRows(_ changes: [RowChange]) throws(InvariantViolation) {
    for change in changes where StoreTable.keys.all.contains(change.key) {
      let customer = Int(change.key - StoreTable.keys.all.lowerBound)
      keys[customer] = CustomerKey(words: change.values)
      if case .cipher(let key) = keys[customer] { scanner.learn(key: key, of: customer) }
    }
    for change in changes {
      for customer in readableRows[change.key] ?? [] {
        sightings[customer]?.removeAll { $0 == .row(change.key) }
      }
      let customers = scanner.customers(in: change.values)
      readableRows[change.key] = customers.isEmpty ? nil : customers
      try sight(customers, at: .row(change.key))
    }
  }

  mutating func scanRecord(_ record: TopicRecord, at offset: UInt64) throws(InvariantViolation) {
    let place = Place.record(offset: offset, partition: record.partition)
    try sight(scanner.customers(inBytes: record.value), at: place)
  }

  private mutating func sight(_ customers: [Int], at place: Place) throws(InvariantViolation) {
    for customer in customers {
      sightings[customer, default: []].append(place)
      if erasures[customer] != nil { try judgeAtRest(customer) }
    }
  }

  /// The transaction that erases a customer leaves nothing readable in the database or the log.
  mutating func erase(_ customer: Int, at version: Int) throws(InvariantViolation) {
    erasures[customer] = version
    try judgeAtRest(customer)
  }

  private mutating func judgeAtRest(_ customer: Int) throws(InvariantViolation) {
    let place = sightings[customer]?.first.map(words) ?? (store: "", spot: "")
    try require(
      .erasureAtRest, that: place.store.isEmpty,
      otherwise: "an erased customer is readable in \(place.store)",
      detail:
        "\(Subject.customer(customer)) is erased, but \(place.spot) still has their email or key")
  }

  private func words(for place: Place) -> (store: String, spot: String) {
    switch place {
    case .row(let key):
      let table = StoreTable.locate(key).map { "the \($0.table) table" } ?? "the database"
      return (table, "a row of \(table)")
    case .record(let offset, let partition):
      let log = partition < layout.eventPartitions ? "the topic" : "the dead-letter queue"
      return (log, "offset \(offset) of \(log) (partition \(partition))")
    }
  }

  /// Judges a node's memory once it has applied so many erasures, or was rebuilt after them.
  mutating func judgeMemory(
    _ words: [Int64], called name: @autoclosure () -> String, at node: NodeID, erasures applied: Int
  ) throws(InvariantViolation) {
    let rebuilt = replicas[node]?.erasuresAtRebuild ?? 0
    let known = max(applied, rebuilt)
    guard known > 0 else { return }
    let left = scanner.customers(in: words).first { erasures[$0] ?? .max <= known }
    let isRebuilt = left.flatMap { erasures[$0] } ?? 0 <= rebuilt
    try require(
      .erasureDerived, that: left == nil,
      otherwise: "an erased customer is readable in the \(name())",
      detail: left.map {
        "the \(name()) of \(node) has the email or key of \(Subject.customer($0)) after "
          + (isRebuilt ? "a rebuild that began after the erasure" : "the erasure")
      } ?? "")
  }

  mutating func judgeErasedCheckpoints(due: StreamVersions) throws(InvariantViolation) {
    let known = due[EventKey.erasures]
    guard known > 0 else { return }
    for (node, replica) in replicas {
      let left = replica.disk.flatMap(\.customers).first { erasures[$0] ?? .max <= known }
      try require(
        .erasureDerived, that: left == nil,
        otherwise: "an erased customer is readable in a checkpoint",
        detail: left.map {
          "long after the heal the disk of \(node) has the email or key of \(Subject.customer($0))"
        } ?? "")
    }
  }
}

import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Sagas

/// The rules that no known bug breaks first, shown what no correct node does.
struct SagaRuleTests {
  private let id = SagaTable.saga
  private let trip = Trip(day: 1, price: 10)

  /// A table on which the first step of a saga is logged and requested.
  private func booked(seats: Int64 = 6) throws -> SagaTable {
    var options = SagaOptions()
    options.seats = seats
    var table = try SagaTable.open(options)
    try table.book()
    return table
  }

  /// The rule that the flight service breaks by having done something about the seat.
  private func serve(_ kind: SagaDeed.Kind, seats: Int64) throws -> String? {
    var table = try booked(seats: seats)
    let deed = SagaDeed(task: SagaTask(id, step: .seat), trip: trip, kind: kind, until: .start)
    try table.rules?.observe(.served(deed), by: n3)
    return try rule { try table.sync(n3) }
  }

  /// The rule that the orchestrator breaks by its next record.
  private func log(_ phase: SagaPhase, _ answer: BookingAnswer? = nil) throws -> String? {
    var table = try booked()
    let record = SagaRecord(id: id, saga: Saga(trip: trip, phase: phase, answer: answer))
    return try rule { try table.rules?.observe(.logged(record, at: JournalPosition(2)), by: n1) }
  }

  @Test func `stock is sold, refused and counted by what there is`() throws {
    #expect(try serve(.tookEffect, seats: 0) == "never-oversold")
    #expect(try serve(.refused, seats: 1) == "refusal-stands")
    #expect(try serve(.refused, seats: 0) == nil)
    #expect(try serve(.tookEffect, seats: 1) == "goods-add-up", "the ledger has not counted it")
  }

  @Test func `a record follows from the one before`() throws {
    #expect(try log(.performing(.seat)) == nil)
    #expect(try log(.performing(.charge)) == "saga-starts-once")
    #expect(try log(.compensating(.charge), .unavailable) == "rollback-has-cause")
    #expect(try log(.compensating(.charge), .booked) == "log-is-consistent")
    #expect(try log(.performing(.seat), .booked) == "log-is-consistent")
    #expect(try log(.ended) == "log-is-consistent")
  }

  @Test func `a trip is reported as booked before its pivot`() throws {
    var table = try booked()
    let broken = try rule {
      try table.rules?.observeSend(of: .answer(id, .booked), from: n1, to: n5)
    }
    #expect(broken == "answer-stands")
  }

  @Test(arguments: [(SagaStep.charge, nil), (.seat, "said-is-durable")] as [(SagaStep, String?)])
  func `only a logged step is requested`(step: SagaStep, slug: String?) throws {
    var table = try booked()
    let order = SagaOrder(task: SagaTask(id, step: step), trip: trip, settled: 1)
    #expect(try rule { try table.rules?.observeSend(of: .order(order), from: n1, to: n2) } == slug)
  }

  @Test(arguments: [n1, n2])
  func `a node comes back without what was on its disk`(node: NodeID) throws {
    var table = try booked()
    try table.work(n2)
    table.wipe(node)
    #expect(try rule { try table.restart(node) } == "recovers-what-it-had")
  }
}

/// The rule that a script breaks; nil if it keeps all.
private func rule(brokenBy script: () throws -> Void) throws -> String? {
  do { try script() } catch let violation as InvariantViolation { return violation.property }
  return nil
}

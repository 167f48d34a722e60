import Checking
import Determinism
import Histories
import ProtocolKit
import TestKit
import Testing

@testable import Sagas

/// How trips are booked, refused and taken up again.
struct SagaTests {
  private func answers(_ table: SagaTable) -> [BookingAnswer] {
    table.outgoing.compactMap {
      if case .answer(_, let answer) = $0.message { answer } else { nil }
    }
  }

  @Test func `a trip is booked, and asking again gives the same answer`() throws {
    var table = try SagaTable.open()
    try table.book()
    try table.end()
    try table.book()
    #expect(answers(table) == [.booked, .booked])
  }

  @Test(arguments: [SagaOptions.Recovery.backward, .forward])
  func `an orchestrator that comes back takes its sagas up again`(
    recovery: SagaOptions.Recovery
  ) throws {
    var options = SagaOptions()
    options.recovery = recovery
    var table = try SagaTable.open(options)
    try table.book()
    try table.work(n2)
    table.losePower(n1)
    try table.restart(n1)
    try table.end()
    #expect(answers(table) == [recovery == .forward ? .booked : .unavailable])
  }

  @Test func `a saga behind its pivot goes on after a crash`() throws {
    var table = try SagaTable.open()
    try table.book()
    for service in [n2, n3, n4] { try table.work(service) }
    table.losePower(n1)
    try table.restart(n1)
    try table.end()
    #expect(answers(table) == [.booked])
  }

  @Test func `who wants a seat that may be given back waits`() throws {
    var options = SagaOptions()
    (options.seats, options.rooms) = (1, 1)
    var table = try SagaTable.open(options)
    try table.order(.seat, at: n3)
    try table.hand(
      .order(
        SagaOrder(
          task: SagaTask(SagaID(customer: NodeID(5), number: 1), step: .seat),
          trip: Trip(day: 1, price: 1),
          settled: 1)), from: n1, to: n3)
    let outcomes = table.messages(from: n3, to: n1).map(\.description)
    #expect(outcomes == ["seat of saga n5/1: done", "seat of saga n6/1: busy"])
  }

  @Test func `a passenger of a refused trip is a dirty read`() {
    var history = History()
    let book = history.invoke(
      Invocation(process: ProcessID(1), function: "book", key: .integer(1), input: .text("n5/1")))
    history.complete(book, as: .fail)
    #expect(TravelWorkload.checkPassengers(history).anomalies.isEmpty)
    let look = history.invoke(
      Invocation(process: ProcessID(2), function: "look", key: .integer(1), input: .none))
    history.complete(look, as: .ok(.list([.text("n5/1")])))
    #expect(TravelWorkload.checkPassengers(history).anomalies.count == 1)
  }
}

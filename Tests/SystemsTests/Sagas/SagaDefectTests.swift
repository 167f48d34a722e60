import Determinism
import ProtocolKit
import TestKit
import Testing

@testable import Sagas

typealias SagaTable = ScriptedCluster<Ruled<SagaCluster, SagaRules>>

/// An orchestrator `n1`, the services of payment `n2`, flight `n3` and hotel `n4`; customers are outside.
extension ScriptedCluster where Machine == Ruled<SagaCluster, SagaRules> {
  static func open(_ options: SagaOptions = SagaOptions()) throws -> SagaTable {
    let services = zip([n2, n3, n4], ServiceKind.allCases).map { (node: $0, kind: $1) }
    let customer = Customer.Configuration(
      workload: TravelWorkload(), orchestrators: Membership([n1]), flights: n3,
      customers: Membership([n5]))
    return try SagaTable(
      SagaCluster.Configuration(
        [n1], play: .init(options: options, services: services),
        and: [n2, n3, n4], play: .init(kinds: services, options: options), others: customer),
      members: [n1, n2, n3, n4], nodeCount: 5)
  }

  static var saga: SagaID { SagaID(customer: n5, number: 1) }

  mutating func book(_ saga: SagaID = saga) throws {
    try hand(.book(saga, Trip(day: 1, price: 10)), from: n5, to: n1)
    try sync(n1)
  }

  /// Hands an order to a service, as the network may do at any time.
  mutating func order(_ step: SagaStep, isCompensation: Bool = false, at service: NodeID) throws {
    let task = SagaTask(Self.saga, step: step, isCompensation: isCompensation)
    try hand(
      .order(SagaOrder(task: task, trip: Trip(day: 1, price: 10), settled: 1)), from: n1,
      to: service)
    try sync(service)
  }

  /// Lets a service do what it is asked for, and the orchestrator hear of it.
  mutating func work(_ service: NodeID) throws {
    try deliver(from: n1, to: service)
    try sync(service)
    try deliver(from: service, to: n1)
    try sync(n1)
  }

  private mutating func look() throws {
    now = now + SagaOptions().timeout
    try fire(.init(rawValue: SagaOrchestrator.Timer.look.rawValue), at: n1)
  }

  /// The orchestrator looks for answers so often, and whatever it asks for gets lost.
  mutating func lookInVain(_ times: Int) throws {
    for _ in 0..<times {
      dropAll()
      try look()
      try sync(n1)
    }
  }

  /// Lets everything be answered, and judges the end.
  mutating func end() throws {
    try settle()
    for _ in 0..<2 {
      try look()
      try settle()
    }
    try rules?.observeEnd()
  }
}

/// One schedule for each known bug of sagas: it shows with the bug, and not without.
struct SagaDefectTests {
  private func breaks(
    _ property: String, _ defect: SagaDefects, rooms: Int64 = 5,
    in script: (inout SagaTable) throws -> Void
  ) throws -> Bool {
    try expect(property) { isPlanted in
      var options = SagaOptions()
      options.rooms = rooms
      options.patience = 2
      options.defects = isPlanted ? defect : []
      var table = try SagaTable.open(options)
      try script(&table)
    }
  }

  @Test func `a step that the log lost is never compensated`() throws {
    #expect(
      try breaks("compensated-in-reverse", .asksBeforeLogged) { table in
        try table.book()
        try table.deliver(from: n1, to: n2)
        try table.sync(n2)
        try table.deliver(from: n2, to: n1)
        table.losePower(n1)
        try table.deliver(from: n1, to: n3)
        try table.sync(n3)
        try table.restart(n1)
        try table.end()
      })
  }

  @Test func `a step comes after its own compensation`() throws {
    #expect(
      try breaks("compensation-is-final", .noTombstone) { table in
        try table.order(.seat, isCompensation: true, at: n3)
        try table.order(.seat, at: n3)
      })
  }

  @Test func `money is given back that was never taken`() throws {
    #expect(
      try breaks("compensation-has-its-step", .compensatesNothing) { table in
        try table.order(.charge, isCompensation: true, at: n2)
      })
  }

  @Test func `a repeated order takes the money twice`() throws {
    #expect(
      try breaks("step-takes-effect-once", .stepNotIdempotent) { table in
        try table.order(.charge, at: n2)
        try table.order(.charge, at: n2)
      })
  }

  @Test func `a repeated compensation gives the money back twice`() throws {
    #expect(
      try breaks("compensation-takes-effect-once", .compensationNotIdempotent) { table in
        try table.order(.charge, at: n2)
        try table.order(.charge, isCompensation: true, at: n2)
        try table.order(.charge, isCompensation: true, at: n2)
      })
  }

  @Test func `the money goes back before the seat`() throws {
    #expect(
      try breaks("compensated-in-reverse", .compensatesForwards, rooms: 0) { table in
        try table.book()
        try table.end()
      })
  }

  @Test func `a step without an answer stays done`() throws {
    #expect(
      try breaks("compensated-in-reverse", .skipsUnanswered) { table in
        try table.book()
        try table.work(n2)
        try table.deliver(from: n1, to: n3)
        try table.sync(n3)
        try table.lookInVain(3)
        try table.end()
      })
  }

  @Test func `a trip that was promised is given up`() throws {
    #expect(
      try breaks("pivot-decides", .ignoresPivot) { table in
        try table.book()
        for service in [n2, n3, n4] { try table.work(service) }
        try table.lookInVain(3)
        try table.end()
      })
  }

  @Test func `a compensation without an answer is given up`() throws {
    #expect(
      try breaks("compensated-in-reverse", .givesUpCompensating, rooms: 0) { table in
        try table.book()
        for service in [n2, n3, n4] { try table.work(service) }
        try table.lookInVain(3)
        try table.end()
      })
  }
}

import OrreryHosts

distributed actor Counter {
  typealias ActorSystem = SimulatedActorSystem

  private var count = 0
  private var results: [Int: Int] = [:]

  /// The bug: a call whose reply was lost is retried, and counts twice.
  distributed func increment() -> Int {
    count += 1
    return count
  }

  /// The fix: an idempotency key.
  distributed func increment(request: Int) -> Int {
    if results[request] == nil { results[request] = increment() }
    return results[request, default: 0]
  }
}

@discardableResult
func countToFive(by increment: @escaping @Sendable (Counter, Int) async throws -> Int) -> Finding? {
  simulate(servers: 1, faults: [.messageLoss(0.05)]) { host in
    host.actorSystem.publish(Counter(actorSystem: host.actorSystem), as: "counter")
  } client: { host in
    let counter = try Counter.resolve(id: .init("counter", on: "n1"), using: host.actorSystem)
    for request in 1...5 {
      var count: Int?
      while count == nil { count = try? await increment(counter, request) }
      #expect(count == request)
    }
  }
}

@Test func aRetriedCallCountsOnce() {
  var finding: Finding?
  withKnownIssue("increment() is not idempotent") {
    finding = countToFive { counter, _ in try await counter.increment() }
  }
  #expect(finding?.property == "no-failure")
}

@Test func aRetriedCallWithAKeyCountsOnce() {
  countToFive { counter, request in try await counter.increment(request: request) }
}

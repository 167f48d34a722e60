import OrreryHosts

distributed actor Worker {
  typealias ActorSystem = SimulatedActorSystem

  struct Refusal: Error, Equatable {}

  private var count = 0

  distributed func next() -> Int {
    count += 1
    return count
  }

  distributed func echo<Value: Codable & Sendable>(_ value: Value) -> Value { value }
  distributed func refuse() throws { throw Refusal() }
  distributed func ask(_ other: Worker) async throws -> Int { try await other.next() }
}

@Suite(.filterIssues { $0.isFailure }) struct DistributedActorTests {
  @Sendable static func serve(_ host: SimulatedHost) async throws {
    host.actorSystem.publish(Worker(actorSystem: host.actorSystem), as: "worker")
  }

  static func worker(named name: String = "worker", from host: SimulatedHost) throws -> Worker {
    try Worker.resolve(id: .init(name, on: "n1"), using: host.actorSystem)
  }

  @Test func `values, errors and references cross hosts, and a duplicate runs once`() {
    simulate(servers: 1, faults: [.duplication(0.5)], runs: 10, server: Self.serve) { host in
      let worker = try Self.worker(from: host)
      #expect(try await [worker.next(), worker.next(), worker.next()] == [1, 2, 3])
      #expect(try await worker.echo(["a": 1.5]) == ["a": 1.5])
      await #expect(throws: Worker.Refusal()) { try await worker.refuse() }
      let own = Worker(actorSystem: host.actorSystem)
      #expect(try await [worker.ask(own), own.next()] == [1, 2])
      await #expect(throws: RemoteCallError.unknownActor("none")) {
        try await Self.worker(named: "none", from: host).next()
      }
    }
  }

  @Test(arguments: [InjectedFault.messageLoss(0.05), .partition(), .pause()])
  func `a retried call counts twice, and its seed repeats that`(fault: InjectedFault) throws {
    let run = { (seed: UInt64?) in
      simulate(servers: 2, faults: [fault], maxDown: 1, seed: seed, server: Self.serve) { host in
        host.actorSystem.timeout = .milliseconds(200)
        let worker = try Self.worker(from: host)
        for expected in 1...20 {
          var count: Int?
          while count == nil { count = try? await worker.next() }
          #expect(count == expected)
          try await sleep(100)
        }
      }
    }
    var finding: Finding?
    let first = try issue { finding = run(nil) }
    #expect(first.words.contains(/count → \d+.*call \d+: Worker.next\(\)/))
    #expect(try issue { _ = run(finding?.seed ?? 0) }.words == first.words)
  }
}

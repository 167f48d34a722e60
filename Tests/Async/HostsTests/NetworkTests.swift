import OrreryHosts

/// Datagrams suffer what the links do, and connections hide it.
struct NetworkTests {
  static let badLinks: [InjectedFault] = [.messageLoss(0.1), .duplication(0.2), .reordering(0.2)]

  @Test func `datagrams are lost, duplicated and reordered`() {
    let received = Shared<[UInt8]>([])
    simulate(servers: 1, faults: Self.badLinks, seed: 1) { host in
      received.update { $0 = [] }
      for try await datagram in try await host.network.bind(port: 9) {
        received.update { $0 += datagram.bytes }
      }
    } client: { host in
      let socket = try await host.network.bind(port: 0)
      for byte in UInt8(0)..<100 {
        try await sleep(5)
        try await socket.send([byte], to: Endpoint("n1", port: 9))
      }
      try await sleep(100)
    }
    let (bytes, distinct) = (received.value, Set(received.value).count)
    #expect(distinct < 100 && distinct < bytes.count && bytes != bytes.sorted())
  }

  @Sendable static func echo(_ host: SimulatedHost) async throws {
    for try await connection in try await host.network.listen(port: 7) {
      Task {
        defer { connection.close() }
        for try await chunk in connection { try await connection.send(chunk) }
      }
    }
  }

  @Test func `a connection delivers every byte once and in order, in other chunks`() {
    let sizes = Shared<Set<Int>>([])
    let faults = Self.badLinks + [.partition(), .pause()]
    simulate(servers: 2, clients: 2, faults: faults, maxDown: 1, runs: 20, server: Self.echo) {
      host in
      try await sleep(10)
      let connection = try await host.network.connect(to: Endpoint("n1", port: 7))
      let sent = Array(UInt8(0)..<200)
      async let sending: Void = {
        for start in stride(from: 0, to: 200, by: 10) {
          try await connection.send(Array(sent[start..<start + 10]))
          try await sleep(100)
        }
        connection.close()
      }()
      var echoed: [UInt8] = []
      for try await chunk in connection {
        echoed += chunk
        sizes.update { $0.insert(chunk.count) }
      }
      try await sending
      #expect(echoed == sent)
    }
    #expect(sizes.value.contains { $0 < 10 } && sizes.value.contains { $0 > 10 })
  }

  @Test func `a reader learns that its peer has restarted`() {
    let resets = Shared(0)
    simulate(servers: 1, faults: [.crash()], maxDown: 1, runs: 10, server: Self.echo) { host in
      let reading = Task {
        try await sleep(10)
        do {
          for try await _ in try await host.network.connect(to: Endpoint("n1", port: 7)) {}
          Issue.record("a crash is no orderly end")
        } catch NetworkError.reset { resets.update { $0 += 1 } }
      }
      try await sleep(9_000)
      reading.cancel()
    }
    #expect(resets.value >= 8)
  }

  @Test func `mistakes throw what they would in production`() {
    simulate(servers: 1, runs: 1) { _ in
    } client: { host in
      let network = host.network
      await #expect(throws: NetworkError.refused) {
        try await network.connect(to: Endpoint("n1", port: 1))
      }
      await #expect(throws: NetworkError.unknownHost("n3")) {
        try await network.connect(to: Endpoint("n3", port: 1))
      }
      let socket = try await network.bind(port: 1)
      await #expect(throws: NetworkError.portInUse(1)) { try await network.bind(port: 1) }
      socket.close()
      await #expect(throws: NetworkError.closed) {
        try await socket.send([], to: Endpoint("n1", port: 1))
      }
      #expect(try await socket.first { _ in true } == nil)
      _ = try await network.bind(port: 1)
      let listener = try await network.listen(port: 2)
      let unaccepted = try await network.connect(to: Endpoint(host.name, port: 2))
      try await sleep(100)
      listener.close()
      await #expect(throws: NetworkError.reset) { try await unaccepted.first { _ in true } }
    }
  }
}

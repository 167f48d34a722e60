import OrreryInterfaces

/// Reads and writes the register through majorities of its replicas, one operation at a time.
public actor RegisterClient<Socket: DatagramSocket> {
  private let socket: Socket
  private let replicas: [String]
  private let id: Int
  private var requests = 0
  private var counter = 0

  /// Creates a client; no two may have the same `id`.
  public init(id: Int, socket: Socket, replicas: [String]) {
    (self.id, self.socket, self.replicas) = (id, socket, replicas)
  }

  /// Returns the newest value of a majority, after writing it back so that no later read misses it.
  public func read() async throws -> Int? {
    let newest = try await askMajority(storing: nil)
    _ = try await askMajority(storing: newest)
    return newest.value
  }

  /// Stores a value on a majority.
  public func write(_ value: Int) async throws {
    // A write that timed out may have used a counter that this majority has not seen.
    let newest = try await askMajority(storing: nil)
    counter = max(counter, newest.counter) + 1
    _ = try await askMajority(storing: Version(counter: counter, writer: id, value: value))
  }

  private func askMajority(storing version: Version?) async throws -> Version {
    requests += 1
    let message = Message(request: requests, version: version)
    for replica in replicas {
      try await socket.send(message.encoded(), to: Endpoint(replica, port: Message.port))
    }
    return try await withThrowingTaskGroup { group in
      group.addTask { try await self.newestAnswer(to: message.request) }
      group.addTask {
        try await Task.sleep(for: .milliseconds(100))
        throw NetworkError.timedOut
      }
      defer { group.cancelAll() }
      return try await group.next() ?? Version()
    }
  }

  private nonisolated func newestAnswer(to request: Int) async throws -> Version {
    var (newest, answered) = (Version(), Set<String>())
    for try await datagram in socket {
      let answer = try Message(decoding: datagram.bytes)
      guard answer.request == request, let version = answer.version else { continue }
      if newest.isOlder(than: version) { newest = version }
      answered.insert(datagram.sender.host)
      if answered.count > replicas.count / 2 { return newest }
    }
    throw NetworkError.closed
  }
}

#if os(Linux)
  import Determinism
  import Testing

  import OrreryLinux
  @testable import OrreryTCP

  /// Two stacks on a link that loses, duplicates and reorders shares of the segments, in percent.
  struct StackLink {
    static let millisecond: Int64 = 1_000_000
    static let second: Int64 = 1_000_000_000

    let stacks = (0..<2).map { NetworkStack(node: $0, among: 2, seed: UInt64($0)) }
    var seed: UInt64 = 0
    var loss: UInt64 = 0
    var duplication: UInt64 = 0
    /// Each segment takes a millisecond, and up to so much longer.
    var jitter: Int64 = 0
    /// Loses chosen segments as well.
    var drops: (Segment) -> Bool = { _ in false }
    var flying: [(time: Int64, segment: Segment)] = []
    var now: Int64 = 0
    var count: UInt64 = 0
    /// The payload of all segments, lost ones too.
    var bytes: Int = 0

    /// Goes to the next arrival or timer, but not beyond a limit; false if there is none before it.
    mutating func step(until limit: Int64 = .max) -> Bool {
      for segment in stacks.flatMap({ $0.takeSegments() }) {
        (count, bytes) = (count + 1, bytes + segment.payload.count)
        let draw = Randomness(seed: seed).draw(.message, 0, count)
        guard !drops(segment), !draw.happens(.percent(loss)) else { continue }
        for copy in 0...(draw.purpose(1).happens(.percent(duplication)) ? UInt64(1) : 0) {
          let extra = Int64(draw.purpose(2 + copy).below(UInt64(jitter + 1)))
          flying.append((now + Self.millisecond + extra, segment))
        }
      }
      let next = min((flying.map(\.time) + stacks.compactMap(\.deadline)).min() ?? .max, limit)
      guard next != .max else { return false }
      now = max(now, next)
      for stack in stacks { stack.now = now }
      for (time, segment) in flying where time <= now {
        stacks[segment.destination.node ?? 0].deliver(segment)
      }
      flying.removeAll { [now] in $0.time <= now }
      return now < limit
    }

    mutating func run(for span: Int64) {
      let end = now + span
      while step(until: end) {}
    }

    func connect() -> (listener: Socket, client: Socket) {
      let (listener, client) = (Socket(isStream: true), Socket(isStream: true))
      #expect(stacks[0].bind(listener, to: Endpoint(address: 0, port: 80)) == 0)
      #expect(stacks[0].listen(listener, backlog: 1) == 0)
      #expect(stacks[1].connect(client, to: Endpoint(address: stacks[0].address, port: 80)) == 0)
      return (listener, client)
    }

    /// The two ends of a connection whose listener is closed.
    mutating func establish() throws -> (server: Socket, client: Socket) {
      let ((listener, client), server) = (connect(), Socket(isStream: true))
      while step() {}
      try #require(listener.waiting.count == 1)
      server.connection = listener.waiting.removeFirst()
      stacks[0].close(listener)
      return (server, client)
    }
  }

  extension Socket {
    func set(_ level: Int32, _ name: Int32, to value: Int32) {
      options.store([UInt8](words: [value]), level: level, name: name)
    }
  }
#endif

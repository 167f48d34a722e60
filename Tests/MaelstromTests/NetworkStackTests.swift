#if os(Linux) && arch(x86_64)
  import Determinism
  import Foundation
  import Testing

  @testable import Supervisor

  @Suite struct NetworkStackTests {
    /// Two stacks on a link that loses, duplicates and reorders a share of the segments.
    private struct Link {
      let stacks = (0..<2).map { NetworkStack(node: $0, among: 2, seed: UInt64($0)) }
      let randomness: Randomness
      let trouble: UInt64
      var flying: [(time: Int64, segment: Segment)] = []
      var now: Int64 = 0
      var count: UInt64 = 0

      /// Goes to the next arrival or timer; false if there is none.
      mutating func step() -> Bool {
        for segment in stacks.flatMap({ $0.takeSegments() }) {
          count += 1
          let draw = randomness.draw(.message, 0, count)
          let copies = draw.happens(.percent(trouble)) ? draw.purpose(1).below(2) * 2 : 1
          flying += (0..<copies).map {
            (now + 1 + Int64(draw.purpose(2 + $0).below(5_000_000)), segment)
          }
        }
        guard let next = (flying.map(\.time) + stacks.compactMap(\.deadline)).min() else {
          return false
        }
        now = max(now, next)
        for stack in stacks { stack.now = now }
        for (time, segment) in flying where time <= now {
          stacks[segment.destination.node ?? 0].deliver(segment)
        }
        flying.removeAll { [now] in $0.time <= now }
        return true
      }

      func connect() -> (listener: Socket, client: Socket) {
        let (listener, client) = (Socket(isStream: true), Socket(isStream: true))
        #expect(stacks[0].bind(listener, to: Endpoint(address: 0, port: 80)) == 0)
        #expect(stacks[0].listen(listener, backlog: 1) == 0)
        #expect(stacks[1].connect(client, to: Endpoint(address: stacks[0].address, port: 80)) == 0)
        return (listener, client)
      }
    }

    @Test(arguments: UInt64(0)..<12)
    func `loss, duplicates and a slow reader only delay a stream`(seed: UInt64) throws {
      var link = Link(randomness: Randomness(seed: seed), trouble: 20)
      let (listener, client) = link.connect()
      let pattern = (0..<251).map { UInt8($0) }
      // A debug build is slow at anything that goes byte by byte.
      let data: [UInt8] = (0..<10_000).reduce(into: []) { data, _ in data += pattern }
      let sender = try #require(client.connection)
      var (written, received) = (0, [UInt8]())
      repeat {
        if sender.state == .established, !sender.isWriteShut {
          let part = data[written...].prefix(sender.room)
          sender.write(Array(part), wantsMore: false)
          written += part.count
          if written == data.count { sender.shutDown(reading: false, writing: true) }
        }
        if let reader = listener.waiting.first, link.now > 5_000_000_000 {
          received += reader.incoming.bytes(atMost: .max)
          reader.consume(reader.incoming.count)
        }
      } while link.step()
      #expect(received.count == data.count && Data(received) == Data(data))
      #expect(listener.waiting.map(\.hasFin) == [true] && sender.error == 0)
    }

    @Test func `late duplicates do not open a connection again`() throws {
      let link = Link(randomness: Randomness(seed: 0), trouble: 0)
      let (listener, client) = link.connect()
      var sent: [Segment] = []
      let exchange = {
        for _ in 0..<3 {
          for segment in link.stacks[1].takeSegments() + link.stacks[0].takeSegments() {
            link.stacks[segment.destination.node ?? 0].deliver(segment)
            if segment.destination.port == 80 { sent.append(segment) }
          }
        }
      }
      exchange()
      try #require(client.connection).write([1], wantsMore: false)
      exchange()
      listener.waiting.removeFirst().abort()
      exchange()
      for segment in sent { link.stacks[0].deliver(segment) }
      #expect(sent.contains { !$0.payload.isEmpty } && listener.waiting.isEmpty)
    }

    @Test func `a reply arrives although its sender aborts and the reset overtakes it`() throws {
      var link = Link(randomness: Randomness(seed: 0), trouble: 0)
      let (listener, client) = link.connect()
      while link.step() {}
      let server = Socket(isStream: true)
      server.connection = listener.waiting.removeFirst()
      client.connection?.write([1], wantsMore: false)
      while link.step() {}
      server.connection?.write([2], wantsMore: false)
      link.stacks[0].close(server)
      for segment in link.stacks[0].takeSegments().reversed() { link.stacks[1].deliver(segment) }
      while link.step() {}
      #expect(client.connection?.incoming.bytes(atMost: 9) == [2] && client.takeError() == 104)
    }

    @Test func `a connection to nobody times out after 127 seconds, as on Linux`() {
      let (stack, socket) = (NetworkStack(node: 0, among: 2, seed: 0), Socket(isStream: true))
      _ = stack.connect(socket, to: Endpoint(address: Endpoint.address(ofNode: 1), port: 80))
      var sent = stack.takeSegments().count
      while let deadline = stack.deadline {
        stack.now = deadline
        sent += stack.takeSegments().count
      }
      #expect(sent == 7 && stack.now == 127_000_000_000 && socket.takeError() == 110)
    }
  }
#endif

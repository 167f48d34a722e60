#if os(Linux)
  import Foundation
  import Testing

  import OrreryLinux
  @testable import OrreryTCP

  @Suite struct NetworkStackTests {
    @Test(arguments: UInt64(0)..<12)
    func `loss, duplicates and a slow reader only delay a stream`(seed: UInt64) throws {
      var link = StackLink(seed: seed, loss: 10, duplication: 10, jitter: 5_000_000)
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
          reader.consume(reader.incoming.count, at: link.now)
        }
      } while link.step()
      #expect(received.count == data.count && Data(received) == Data(data))
      #expect(listener.waiting.map(\.hasFin) == [true] && sender.error == 0)
    }

    @Test func `late duplicates do not open a connection again`() throws {
      let link = StackLink()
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
      var link = StackLink()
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

    @Test(arguments: [true, false])
    func `the end that closes first keeps its port for 60 seconds`(isServerFirst: Bool) throws {
      var link = StackLink()
      let (server, client) = try link.establish()
      let bind = { [stack = link.stacks[0]] in
        stack.bind(Socket(isStream: true), to: Endpoint(address: 0, port: 80))
      }
      for place in isServerFirst ? [0, 1] : [1, 0] {
        #expect(bind() == EADDRINUSE)
        link.stacks[place].close([server, client][place])
        link.run(for: StackLink.second / 10)
      }
      if isServerFirst {
        link.run(for: 59 * StackLink.second)
        #expect(bind() == EADDRINUSE)
        link.run(for: StackLink.second)
      }
      #expect(bind() == 0)
    }

    @Test func `an orphan ends after 60 seconds although its peer sends keep-alive probes`() throws
    {
      var link = StackLink()
      let (server, client) = try link.establish()
      client.set(SOL_SOCKET, SO_KEEPALIVE, to: 1)
      client.set(Linux.tcp, TCP_KEEPIDLE, to: 15)
      link.stacks[0].close(server)
      link.run(for: 59 * StackLink.second)
      #expect(server.connection?.state == .established)
      link.run(for: 2 * StackLink.second)
      #expect(server.connection?.state == .closed)
    }

    @Test func `a peer that never reads takes what it takes on Linux, and keeps the connection`()
      throws
    {
      var link = StackLink()
      let (server, client) = try link.establish()
      let (writer, end) = (try #require(client.connection), 2_000 * StackLink.second)
      repeat {
        writer.write([UInt8](repeating: 0, count: writer.room), wantsMore: true)
      } while link.step(until: end)
      // With packets of 1,500 bytes Linux had 127,104 and 713,864.
      #expect(server.connection?.incoming.count == 126_976 && writer.state == .established)
      #expect((400_000...900_000).contains(writer.outgoing.count))
    }

    @Test(arguments: [(1, 256), (1_000, 92), (8_192, 12), (65_000, 3)])
    func `a socket queues as many datagrams as on Linux`(size: Int, count: Int) {
      let (stack, socket) = (NetworkStack(node: 0, among: 1, seed: 0), Socket(isStream: false))
      let (address, payload) = (Endpoint(address: stack.address, port: 53), Data(count: size))
      #expect(stack.bind(socket, to: address) == 0)
      for _ in 0..<count + 5 { _ = stack.send(Array(payload), from: socket, to: address) }
      #expect(socket.datagrams.count == count)
    }
  }
#endif

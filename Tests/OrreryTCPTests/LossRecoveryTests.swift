#if os(Linux)
  import Foundation
  import Testing

  import OrreryLinux
  @testable import OrreryTCP

  /// TCP repairs a loss as soon as Linux does, and gives up when Linux does; a round trip takes 2 ms.
  @Suite struct LossRecoveryTests {
    private let millisecond = StackLink.millisecond
    private let second = StackLink.second

    /// How late each of some messages arrives, if one is written every 2 ms.
    private func delays(
      of count: Int, on link: inout StackLink, after prepare: (inout StackLink) -> Void
    )
      throws -> [Int64]
    {
      let (server, client) = try link.establish()
      let (reader, start) = (try #require(server.connection), link.now)
      prepare(&link)
      var (delays, written) = ([Int64](), 0)
      while delays.count < count, link.now < start + 60 * second {
        if written < count, link.now >= start + Int64(written) * 2 * millisecond {
          client.connection?.write([1], wantsMore: false)
          written += 1
        }
        _ = link.step(
          until: start + (written < count ? Int64(written) * 2 * millisecond : 60 * second))
        while delays.count < reader.incoming.count {
          delays.append(link.now - start - Int64(delays.count) * 2 * millisecond)
        }
      }
      try #require(delays.count == count)
      return delays
    }

    /// How long some bytes take to a reader that keeps up.
    private func transfer(
      _ count: Int, on link: inout StackLink, after prepare: (inout StackLink) -> Void
    )
      throws -> Int64
    {
      let (server, client) = try link.establish()
      let (reader, writer) = (try #require(server.connection), try #require(client.connection))
      prepare(&link)
      let start = link.now
      var (written, read) = (0, 0)
      while read < count {
        let part = min(writer.room, count - written)
        writer.write([UInt8](repeating: 0, count: part), wantsMore: false)
        let goesOn = link.step()
        try #require(goesOn)
        (written, read) = (written + part, read + reader.incoming.count)
        reader.consume(reader.incoming.count, at: link.now)
      }
      return link.now - start
    }

    /// Drops the segments that carry some places of the stream, once for each mention.
    private func dropping(_ places: [Int]) -> (inout StackLink) -> Void {
      var left = places
      return { link in
        link.drops = { segment in
          left.firstIndex(where: segment.range.contains).map { left.remove(at: $0) } != nil
        }
      }
    }

    @Test(arguments: [[5], [5, 6, 8], [5, 5], [5, 5, 5, 9]])
    func `later segments reveal a loss, also of a retransmission`(places: [Int]) throws {
      var link = StackLink()
      let longest = try delays(of: 40, on: &link, after: dropping(places)).max() ?? 0
      #expect((3 * millisecond...25 * millisecond).contains(longest))
    }

    @Test func `a probe repairs the loss of a tail, but a single packet waits for its timeout`()
      throws
    {
      var (long, short) = (StackLink(), StackLink())
      let probed = try transfer(9_000, on: &long, after: dropping([8_999]))
      #expect(probed < 20 * millisecond)
      let time = try transfer(1, on: &short, after: dropping([0]))
      #expect((200 * millisecond...210 * millisecond).contains(time))
    }

    @Test(arguments: UInt64(0)..<3)
    func `at 1 % loss a busy stream and a bulk transfer meet no timeout`(seed: UInt64) throws {
      var (busy, bulk) = (StackLink(seed: seed), StackLink(seed: seed))
      // Nothing follows the last messages that could reveal their loss.
      let late = try delays(of: 600, on: &busy) { $0.loss = 1 }.dropLast(5)
      #expect(late.contains { $0 > 2 * millisecond } && late.allSatisfy { $0 < 30 * millisecond })
      let time = try transfer(16 << 20, on: &bulk) { $0.loss = 1 }
      #expect(time < 200 * millisecond)
    }

    @Test(arguments: UInt64(0)..<3)
    func `reordering and duplication cause few retransmissions`(seed: UInt64) throws {
      var link = StackLink(seed: seed, duplication: 20, jitter: 5 * millisecond)
      _ = try transfer(8 << 20, on: &link) { _ in }
      #expect(link.bytes < 9 << 20)
    }

    @Test func `after a timeout new data waits for the next retransmission`() throws {
      var link = StackLink()
      let (server, client) = try link.establish()
      client.connection?.write([1], wantsMore: false)
      link.loss = 100
      link.run(for: 4 * second)
      link.loss = 0
      client.connection?.write([2], wantsMore: false)
      link.run(for: 2 * second)
      #expect(server.connection?.incoming.count == 0)
      link.run(for: second)
      #expect(server.connection?.incoming.count == 2)
    }

    /// The milliseconds after which a client times out, once the link is cut.
    private func lifetime(after prepare: (Socket) -> Void) throws -> Int64 {
      var link = StackLink()
      let client = try link.establish().client
      let start = link.now
      link.loss = 100
      prepare(client)
      while link.step() {}
      #expect(client.takeError() == ETIMEDOUT)
      return (link.now - start) / millisecond
    }

    @Test(arguments: [
      (Int32(0), Int64(924_600)), (100, 100), (5_000, 5_000), (2_000_000, 2_000_000),
    ])
    func `unacknowledged data ends a connection after the user timeout`(timeout: Int32, end: Int64)
      throws
    {
      let time = try lifetime { client in
        client.set(Linux.tcp, TCP_USER_TIMEOUT, to: timeout)
        client.connection?.write([UInt8](repeating: 0, count: 5_000), wantsMore: false)
      }
      #expect(time == end)
    }

    @Test(arguments: [(Int32(0), Int64(20)), (1_000, 4), (7_000, 8), (30_000, 30)])
    func `the user timeout overrides the number of keep-alive probes`(timeout: Int32, end: Int64)
      throws
    {
      let time = try lifetime { client in
        client.set(SOL_SOCKET, SO_KEEPALIVE, to: 1)
        for name in [TCP_KEEPIDLE, TCP_KEEPINTVL] { client.set(Linux.tcp, name, to: 2) }
        client.set(Linux.tcp, TCP_USER_TIMEOUT, to: timeout)
      }
      #expect((time + 500) / 1_000 == end)
    }
  }
#endif

#if os(Linux)
  import Foundation
  import Testing

  import OrreryLinux
  @testable import OrreryTCP
  @testable import Supervisor

  /// The name server of a node, and the tables of its sockets.
  struct NetworkNameTests {
    private let resolver = Resolver(
      names: (1...40).map { "n\($0)" },
      services: [
        NameZone.Service(name: "db", nodes: [1, 2]),
        NameZone.Service(name: "all", nodes: Array(0..<40)),
      ])

    private func query(for name: String) -> [UInt8] {
      [0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, UInt8(name.count)] + Array(name.utf8) + [0, 0, 1, 0, 1]
    }

    @Test func `a service has the addresses of all its nodes`() {
      let record: [UInt8] = [0xc0, 12, 0, 1, 0, 1, 0, 0, 2, 88, 0, 4, 10, 0, 0]
      var expected: [UInt8] = [0, 7, 0x81, 0x80, 0, 1, 0, 2, 0, 0, 0, 0]
      expected += query(for: "db")[12...]
      for last: UInt8 in [2, 3] { expected += record + [last] }
      #expect(resolver.response(to: query(for: "db"), atMost: 512) == expected)
    }

    @Test func `an answer without room is marked as truncated`() throws {
      let short = try #require(resolver.response(to: query(for: "all"), atMost: 512))
      let whole = try #require(resolver.response(to: query(for: "all"), atMost: 1_232))
      #expect([short[2], short[7], whole[2], whole[7]] == [0x83, 0, 0x81, 40])
    }

    @Test func `a query that is cut short is malformed, or gets no answer`() {
      let whole = query(for: "db")
      for size in 0..<whole.count {
        let response = resolver.response(to: Array(whole.prefix(size)), atMost: 512)
        #expect(response?[3] == (size < 12 ? nil : 0x81), "\(size)")
      }
    }

    @Test func `the tables show each socket under its family, with its inode`() throws {
      let stack = NetworkStack(node: 0, among: 1, seed: 0)
      let files = [AF_INET6, AF_INET].map {
        SocketFile(Socket(isStream: true, family: $0), in: stack, isBlocking: true)
      }
      let (listener, client) = (files[0].socket, files[1].socket)
      #expect(stack.bind(listener, to: Endpoint(address: 0, port: 80, isIPv6: true)) == 0)
      #expect(stack.listen(listener, backlog: 1) == 0)
      #expect(stack.bind(client, to: Endpoint(address: 0, port: 0x1234)) == 0)
      #expect(stack.connect(client, to: Endpoint(address: stack.address, port: 80)) == 0)
      let rows = { (name: String) in
        (stack.procFile(name) ?? "").split(separator: "\n").dropFirst().map { line in
          [1, 2, 3, 9].map { line.split(separator: " ")[$0] }.joined(separator: " ")
        }
      }
      let (any, mapped) = (String(repeating: "0", count: 32), "0000000000000000FFFF00000100000A")
      #expect(rows("tcp") == ["0100000A:1234 0100000A:0050 01 \(files[1].inodeNumber)"])
      #expect(
        rows("tcp6") == [
          "\(any):0050 \(any):0000 0A \(files[0].inodeNumber)",
          "\(mapped):0050 \(mapped):1234 01 0",
        ])
      #expect(NetworkStack.procFiles.allSatisfy { stack.procFile($0) != nil })
      #expect(stack.procFile("unix") == nil)
      withExtendedLifetime(files) {}
    }
  }
#endif

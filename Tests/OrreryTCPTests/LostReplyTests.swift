#if os(Linux)
  import Testing

  import OrreryLinux
  @testable import OrreryTCP

  /// Which reply a middlebox loses or which request it holds, and how the client learns of that.
  struct LostReplyTests {
    /// A client and a server, with a middlebox before the server and a millisecond between them.
    private struct Talk {
      var link = StackLink()
      let box = Middlebox(names: ["n1", "n2"])
      let server: Connection
      let client: Connection
      /// How many of the next segments to the client are lost.
      var losses: Int = 0

      init() throws {
        let ends = try link.establish()
        (server, client) = (
          try #require(ends.server.connection), try #require(ends.client.connection)
        )
      }

      func arm(
        _ kind: ConnectionFault.Kind = .lostReply, pick: UInt64, request: String? = nil,
        entry: Int = 0
      ) {
        let fault = ConnectionFault(
          kind, entry: entry, peers: nil, port: nil, request: request, pick: pick)
        box.orders.append(Middlebox.Order(fault: fault))
      }

      mutating func wait(_ milliseconds: Int, isSyncing: Bool = false) {
        for _ in 0..<milliseconds {
          link.now += StackLink.millisecond
          for stack in link.stacks { stack.now = link.now }
          _ = box.act(on: link.stacks[0])
          for segment in box.takeSegments(
            of: link.stacks[0], hasWritten: false, isSyncing: isSyncing)
          {
            if losses > 0 { losses -= 1 } else { link.stacks[1].deliver(segment) }
          }
          for segment in link.stacks[1].takeSegments() where box.admit(segment) {
            link.stacks[0].deliver(segment)
          }
        }
      }

      /// Returns whether the reply has arrived.
      mutating func ask(_ request: [UInt8], reply: String, isSynced: Bool = false) -> Bool {
        client.write(request, wantsMore: false)
        wait(2)
        server.consume(server.incoming.count, at: link.now)
        wait(1, isSyncing: isSynced)
        server.write(Array(reply.utf8), wantsMore: false)
        wait(3)
        defer { client.consume(client.incoming.count, at: link.now) }
        return client.incoming.count == reply.utf8.count
      }
    }

    private static func encrypted(_ count: Int, _ round: Int) -> [UInt8] {
      [23, 3, 3, 0, UInt8(count)]
        + (0..<count).map { UInt8(truncatingIfNeeded: 37 * $0 + 91 * round) }
    }

    /// For how many of 20 picks the fault takes the rare request, which follows five frequent ones.
    private func hits(frequent: (Int) -> [UInt8], rare: (Int) -> [UInt8], isSynced: Bool) throws
      -> Int
    {
      try (1...20).count { pick in
        var talk = try Talk()
        for round in 0..<60 {
          if round == 12 { talk.arm(pick: UInt64(pick)) }
          let isRare = round % 6 == 5
          let request = isRare ? rare(round) : frequent(round)
          guard
            talk.ask(
              request, reply: isRare ? "+job number \(round)\r\n" : "*-1\r\n",
              isSynced: isRare && isSynced)
          else { return isRare }
        }
        return false
      }
    }

    @Test(arguments: [
      ("*1\r\n$4\r\nPING\r\n", "*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n"),
      ("BRPOP jobs\r\n", "BRPOP jobs\r\n"),
      ("GET /health HTTP/1.1\r\n\r\n", "POST /charges/7 HTTP/1.1\r\n\r\n"),
      ("Q\0\0\0AselECT 1\0", "Q\0\0\0\u{b}COMMIT\0"), ("anything new?\n", "transfer 5\n"),
    ])
    func `polls and heartbeats do not absorb it`(frequent: String, rare: String) throws {
      let count = try hits(
        frequent: { _ in Array(frequent.utf8) }, rare: { _ in Array(rare.utf8) }, isSynced: false)
      #expect(count >= 16)
    }

    @Test func `of encrypted requests it favours those that are synced`() throws {
      let count = try hits(
        frequent: { Self.encrypted(30, $0) }, rare: { Self.encrypted(90, $0) }, isSynced: true)
      #expect(count >= 14)
    }

    @Test(arguments: [(true, 135, false), (false, 250, false), (false, 135, true)])
    func `the record after a handshake is a reply only if it can be no ticket`(
      wantsTickets: Bool, length: Int, isReply: Bool
    ) throws {
      let hello: [UInt8] = [22, 3, 1, 0, 7, 1, 0, wantsTickets ? 45 : 44, 0, 2, 1, 1]
      let answer: [UInt8] = [22, 3, 3, 0, 41] + [UInt8](repeating: 0, count: 39) + [0x13, 1]
      var records = try #require(TLSRecords(openedBy: hello))
      let (finished, request) = (Self.encrypted(53, 0), Self.encrypted(90, 0))
      let first = records.write(answer + finished)
      let data = records.read(finished + request)
      let second = records.write(Self.encrypted(length, 0))
      #expect(!first && data == request && second == isReply)
    }

    @Test func `a strike names its own fault among two of one kind`() throws {
      var talk = try Talk()
      talk.arm(pick: 0, request: "SET", entry: 4)
      talk.arm(pick: 0, request: "GET", entry: 7)
      talk.arm(pick: 0, request: "DEL", entry: 9)
      _ = talk.ask(Array("GET mode\r\n".utf8), reply: "+OK\r\n")
      #expect(talk.box.strikes.map(\.entry) == [7])
    }

    @Test func `an interim answer is no reply`() throws {
      var talk = try Talk()
      talk.arm(pick: 0, request: "POST /pay")
      let head = Array("POST /pay HTTP/1.1\r\nExpect: 100-continue\r\n\r\n".utf8)
      let arrivals = [
        talk.ask(head, reply: "HTTP/1.1 100 Continue\r\n\r\n"),
        talk.ask(Array("sum=5".utf8), reply: "HTTP/1.1 200 OK\r\n\r\n"),
      ]
      #expect(arrivals == [true, false])
      #expect(talk.box.strikes.first?.text.hasPrefix(#"n1:80 answers "POST /pay" of n2"#) == true)
    }

    @Test func `a method of gRPC is hit by its indexed path, and no frame but its reply`() throws {
      var talk = try Talk()
      let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
      let literal = [0x44, 4] + Array("/Pay".utf8) + [0x5f, 16] + Array("application/grpc".utf8)
      let call = { (stream: UInt8, block: [UInt8]) -> [UInt8] in
        [0, 0, UInt8(block.count), 1, 5, 0, 0, 0, stream] + block
      }
      var arrivals = [talk.ask(preface + call(1, literal), reply: "\0\0\0\0\u{1}\0\0\0\u{1}")]
      talk.arm(pick: 0, request: "/Pay")
      arrivals += [
        talk.ask(call(3, [0xbf, 0xbe]), reply: "\0\0\u{8}\u{6}\0\0\0\0\012345678"),
        talk.ask([0, 0, 0, 4, 0, 0, 0, 0, 0], reply: "\0\0\0\u{1}\u{4}\0\0\0\u{3}"),
        talk.ask([0, 0, 0, 4, 1, 0, 0, 0, 0], reply: "\0\0\0\0\u{1}\0\0\0\u{3}"),
      ]
      #expect(arrivals == [true, true, true, false])
      #expect(talk.box.strikes.first?.text.hasPrefix(#"n1:80 answers "/Pay" of n2"#) == true)
    }

    /// A request of each decoded protocol, with a text that it has: gRPC, Kafka, MySQL, ZooKeeper, MQTT and AMQP.
    private static let requests: [(text: String, bytes: String)] = [
      (
        "/Pay",
        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\u{18}\u{1}\u{5}\0\0\0\u{1}D\u{4}/Pay_\u{10}application/grpc"
      ),
      ("EndTxn", "\0\0\0\u{1a}\0\u{1a}\0\0\0\0\0\u{7}\0\u{10}producer-of-test"),
      ("COMMIT", "\u{7}\0\0\0\u{3}COMMIT"),
      ("/lock", "\0\0\0\u{11}\0\0\0\u{1}\0\0\0\u{2}\0\0\0\u{5}/lock"),
      ("jobs", "2\u{b}\0\u{4}jobs\0\u{7}tea"),
      ("jobs", "\u{1}\0\u{1}\0\0\0\r\0<\0(\0\0\0\u{4}jobs\0"),
    ]

    @Test(arguments: requests.indices)
    func `a late request arrives whole, long after its client's reset`(index: Int) throws {
      var talk = try Talk()
      let request = Array(Self.requests[index].bytes.utf8)
      talk.arm(.lateRequest, pick: 0, request: Self.requests[index].text)
      talk.client.write(request, wantsMore: false)
      talk.wait(4_900)
      #expect(talk.server.incoming.isEmpty && talk.client.state == .closed)
      talk.wait(120)
      #expect(
        talk.server.state == .established && talk.server.incoming.bytes(atMost: .max) == request)
      talk.wait(100)
      #expect(talk.server.state == .closed && !talk.box.holdsResponse)
    }

    @Test func `the first request of a connection tells how to read the later ones`() throws {
      var talk = try Talk()
      let connect = Array("\u{10}\u{c}\0\u{4}MQTT\u{4}\u{2}\0\u{5}\0\0".utf8)
      var arrivals = [talk.ask(connect, reply: " \u{2}\0\0")]
      talk.arm(pick: 0)
      // A ping has no word, and its reply would be lost if nothing had said that it is one.
      arrivals += [
        talk.ask([0xc0, 0], reply: "ok"),
        talk.ask(Array("2\u{b}\0\u{4}jobs\0\u{7}tea".utf8), reply: "@\u{2}\0\u{7}"),
      ]
      #expect(arrivals == [true, true, false])
    }

    @Test func `the client learns of it although segments are lost, and the server later`() throws {
      var endings: [Bool] = []
      for pick: UInt64 in 1...12 {
        var talk = try Talk()
        talk.arm(pick: pick, request: "INCR k")
        talk.losses = 2
        let hasArrived = talk.ask(Array("*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n".utf8), reply: ":1\r\n")
        #expect(!hasArrived && talk.server.state == .established)
        talk.wait(1_500)
        #expect(
          talk.client.incoming.isEmpty && (talk.client.hasFin || talk.client.state == .closed))
        #expect(talk.server.state == .closed && talk.box.severances.isEmpty)
        endings.append(talk.client.hasFin)
      }
      #expect(endings.contains(true) && endings.contains(false))
    }
  }
#endif

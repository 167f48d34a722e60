#if os(Linux)
import OrreryLinux
package import OrreryPlatform

/// The messages of netlink sockets.
package enum Netlink {
  /// What a netlink socket has in place of an address and a port.
  package struct Binding {
    package let protocolNumber: Int32
    /// `SOCK_RAW` or `SOCK_DGRAM`, which are alike.
    package let type: Int32
    /// Zero until it is bound.
    package var port: UInt32 = 0
    package var groups: UInt32 = 0

    package init(protocolNumber: Int32, type: Int32) {
      self.protocolNumber = protocolNumber
      self.type = type
    }
  }

  /// An `nlmsghdr` with what follows it.
  struct Message {
    private static let headerSize: Int = 16

    let type: UInt16
    var flags: UInt16 = 0
    var sequence: UInt32 = 0
    var port: UInt32 = 0
    let body: [UInt8]

    /// Whether it has `NLM_F_REQUEST`, and is none of the control messages.
    var isRequest: Bool { flags & 1 != 0 && type >= 16 }
    var wantsAcknowledgement: Bool { flags & 4 != 0 }
    var wantsDump: Bool { flags & 0x300 != 0 }

    var bytes: [UInt8] {
      var all = [UInt8](integer: UInt32(Self.headerSize + body.count))
      all += [UInt8](integer: type) + [UInt8](integer: flags)
      all += [UInt8](integer: sequence) + [UInt8](integer: port)
      return Netlink.aligned(all + body)
    }

    /// Those in a datagram, up to the first that is malformed.
    static func all(in bytes: [UInt8]) -> [Message] {
      var (messages, start): ([Message], Int) = ([], 0)
      while case let length = Int(bytes.integer(UInt32.self, at: start)), length >= headerSize,
        length <= bytes.count - start
      {
        messages.append(
          Message(
            type: bytes.integer(UInt16.self, at: start + 4),
            flags: bytes.integer(UInt16.self, at: start + 6),
            sequence: bytes.integer(UInt32.self, at: start + 8),
            port: bytes.integer(UInt32.self, at: start + 12),
            body: Array(bytes[start + headerSize..<start + length])))
        start += (length + 3) & ~3
      }
      return messages
    }

    /// The value of an attribute, which are behind a fixed part of some size.
    func attribute(_ type: UInt16, behind size: Int) -> [UInt8]? {
      var start: Int = size
      while case let length = Int(body.integer(UInt16.self, at: start)), length >= 4,
        length <= body.count - start
      {
        if body.integer(UInt16.self, at: start + 2) == type {
          return Array(body[start + 4..<start + length])
        }
        start += (length + 3) & ~3
      }
      return nil
    }
  }

  /// What a request comes to.
  enum Reply {
    case one(Message)
    case dump([Message])
    case done
    case failure(Int32)
  }

  /// `SOL_NETLINK`.
  package static let level: Int32 = 270
  /// `NETLINK_ROUTE` and `NETLINK_SOCK_DIAG`.
  package static let (routing, diagnosis): (Int32, Int32) = (0, 4)
  /// `NLMSG_ERROR`, `NLMSG_DONE` and `NLM_F_MULTI`.
  private static let (error, done, isPart): (UInt16, UInt16, UInt16) = (2, 3, 2)

  private static func aligned(_ bytes: [UInt8]) -> [UInt8] {
    bytes.padded(to: (bytes.count + 3) & ~3)
  }

  static func attributes(_ all: [(type: UInt16, value: [UInt8])]) -> [UInt8] {
    all.flatMap { type, value -> [UInt8] in
      aligned([UInt8](integer: UInt16(4 + value.count)) + [UInt8](integer: type) + value)
    }
  }

  /// The datagrams that carry a reply to the socket with some port; each fits into a page.
  static func datagrams(of reply: Reply, to request: Message, at port: UInt32) -> [[UInt8]] {
    let encode = { (type: UInt16, flags: UInt16, body: [UInt8]) -> [UInt8] in
      Message(type: type, flags: flags, sequence: request.sequence, port: port, body: body).bytes
    }
    // `NLM_F_CAPPED`: an acknowledgement quotes only the header.
    let receipts: [[UInt8]] =
      request.wantsAcknowledgement
      ? [encode(error, 0x100, [0, 0, 0, 0] + request.bytes.prefix(16))] : []
    switch reply {
    case .done: return receipts
    case .failure(let code):
      return [encode(error, 0, [UInt8](integer: -code) + request.bytes)]
    case .one(let message): return [encode(message.type, 0, message.body)] + receipts
    case .dump(let messages):
      let parts: [UInt8] = messages.flatMap { encode($0.type, isPart, $0.body) }
      return (parts.isEmpty ? [] : [parts]) + [encode(done, isPart, [0, 0, 0, 0])]
    }
  }
}

extension NetworkStack {
  /// Gives a netlink socket a port; for zero the ID of its process, or if that is taken a negative number.
  package func bind(netlink socket: Socket, to wanted: UInt32, for process: pid_t) -> Int32 {
    guard let binding = socket.netlink else { return EINVAL }
    guard binding.port == 0 else { return wanted == binding.port ? 0 : EINVAL }
    let taken: [UInt32] = openSockets.compactMap(\.netlink)
      .filter { $0.protocolNumber == binding.protocolNumber }.map(\.port)
    guard wanted == 0 || !taken.contains(wanted) else { return EADDRINUSE }
    var port: UInt32 = wanted == 0 ? UInt32(process) : wanted
    while taken.contains(port) { port = port >> 31 == 0 ? UInt32(bitPattern: -4_097) : port - 1 }
    socket.netlink?.port = port
    return 0
  }

  /// The names of those routing requests that would make a change which is not simulated.
  package func refusals(in requests: [UInt8]) -> [String] {
    Netlink.Message.all(in: requests).filter(\.isRequest).compactMap(
      RoutingService(stack: self).refusal)
  }

  /// Queues the kernel's replies to what a bound netlink socket sends.
  ///
  /// The diagnosis of sockets fails as without its modules, after which `ss` reads the tables in `/proc`.
  package func answer(_ requests: [UInt8], of socket: Socket, isPrivileged: Bool) {
    guard let binding = socket.netlink else { return }
    let kernel = Endpoint(address: 0, port: 0)
    for request in Netlink.Message.all(in: requests) where request.isRequest {
      let reply: Netlink.Reply =
        binding.protocolNumber == Netlink.routing
        ? RoutingService(stack: self).reply(to: request, isPrivileged: isPrivileged)
        : .failure(ENOENT)
      for payload in Netlink.datagrams(of: reply, to: request, at: binding.port) {
        socket.add(Segment(kind: .datagram, source: kernel, destination: kernel, payload: payload))
      }
    }
  }
}
#endif

#if os(Linux)
import OrreryPlatform

extension CallTable {
  static let sockets: Section = Section(
    title: "Sockets",
    rows: [
      SystemCall(
        "socket", [.int, .bits, .int], probe: "unconnected", nodes: .refused(with: EACCES),
        servers: .partial(.immediate) {
          SocketCalls($0).create(family: $0[0], type: $0[1], protocol: $0[2])
        },
        note:
          "A node talks through stdin and stdout. A server has TCP and UDP over IPv4 and on `::1`, "
          + "`NETLINK_ROUTE`, and real Unix sockets."
      ),
      SystemCall(
        "bind", [.descriptor, .socketAddress, .int], probe: "binding",
        servers: .simulated(.immediate) { SocketCalls($0).bind($0[0], to: $0[1]) },
        note: "As in Docker, `ip_unprivileged_port_start` is 0, so any user may bind any port."),
      SystemCall(
        "listen", [.descriptor, .int], probe: "binding",
        servers: .simulated(.immediate) { SocketCalls($0).listen(on: $0[0], backlog: $0[1]) }),
      SystemCall(
        "connect", [.descriptor, .socketAddress, .int], probe: "connecting",
        servers: .simulated { SocketCalls($0).connect($0[0], to: $0[1]) },
        note: "Only the nodes of the run can be reached."),
      SystemCall(
        "accept", [.descriptor, .returnedAddress, .address], probe: "older_forms_of_calls",
        servers: .simulated {
          SocketCalls($0).accept(on: $0[0], naming: $0.addressBuffer(1), flags: 0)
        }),
      SystemCall(
        "accept4", [.descriptor, .returnedAddress, .address, .bits], probe: "connecting",
        servers: .simulated {
          SocketCalls($0).accept(on: $0[0], naming: $0.addressBuffer(1), flags: $0[3])
        }),
      SystemCall(
        "getsockname", [.descriptor, .returnedAddress, .address], probe: "connecting",
        servers: .simulated(.immediate) {
          SocketCalls($0).name($0[0], ofPeer: false, into: $0.addressBuffer(1))
        }),
      SystemCall(
        "getpeername", [.descriptor, .returnedAddress, .address], probe: "older_forms_of_calls",
        servers: .simulated(.immediate) {
          SocketCalls($0).name($0[0], ofPeer: true, into: $0.addressBuffer(1))
        }),
      SystemCall(
        "shutdown", [.descriptor, .int], probe: "socket_pair",
        all: .simulated { DescriptorCalls($0).shutDown($0[0], how: $0[1]) }),
      SystemCall(
        "setsockopt", [.descriptor, .int, .int, .sent, .int], probe: "timeouts",
        servers: .partial(.immediate) {
          SocketOptionCalls($0).set(on: $0[0], level: $0[1], name: $0[2], to: $0[3], length: $0[4])
        },
        note:
          "Options take the values that Linux takes; [not all of them act](node-network.md)."
      ),
      SystemCall(
        "getsockopt", [.descriptor, .int, .int, .address, .address], probe: "binding",
        servers: .partial(.immediate) {
          UserCalls($0).disguisingPeer(
            after: SocketOptionCalls($0).get(
              of: $0[0], level: $0[1], name: $0[2], into: $0[3], length: $0[4]))
        }, note: "`TCP_INFO` ends with `tcpi_total_retrans`. `SO_MEMINFO` and `SO_COOKIE` fail."),
      SystemCall(
        "sendto", [.descriptor, .sent, .long, .bits, .socketAddress, .int], probe: "socket_pair",
        all: .partial {
          TransferCalls($0).write(
            $0[0], from: .addressed($0.buffer(1), flags: $0[3], peer: $0.addressBuffer(4)))
        }, note: sendNote),
      SystemCall(
        "sendmsg", [.descriptor, .sentMessage, .bits], probe: "socket_pair",
        all: .partial { TransferCalls($0).write($0[0], from: .message($0[1], flags: $0[2])) },
        note: sendNote),
      SystemCall(
        "recvfrom", [.descriptor, .received, .long, .bits, .address, .address],
        probe: "socket_pair",
        all: .partial {
          TransferCalls($0).read(
            $0[0], into: .addressed($0.buffer(1), flags: $0[3], peer: $0.addressBuffer(4)))
        }, note: receiveNote),
      SystemCall(
        "recvmsg", [.descriptor, .receivedMessage, .bits], probe: "socket_pair",
        all: .partial { TransferCalls($0).read($0[0], into: .message($0[1], flags: $0[2])) },
        note: receiveNote),
      SystemCall(
        "sendmmsg", [.descriptor, .address, .int, .bits], probe: "batches_of_messages",
        servers: .partial {
          BatchCalls($0).send(through: $0[0], list: $0[1], count: $0[2], flags: $0[3])
        },
        note: "Only the first message waits for room."),
      SystemCall(
        "recvmmsg", [.descriptor, .address, .int, .bits, .timeSpec], probe: "batches_of_messages",
        servers: .partial {
          BatchCalls($0).receive(
            from: $0[0], list: $0[1], count: $0[2], flags: $0[3], timeout: $0[4])
        }, note: "With a timeout, or on a Unix socket, it waits only for the first message."),
    ])

  private static let sendNote: String =
    "Urgent data raises no `SIGURG`, and is ordinary data where HTTP faults apply."

  private static let receiveNote: String =
    "A simulated socket has no timestamps and no queue of errors. "
    + "On a Unix socket only `recvfrom` can wait for `MSG_WAITALL`."
}
#endif

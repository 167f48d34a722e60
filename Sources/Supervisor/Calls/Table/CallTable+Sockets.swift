#if os(Linux) && arch(x86_64)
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
          "A node talks through stdin and stdout. A server has TCP and UDP over IPv4, and real Unix sockets."
      ),
      SystemCall(
        "bind", [.descriptor, .socketAddress, .int], probe: "binding",
        servers: .partial(.immediate) { SocketCalls($0).bind($0[0], to: $0[1]) },
        note: "Any user may bind any port, and no connection keeps a port from being bound again."),
      SystemCall(
        "listen", [.descriptor, .int], probe: "binding",
        servers: .simulated(.immediate) { SocketCalls($0).listen(on: $0[0], backlog: $0[1]) }),
      SystemCall(
        "connect", [.descriptor, .socketAddress, .int], probe: "connecting",
        servers: .simulated { SocketCalls($0).connect($0[0], to: $0[1]) },
        note: "Only the nodes of the run can be reached."),
      SystemCall(
        "accept", [.descriptor, .returnedAddress, .address], probe: "older_forms_of_calls",
        servers: .partial {
          SocketCalls($0).accept(on: $0[0], naming: $0.addressBuffer(1), flags: 0)
        }, note: "A Unix socket's `SO_RCVTIMEO` is ignored."),
      SystemCall(
        "accept4", [.descriptor, .returnedAddress, .address, .bits], probe: "connecting",
        servers: .partial {
          SocketCalls($0).accept(on: $0[0], naming: $0.addressBuffer(1), flags: $0[3])
        }, note: "A Unix socket's `SO_RCVTIMEO` is ignored."),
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
          "Every option but those of IPv6 is accepted; [few of them act](programs.md#the-network)."),
      SystemCall(
        "getsockopt", [.descriptor, .int, .int, .address, .address], probe: "binding",
        servers: .partial(.immediate) {
          SocketOptionCalls($0).get(
            of: $0[0], level: $0[1], name: $0[2], into: $0[3], length: $0[4])
        }, note: "`TCP_INFO` fails, and an unknown option reads as zero."),
      SystemCall(
        "sendto", [.descriptor, .sent, .long, .bits, .socketAddress, .int], probe: "socket_pair",
        all: .partial {
          WriteCalls($0).write(
            $0[0], from: .addressed($0.buffer(1), flags: $0[3], peer: $0.addressBuffer(4)))
        }, note: sendNote),
      SystemCall(
        "sendmsg", [.descriptor, .sentMessage, .bits], probe: "socket_pair",
        all: .partial { WriteCalls($0).write($0[0], from: .message($0[1], flags: $0[2])) },
        note: sendNote),
      SystemCall(
        "recvfrom", [.descriptor, .received, .long, .bits, .address, .address],
        probe: "socket_pair",
        all: .partial {
          ReadCalls($0).read(
            $0[0], into: .addressed($0.buffer(1), flags: $0[3], peer: $0.addressBuffer(4)))
        }, note: receiveNote),
      SystemCall(
        "recvmsg", [.descriptor, .receivedMessage, .bits], probe: "socket_pair",
        all: .partial { ReadCalls($0).read($0[0], into: .message($0[1], flags: $0[2])) },
        note: receiveNote),
      SystemCall(
        "sendmmsg", [.descriptor, .address, .int, .bits], probe: "calls_that_a_kernel_may_lack",
        servers: .refused(with: ENOSYS)),
      SystemCall(
        "recvmmsg", [.descriptor, .address, .int, .bits, .timeSpec],
        probe: "calls_that_a_kernel_may_lack", servers: .refused(with: ENOSYS)
      ),
    ])

  private static let sendNote: String =
    "There is no urgent data. A simulated socket, timerfd or signalfd cannot be passed to another process."

  private static let receiveNote: String =
    "A simulated socket has no control messages. On a Unix socket the wait of `MSG_WAITALL` is not simulated."
}
#endif

#if os(Linux)
import OrreryPlatform
import OrreryTCP

/// A simulated TCP, UDP or netlink socket as an open file.
///
/// The program's real descriptor for it is an unconnected Unix socket, so that an untrapped system call reaches
/// nothing.
final class SocketFile: SimulatedFile, @unchecked Sendable {
  let socket: Socket
  let stack: NetworkStack
  var isBlocking: Bool
  var polls: PollStreak = PollStreak()

  init(_ socket: Socket, in stack: NetworkStack, isBlocking: Bool) {
    self.socket = socket
    self.stack = stack
    self.isBlocking = isBlocking
    stack.open(socket)
  }

  deinit { stack.close(socket) }

  var events: Int32 { socket.events }
  /// The inode number under which the socket appears in `/proc/net`.
  var inodeNumber: Int { socket.inode }
  var isSocket: Bool { true }

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    SocketTransfers(call).receive(from: self, into: access.transfer)
  }

  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    SocketTransfers(call).send(access.transfer, through: self)
  }

  func peek(at end: CopyEnd, atMost limit: Int, in call: CallContext) -> [UInt8]? {
    socket.connection?.incoming.bytes(atMost: limit) ?? []
  }

  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    call.clock.noteOutput()
    return SocketTransfers(call).send(through: self, flags: MSG_DONTWAIT) { start, limit in
      (Array(bytes[start...].prefix(limit)), start + limit < bytes.count)
    }
  }
}
#endif

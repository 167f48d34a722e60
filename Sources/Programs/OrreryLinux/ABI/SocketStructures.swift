#if os(Linux)
package import OrreryPlatform

/// `sockaddr_in`; every other address begins with its family too.
package struct SocketAddress: BitwiseCopyable {
  package let family: UInt16
  /// The port in network byte order; in a `sockaddr_un`, the path begins here.
  package let port: UInt16
  package let address: UInt32
  var padding: (UInt32, UInt32) = (0, 0)
}

/// Linux's `msghdr`, the argument of `sendmsg` and `recvmsg`.
package struct MessageHeader: BitwiseCopyable {
  package let name: Pointer<SocketAddress>
  package let nameLength: UInt32
  let padding: UInt32
  package let vectors: Pointer<IOVector>
  package let vectorCount: Int
  package let control: Pointer<UInt8>
  package var controlLength: Int
  package var flags: Int32
  let lastPadding: UInt32
}

/// A `cmsghdr` with its data.
package struct ControlMessage {
  private static let headerSize: Int = 16

  package let level: Int32
  package let type: Int32
  package let data: [UInt8]
  /// The offset of the message's data in the buffer that it was read from.
  package var offset: Int

  package init(level: Int32, type: Int32, data: [UInt8], offset: Int = 0) {
    self.level = level
    self.type = type
    self.data = data
    self.offset = offset
  }

  /// Whether it is `SCM_CREDENTIALS`, whose data begins with the ID of a process.
  package var hasCredentials: Bool { level == SOL_SOCKET && type == 2 && data.count >= 12 }

  /// The descriptors that the message passes; empty unless it is `SCM_RIGHTS`.
  package var descriptors: [Int32] {
    guard level == SOL_SOCKET, type == 1 else { return [] }
    return (0..<data.count / 4).map { data.integer(Int32.self, at: 4 * $0) }
  }

  /// Parses the control messages in a buffer, up to the first that is malformed.
  package static func all(in bytes: [UInt8]) -> [ControlMessage] {
    var (messages, start): ([ControlMessage], Int) = ([], 0)
    while case let length = bytes.integer(Int.self, at: start), length >= headerSize,
      length <= bytes.count - start
    {
      messages.append(
        ControlMessage(
          level: bytes.integer(Int32.self, at: start + 8),
          type: bytes.integer(Int32.self, at: start + 12),
          data: Array(bytes[start + headerSize..<start + length]), offset: start + headerSize))
      start += (length + 7) & ~7
    }
    return messages
  }

  /// Encodes control messages into at most `room` bytes, and says whether any was cut short.
  package static func bytes(of messages: [ControlMessage], atMost room: Int) -> (
    bytes: [UInt8], isCut: Bool
  ) {
    var (bytes, isCut): ([UInt8], Bool) = ([], false)
    for message in messages {
      let (whole, left): (Int, Int) = (headerSize + message.data.count, room - bytes.count)
      isCut = isCut || left < whole
      guard left >= headerSize else { continue }
      let head: [UInt8] =
        [UInt8](integer: min(whole, left)) + [UInt8](words: [message.level, message.type])
      bytes += (head + message.data).padded(to: (whole + 7) & ~7).prefix(left)
    }
    return (bytes, isCut)
  }
}

/// Linux's `f_owner_ex`, the process or group that gets a file's `SIGIO`.
package struct FileOwner: BitwiseCopyable {
  /// `F_OWNER_PID` and `F_OWNER_PGRP`.
  package static let (process, group): (Int32, Int32) = (1, 2)

  package let kind: Int32
  package let identifier: pid_t

  package init(kind: Int32, identifier: pid_t) {
    self.kind = kind
    self.identifier = identifier
  }

  /// The owner's ID as `F_GETOWN` returns it, which is negative for a process group.
  package var signed: pid_t { kind == Self.group ? -identifier : identifier }

  package init(signed: pid_t) {
    kind = signed < 0 ? Self.group : Self.process
    identifier = signed < 0 ? 0 &- signed : signed
  }
}

/// Linux's `mmsghdr`, one message of `sendmmsg` or `recvmmsg`.
package struct BatchEntry: BitwiseCopyable {
  let header: MessageHeader
  package let length: UInt32
  let padding: UInt32
}

/// Linux's `ucred`, the process and user at the other end of a Unix socket.
package struct PeerCredentials: BitwiseCopyable {
  package let process: pid_t
  let user: uid_t
  let group: gid_t
}
#endif

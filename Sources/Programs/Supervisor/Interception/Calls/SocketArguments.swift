#if os(Linux)
import OrreryLinux
import OrreryPlatform
import OrreryTCP

extension Endpoint {
  /// Reads a `sockaddr_in` or `sockaddr_in6`; nil for any other family, or a bad address.
  init?(at pointer: Pointer<SocketAddress>, in thread: TracedThread) {
    guard let head = thread.read(pointer) else { return nil }
    let start: Pointer<UInt8> = pointer.cast()
    if head.family == AF_INET {
      self.init(address: head.address.bigEndian, port: head.port.bigEndian)
    } else if head.family == AF_INET6, let bytes = thread.read(16, at: start.advanced(by: 8)) {
      self.init(ipv6: bytes, port: head.port.bigEndian)
    } else {
      return nil
    }
  }
}

/// A program's buffer for a socket address that a call returns, and the pointer to its size, which receives the
/// address's length.
struct AddressBuffer {
  let address: Pointer<SocketAddress>
  let length: Pointer<UInt32>

  init(_ address: Pointer<SocketAddress>, length: Pointer<UInt32>) {
    self.address = address
    self.length = length
  }

  /// Writes as much of a socket address as fits, and its full length; returns false for a null or bad pointer.
  @discardableResult
  func fill(with bytes: [UInt8], in thread: TracedThread) -> Bool {
    guard !address.isNull, let room = thread.read(length) else { return false }
    return thread.write(all: Array(bytes.prefix(Int(room))), to: address.cast())
      && thread.write(UInt32(bytes.count), to: length)
  }
}

extension Transfer {
  /// The address of the control messages of `sendmsg` or `recvmsg` in the program's memory; nil if there is no room for
  /// any.
  func controlBuffer(in thread: TracedThread) -> Pointer<UInt8>? {
    guard case .message(let pointer, _) = self, let header = thread.read(pointer),
      header.controlLength > 0, !header.control.isNull
    else { return nil }
    return header.control
  }

  /// The control messages that `sendmsg` is given, or that `recvmsg` has returned.
  func controlMessages(in thread: TracedThread) -> [ControlMessage] {
    guard case .message(let pointer, _) = self, let header = thread.read(pointer),
      (1...1 << 17).contains(header.controlLength)
    else { return [] }
    return ControlMessage.all(in: thread.read(header.controlLength, at: header.control) ?? [])
  }
}
#endif

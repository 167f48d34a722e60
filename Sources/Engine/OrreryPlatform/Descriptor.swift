/// A file descriptor that is closed with its owner.
package final class Descriptor: Sendable {
  package let number: Int32

  package init(owning number: Int32) {
    self.number = number
  }

  deinit { close(number) }

  /// A new pipe; children inherit neither end unless it is handed to them.
  package static func pipe() throws(ProcessError) -> (reading: Descriptor, writing: Descriptor) {
    var ends: [Int32] = [-1, -1]
    guard OrreryPlatform.pipe(&ends) == 0 else {
      throw ProcessError("cannot create a pipe", code: errno)
    }
    return closedOnExec(ends)
  }

  /// Two connected stream sockets, likewise.
  package static func socketPair() throws(ProcessError) -> (Descriptor, Descriptor) {
    var ends: [Int32] = [-1, -1]
    #if canImport(Darwin)
      let type = streamSocket
    #else
      // Another thread may start a child before `fcntl` has run.
      let type = streamSocket | Int32(SOCK_CLOEXEC.rawValue)
    #endif
    guard socketpair(AF_UNIX, type, 0, &ends) == 0 else {
      throw ProcessError("cannot create a socket pair", code: errno)
    }
    return closedOnExec(ends)
  }

  private static func closedOnExec(_ ends: [Int32]) -> (Descriptor, Descriptor) {
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    return (Descriptor(owning: ends[0]), Descriptor(owning: ends[1]))
  }

  private static var streamSocket: Int32 {
    #if canImport(Darwin)
      SOCK_STREAM
    #else
      Int32(SOCK_STREAM.rawValue)
    #endif
  }

  package var status: stat {
    var status = stat()
    fstat(number, &status)
    return status
  }

  package var isBlocking: Bool { fcntl(number, F_GETFL) & O_NONBLOCK == 0 }

  /// Whether it is a socket of datagrams or packets.
  package var keepsMessageBounds: Bool {
    var (type, size) = (Int32(0), socklen_t(4))
    return getsockopt(number, SOL_SOCKET, SO_TYPE, &type, &size) == 0 && type != Self.streamSocket
  }

  /// Reads from a descriptor up to its end, or until it has given so many bytes.
  package static func read(_ number: Int32, atMost limit: Int = .max) throws(ProcessError)
    -> [UInt8]
  {
    var (bytes, chunk) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
    while bytes.count < limit {
      let count = OrreryPlatform.read(number, &chunk, min(chunk.count, limit - bytes.count))
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw ProcessError("cannot read", code: errno) }
      guard count > 0 else { break }
      bytes += chunk[..<count]
    }
    return bytes
  }

  /// Which of some `poll` events it has now, with errors and hang-ups.
  package func ready(for events: Int32) -> Int32 {
    var request = pollfd(fd: number, events: Int16(truncatingIfNeeded: events), revents: 0)
    while poll(&request, 1, 0) < 0, errno == EINTR {}
    return Int32(request.revents)
  }
}

#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension Descriptor {
  /// The socket's `SO_RCVTIMEO` or `SO_SNDTIMEO`; nil if that is not set, or this is no socket.
  func timeout(_ option: Int32) -> RawDuration? {
    var (time, size) = (timeval(), socklen_t(MemoryLayout<timeval>.size))
    guard getsockopt(number, SOL_SOCKET, option, &time, &size) == 0 else { return nil }
    let span = Int64(min(time.tv_sec, 1 << 30) * 1_000_000_000 + time.tv_usec * 1_000)
    return span == 0 ? nil : span
  }

  /// Whether the descriptor is a listening socket.
  var isListening: Bool {
    var (value, size) = (Int32(0), socklen_t(4))
    return getsockopt(number, SOL_SOCKET, SO_ACCEPTCONN, &value, &size) == 0 && value != 0
  }

  /// How many bytes of a pipe or socket wait to be read.
  var unreadCount: Int {
    var count: Int32 = 0
    _ = ioctl(number, UInt(Linux.Request.countUnread.rawValue), &count)
    return Int(count)
  }

  /// The access mode and status flags of the open file, as `F_GETFL` gives them.
  var flags: Int32 { fcntl(number, F_GETFL) }

  /// Whether two descriptors refer to the same open file description.
  ///
  /// It flips a status flag of one and looks at the other, since not every kernel has `kcmp`.
  func isSameOpenFile(as other: Descriptor) -> Bool {
    let flags: Int32 = fcntl(number, F_GETFL)
    guard fcntl(other.number, F_GETFL) == flags else { return false }
    _ = fcntl(number, F_SETFL, flags ^ O_NONBLOCK)
    defer { _ = fcntl(number, F_SETFL, flags) }
    return fcntl(other.number, F_GETFL) != flags
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension Descriptor {
  /// `SO_RCVTIMEO` or `SO_SNDTIMEO` in nanoseconds; nil if it is not set, or this is no socket.
  func timeout(_ option: Int32) -> RawDuration? {
    var (time, size) = (timeval(), socklen_t(MemoryLayout<timeval>.size))
    guard getsockopt(number, SOL_SOCKET, option, &time, &size) == 0 else { return nil }
    let span = Int64(min(time.tv_sec, 1 << 30) * 1_000_000_000 + time.tv_usec * 1_000)
    return span == 0 ? nil : span
  }

  /// Whether it is a socket that listens.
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

  /// The access mode and status flags of its open file.
  var flags: Int32 { fcntl(number, F_GETFL) }

  /// Whether a change of one's status flags shows in the other; `kcmp` would tell too, but not every kernel has it.
  func isSameOpenFile(as other: Descriptor) -> Bool {
    let flags: Int32 = fcntl(number, F_GETFL)
    guard fcntl(other.number, F_GETFL) == flags else { return false }
    _ = fcntl(number, F_SETFL, flags ^ O_NONBLOCK)
    defer { _ = fcntl(number, F_SETFL, flags) }
    return fcntl(other.number, F_GETFL) != flags
  }
}
#endif

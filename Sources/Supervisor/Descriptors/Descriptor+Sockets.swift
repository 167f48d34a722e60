#if os(Linux) && arch(x86_64)
import OrreryPlatform

extension Descriptor {
  /// `SO_RCVTIMEO` or `SO_SNDTIMEO` in nanoseconds; nil if it is not set, or this is no socket.
  func timeout(_ option: Int32) -> Int64? {
    var (time, size) = (timeval(), socklen_t(MemoryLayout<timeval>.size))
    guard getsockopt(number, SOL_SOCKET, option, &time, &size) == 0 else { return nil }
    let span = Int64(min(time.tv_sec, 1 << 30) * 1_000_000_000 + time.tv_usec * 1_000)
    return span == 0 ? nil : span
  }
}
#endif

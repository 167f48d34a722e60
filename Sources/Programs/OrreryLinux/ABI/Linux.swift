#if os(Linux)
/// The constants of Linux that Swift's C library lacks, or has with an unwieldy type.
package enum Linux {
  /// The highest signal number, `_NSIG`.
  package static let lastSignal: Int32 = 64
  /// The wait option `__WALL`, which selects threads as well as child processes.
  package static let allChildren: Int32 = 0x4000_0000
  /// `P_PID`, with which `waitid` selects one child by its ID.
  package static let oneChild: Int32 = 1
  /// `TIMER_ABSTIME` and `TFD_TIMER_ABSTIME`, which make a timer's time an instant and not a delay.
  package static let absoluteTime: Int = 1
  /// `ITIMER_REAL`, the interval timer that counts real time and sends SIGALRM.
  package static let realTimer: Int32 = 0

  /// `MAP_FIXED_NOREPLACE` and `MAP_DROPPABLE`.
  package static let (mapsIfFree, droppable): (Int32, Int32) = (0x10_0000, 8)
  /// `MREMAP_MAYMOVE` and `MREMAP_FIXED`.
  package static let (mayMove, movesToAddress): (Int, Int) = (1, 2)

  /// `O_PATH`, which opens a descriptor that only names a file.
  package static let pathOnly: Int32 = 0x20_0000
  /// `__O_TMPFILE`.
  package static let temporaryFile: Int32 = 0x40_0000
  /// `RENAME_NOREPLACE` and `RENAME_EXCHANGE`.
  package static let (noReplace, exchange): (Int32, Int32) = (1, 2)
  /// `FALLOC_FL_KEEP_SIZE`.
  package static let keepSize: Int32 = 1
  /// `CLOSE_RANGE_CLOEXEC`, with which `close_range` only marks descriptors to be closed at exec.
  package static let onlyMarks: Int = 4
  /// The most buffers in one vectored read or write, `UIO_MAXIOV`.
  package static let mostVectors: Int = 1_024

  /// `SOCK_STREAM`, `SOCK_DGRAM` and `SOCK_TYPE_MASK`.
  package static let (stream, datagram, socketTypeMask): (Int32, Int32, Int32) = (1, 2, 0xf)
  /// `IPPROTO_IP`, `IPPROTO_TCP`, `IPPROTO_UDP` and `IPPROTO_IPV6`.
  package static let (ip, tcp, udp, ipv6): (Int32, Int32, Int32, Int32) = (0, 6, 17, 41)
  /// `EPOLL_CTL_ADD`, `EPOLL_CTL_DEL` and `EPOLL_CTL_MOD`.
  package static let (addInterest, removeInterest, changeInterest): (Int32, Int32, Int32) = (
    1, 2, 3
  )

  /// The requests of `ioctl` that matter to a real server.
  package enum Request: Int32 {
    /// `TIOCOUTQ`, `FIONREAD` and `FIONBIO`.
    case countUnsent = 0x5411, countUnread = 0x541b, setNonBlocking = 0x5421
    /// `FICLONE` and `FICLONERANGE`.
    case clone = 0x4004_9409, cloneRange = 0x4020_940d
  }
}
#endif

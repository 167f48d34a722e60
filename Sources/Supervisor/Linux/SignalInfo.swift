#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// `siginfo_t`, with the fields of signals from processes, timers and children.
struct SignalInfo: BitwiseCopyable {
  /// `SI_USER`, `SI_TIMER` and `SI_TKILL`.
  static let (ofKill, ofTimer, ofThreadKill): (Int32, Int32, Int32) = (0, -2, -6)

  var signal: Int32 = 0
  var error: Int32 = 0
  var code: Int32 = 0
  var padding: Int32 = 0
  /// The process that sent it, the child that it is about, or its timer.
  var sender: Int32 = 0
  var userOrOverrun: Int32 = 0
  /// What was sent with it; the status of a child is its lower half.
  var value: Int64 = 0
  var childUserTime: Int64 = 0
  var childSystemTime: Int64 = 0
  var rest: InlineArray<10, Int64> = InlineArray(repeating: 0)

  var isAboutChild: Bool { signal == SIGCHLD && code > 0 }
}

/// `signalfd_siginfo`.
struct SignalRecord: BitwiseCopyable {
  let signal: Int32
  let error: Int32
  let code: Int32
  private(set) var sender: Int32 = 0
  private(set) var user: Int32 = 0
  private(set) var descriptor: Int32 = 0
  private(set) var timer: Int32 = 0
  private(set) var band: Int32 = 0
  private(set) var overrun: Int32 = 0
  private(set) var trap: Int32 = 0
  private(set) var status: Int32 = 0
  private(set) var integer: Int32 = 0
  private(set) var pointer: Int64 = 0
  private var rest: InlineArray<9, Int64> = InlineArray(repeating: 0)

  init(_ info: SignalInfo) {
    (signal, error, code) = (info.signal, info.error, info.code)
    if code == SignalInfo.ofTimer {
      (timer, overrun) = (info.sender, info.userOrOverrun)
    } else {
      (sender, user) = (info.sender, info.userOrOverrun)
    }
    if info.isAboutChild {
      status = Int32(truncatingIfNeeded: info.value)
    } else {
      (integer, pointer) = (Int32(truncatingIfNeeded: info.value), info.value)
    }
  }
}

/// `sigevent`.
struct SignalEvent: BitwiseCopyable {
  /// `SIGEV_NONE` and `SIGEV_THREAD_ID`.
  static let (silent, toThread): (Int32, Int32) = (1, 4)

  let value: Int64
  let signal: Int32
  var notification: Int32 = 0
  var thread: pid_t = 0
  var padding: InlineArray<11, Int32> = InlineArray(repeating: 0)
}
#endif

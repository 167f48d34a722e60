#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The system calls that the supervisor traps, by their numbers on x86-64.
enum SystemCall: Int, CaseIterable {
  case read = 0, write = 1, close = 3, poll = 7, pread = 17, readv = 19, writev = 20
  case select = 23, yield = 24, dup2 = 33, pause = 34, nanosleep = 35, getitimer = 36, alarm = 37
  case setitimer = 38, getpid = 39, sendto = 44, recvfrom = 45, sendmsg = 46, recvmsg = 47
  case shutdown = 48, exit = 60, wait4 = 61, kill = 62, gettimeofday = 96, getrusage = 98
  case sysinfo = 99, times = 100, getppid = 110, sigtimedwait = 128, sigsuspend = 130
  case tkill = 200, time = 201, futex = 202, getAffinity = 204, clockGettime = 228
  case clockGetres = 229, clockNanosleep = 230, epollWait = 232, epollControl = 233, tgkill = 234
  case waitid = 247, pselect = 270, ppoll = 271, epollPwait = 281, dup3 = 292, getcpu = 309
  case getrandom = 318, closeRange = 436, epollPwait2 = 441

  /// Whether a loop of nothing but such calls is busy waiting.
  var isPolling: Bool {
    switch self {
    case .clockGettime, .gettimeofday, .time, .yield: true
    default: false
    }
  }

  /// The calls that the filter answers by itself, each with an errno or with success.
  private static let refused: [(numbers: [Int], code: Int32)] = [
    // socket: nodes talk through the simulated network alone.
    ([41], EACCES),
    // fsync, fdatasync, sync, syncfs: no power is lost. setpgid, setsid: all stay in one process group.
    // sched_setaffinity: there is one processor.
    ([74, 75, 162, 306, 109, 112, 203], 0),
    // sendfile, splice, tee, vmsplice, copy_file_range: they would bypass the emulation of pipes.
    ([40, 275, 276, 278, 326], ENOSYS),
    // timer_create, timerfd_create: real time. rseq: the real processor. io_uring_setup, pidfd_open,
    // futex_waitv: waits that are not simulated.
    ([222, 283, 334, 425, 434, 449], ENOSYS),
    // signalfd, signalfd4: only their owner can poll them. rt_sigqueueinfo, rt_tgsigqueueinfo,
    // pidfd_send_signal: signals that we would not see.
    ([282, 289, 129, 297, 424], ENOSYS),
  ]

  /// The seccomp filter, as `sock_filter` instructions; calls that it does not name run as they are.
  static let filter: [UInt] = {
    let (trace, fail, allow, killProcess) = (0x7ff0_0000, 0x5_0000, 0x7fff_0000, 0x8000_0000)
    let load = { (offset: Int) in UInt(0x20 | offset << 32) }
    let skipUnless = { (value: Int) in UInt(0x15 | 1 << 24) | UInt(value) << 32 }
    let skipIf = { (value: Int) in UInt(0x15 | 1 << 16) | UInt(value) << 32 }
    let answer = { (action: Int) in UInt(0x06) | UInt(action) << 32 }
    let actions =
      allCases.map { ($0.rawValue, trace) }
      + refused.flatMap { group in group.numbers.map { ($0, fail | Int(group.code)) } }
    // Programs for another architecture number their calls differently.
    let architecture = [load(4), skipIf(0xc000_003e), answer(killProcess)]
    return architecture + [load(0)] + actions.flatMap { [skipUnless($0), answer($1)] }
      + [answer(allow)]
  }()
}

/// What becomes of a trapped call.
enum Treatment {
  /// The kernel executes it; it is known not to wait.
  case execute
  /// It is skipped, and returns this.
  case answer(Int)
  /// The thread stays at its stop; the call is decided again when the wait may be over.
  case hold(TracedThread.Wait)
  /// The same until the world's time has caught up with the program's.
  case postpone

  static func failure(_ code: Int32) -> Treatment { .answer(-Int(code)) }
}
#endif

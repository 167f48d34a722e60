#if os(Linux) && arch(x86_64)
import CSupervisor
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
  case sigqueue = 129, tgsigqueue = 297, signalfd = 282, signalfd4 = 289
  case timerCreate = 222, timerSet = 223, timerGet = 224, timerOverrun = 225, timerDelete = 226
  case timerfdCreate = 283, timerfdSet = 286, timerfdGet = 287
  case open = 2, dup = 32, fcntl = 72, flock = 73, openat = 257
  case getpgrp = 111, getpgid = 121, getsid = 124, gettid = 186
  case getPriority = 140, setPriority = 141, setParameters = 142, getParameters = 143
  case setScheduler = 144, getScheduler = 145, prlimit = 302
  case setAttributes = 314, getAttributes = 315, execve = 59, execveat = 322
  /// Any `HostCall`, by whether it is immediate.
  case ofHost = -100, ofHostAtOnce = -101

  /// Whether a loop of nothing but such calls is busy waiting.
  var isPolling: Bool {
    switch self {
    case .clockGettime, .gettimeofday, .time, .yield: true
    default: false
    }
  }

  /// Whether it is decided at once: it takes no time, and no other thread runs unless it has to wait.
  ///
  /// So trapping one more such call changes no run.
  var isImmediate: Bool {
    switch self {
    case .open, .openat, .dup, .fcntl, .flock, .getpgrp, .getpgid, .getsid, .gettid, .execve,
      .execveat, .ofHostAtOnce:
      true
    default: placeOfIdentifier != nil
    }
  }

  /// The argument that names a process or thread, if nothing else about the call is simulated.
  var placeOfIdentifier: Int? {
    switch self {
    case .getPriority, .setPriority: 1
    case .setParameters, .getParameters, .setScheduler, .getScheduler, .prlimit, .setAttributes,
      .getAttributes:
      0
    default: nil
    }
  }

  /// The calls that fail because they are not simulated; a finding names those that a node has made.
  static let refusals: [Int: (name: String, code: Int32)] = [
    // Nodes talk through the simulated network alone.
    41: ("socket", EACCES),
    // They would bypass the emulation of pipes.
    40: ("sendfile", ENOSYS), 275: ("splice", ENOSYS), 276: ("tee", ENOSYS),
    278: ("vmsplice", ENOSYS), 326: ("copy_file_range", ENOSYS),
    // Waits and signals that we would not see.
    425: ("io_uring_setup", ENOSYS), 434: ("pidfd_open", ENOSYS), 449: ("futex_waitv", ENOSYS),
    424: ("pidfd_send_signal", ENOSYS),
  ]

  /// The calls that the filter answers by itself, each with an errno or with success.
  static let fixedAnswers: [Int: Int32] = [
    // fsync, fdatasync, sync, syncfs: no power is lost.
    74: 0, 75: 0, 162: 0, 306: 0,
    // setpgid, setsid: all stay in one process group. sched_setaffinity: there is one processor.
    109: 0, 112: 0, 203: 0,
    // rseq would tell the real processor. glibc tries it in every thread, and does without.
    334: ENOSYS,
  ]

  /// The seccomp filter, as `sock_filter` instructions; calls that it does not name run as they are.
  static let filter: [UInt] = makeFilter(alsoTracing: [])
  static let filterOfServers: [UInt] = makeFilter(alsoTracing: HostCall.allCases)

  private static func makeFilter(alsoTracing others: [HostCall]) -> [UInt] {
    let (trace, fail, allow, killProcess) = (0x7ff0_0000, 0x5_0000, 0x7fff_0000, 0x8000_0000)
    let load = { (offset: Int) in UInt(0x20 | offset << 32) }
    let skipUnless = { (value: Int) in UInt(0x15 | 1 << 24) | UInt(value) << 32 }
    let skipIf = { (value: Int) in UInt(0x15 | 1 << 16) | UInt(value) << 32 }
    let answer = { (action: Int) in UInt(0x06) | UInt(action) << 32 }
    let numbers: [Int] = allCases.map(\.rawValue).filter { $0 >= 0 } + refusals.keys
    let traced: [(Int, Int)] = (numbers + others.filter { $0 != .mmap }.map(\.rawValue)).map {
      ($0, trace)
    }
    let actions: [(Int, Int)] = traced + fixedAnswers.map { ($0, fail | Int($1)) }
    // Programs for another architecture number their calls differently.
    let architecture = [load(4), skipIf(0xc000_003e), answer(killProcess)]
    // Of mmap, only a call with MAP_SHARED among its flags matters.
    let skipUnlessShared: UInt = 0x45 | 1 << 24 | 1 << 32
    let shared: [UInt] = [
      skipIf(HostCall.mmap.rawValue), answer(allow), load(40), skipUnlessShared, answer(trace),
    ]
    // The exec that starts a program comes before its tracer is ready, and is marked in a spare argument.
    let start: [UInt] = [load(56), skipUnless(Int(ORRERY_FIRST_EXEC)), answer(allow), load(0)]
    let isStart: [UInt] = [load(0), UInt(0x15 | start.count << 24) | UInt(execveat.rawValue) << 32]
    return architecture + isStart + start + actions.flatMap { [skipUnless($0), answer($1)] }
      + (others.contains(.mmap) ? shared : []) + [answer(allow)]
  }
}

/// What becomes of a trapped call.
enum Treatment {
  /// The kernel executes it; it is known not to wait.
  case execute
  /// The kernel executes it, or another call, with some arguments replaced; `finish` maps the result.
  case rewrite(call: Int? = nil, arguments: [Int: Int] = [:], finish: (Int) -> Int = { $0 })
  /// It is skipped, and returns this.
  case answer(Int)
  /// A signal ends its wait: it begins again after a handler with `SA_RESTART`, or after any.
  case interrupt(restartsAlways: Bool = false)
  /// The thread stays at its stop; the call is decided again when the wait may be over.
  case hold(TracedThread.Wait)
  /// The same until the world's time has caught up with the program's.
  case postpone

  static func failure(_ code: Int32) -> Treatment { .answer(-Int(code)) }
}
#endif

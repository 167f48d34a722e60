#if os(Linux)
import CSupervisor

/// The system calls that the supervisor makes itself, looks for, or puts in place of a program's.
package enum RealCall: Int {
  case open = 2
  case close = 3
  case map = 9
  case unmap = 11
  case signalAction = 13
  case remap = 25
  /// `mincore`.
  case residentPages = 27
  case advise = 28
  /// `shmctl`.
  case controlSegment = 31
  case pause = 34
  case nanosleep = 35
  case socket = 41
  case receiveMessage = 47
  case bind = 49
  case listen = 50
  case socketPair = 53
  case clone = 56
  case exit = 60
  case wait = 61
  case controlSemaphores = 66
  /// `msgctl`.
  case controlQueue = 71
  case controlFile = 72
  case lockFile = 73
  case changeDirectory = 80
  case unlink = 87
  case changeMode = 90
  case getTimeOfDay = 96
  case ptrace = 101
  /// `setpgid`.
  case setGroup = 109
  case takeSignal = 128
  case queueSignal = 129
  case signalStack = 131
  case personality = 135
  case getPriority = 140
  /// `mlock`.
  case lockMemory = 149
  case control = 157
  case getThread = 186
  /// `lgetxattr`.
  case getAttribute = 192
  /// `llistxattr`.
  case listAttributes = 195
  case tkill = 200
  case time = 201
  case setAffinity = 203
  case getAffinity = 204
  case listDirectory = 217
  /// `set_tid_address`.
  case setExitWord = 218
  /// `semtimedop`.
  case awaitSemaphores = 220
  case getResolution = 229
  case exitProcess = 231
  case epollWait = 232
  case controlEpoll = 233
  case tgkill = 234
  /// `waitid`.
  case awaitChild = 247
  case setRobustList = 273
  case getRobustList = 274
  case tee = 276
  case allocate = 285
  /// `eventfd2`.
  case createEvent = 290
  /// `epoll_create1`.
  case createEpoll = 291
  /// `dup3`.
  case duplicate = 292
  case queueToThread = 297
  /// `prlimit64`.
  case resourceLimit = 302
  case getProcessor = 309
  case readMemory = 310
  case writeMemory = 311
  /// `memfd_create`.
  case createMemoryFile = 319
  case executeAt = 322
  case openProcess = 434
  case clone3 = 435
  case closeRange = 436
  case openBeneath = 437
  case copyDescriptor = 438

  /// Makes the call; returns its result or a negated errno.
  @discardableResult
  package func callAsFunction(
    _ first: Int, _ second: Int, _ third: Int = 0, _ fourth: Int = 0, _ fifth: Int = 0
  ) -> Int {
    orrery_syscall(rawValue, first, second, third, fourth, fifth, 0)
  }
}
#endif

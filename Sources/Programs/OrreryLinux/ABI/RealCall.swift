#if os(Linux)
import CSupervisor

/// The system calls that the supervisor makes itself, looks for, or puts in place of a program's.
///
/// Every architecture has all of them.
package struct RealCall: Sendable {
  package static let openAt: RealCall = RealCall("openat")
  package static let close: RealCall = RealCall("close")
  package static let map: RealCall = RealCall("mmap")
  package static let unmap: RealCall = RealCall("munmap")
  package static let signalAction: RealCall = RealCall("rt_sigaction")
  package static let remap: RealCall = RealCall("mremap")
  package static let residentPages: RealCall = RealCall("mincore")
  package static let advise: RealCall = RealCall("madvise")
  package static let protect: RealCall = RealCall("mprotect")
  package static let getSegment: RealCall = RealCall("shmget")
  package static let attachSegment: RealCall = RealCall("shmat")
  package static let controlSegment: RealCall = RealCall("shmctl")
  package static let poll: RealCall = RealCall("ppoll")
  package static let nanosleep: RealCall = RealCall("nanosleep")
  package static let socket: RealCall = RealCall("socket")
  package static let receiveMessage: RealCall = RealCall("recvmsg")
  package static let bind: RealCall = RealCall("bind")
  package static let listen: RealCall = RealCall("listen")
  package static let socketPair: RealCall = RealCall("socketpair")
  package static let clone: RealCall = RealCall("clone")
  package static let exit: RealCall = RealCall("exit")
  package static let wait: RealCall = RealCall("wait4")
  package static let controlSemaphores: RealCall = RealCall("semctl")
  package static let controlQueue: RealCall = RealCall("msgctl")
  package static let controlFile: RealCall = RealCall("fcntl")
  package static let lockFile: RealCall = RealCall("flock")
  package static let changeDirectory: RealCall = RealCall("chdir")
  package static let unlinkAt: RealCall = RealCall("unlinkat")
  package static let changeModeAt: RealCall = RealCall("fchmodat")
  package static let getTimeOfDay: RealCall = RealCall("gettimeofday")
  package static let ptrace: RealCall = RealCall("ptrace")
  package static let setGroup: RealCall = RealCall("setpgid")
  package static let takeSignal: RealCall = RealCall("rt_sigtimedwait")
  package static let queueSignal: RealCall = RealCall("rt_sigqueueinfo")
  package static let signalStack: RealCall = RealCall("sigaltstack")
  package static let personality: RealCall = RealCall("personality")
  package static let getPriority: RealCall = RealCall("getpriority")
  package static let lockMemory: RealCall = RealCall("mlock")
  package static let control: RealCall = RealCall("prctl")
  package static let getThread: RealCall = RealCall("gettid")
  package static let getAttribute: RealCall = RealCall("lgetxattr")
  package static let listAttributes: RealCall = RealCall("llistxattr")
  package static let tkill: RealCall = RealCall("tkill")
  package static let setAffinity: RealCall = RealCall("sched_setaffinity")
  package static let getAffinity: RealCall = RealCall("sched_getaffinity")
  package static let listDirectory: RealCall = RealCall("getdents64")
  package static let setExitWord: RealCall = RealCall("set_tid_address")
  package static let awaitSemaphores: RealCall = RealCall("semtimedop")
  package static let getResolution: RealCall = RealCall("clock_getres")
  package static let exitProcess: RealCall = RealCall("exit_group")
  package static let epollWait: RealCall = RealCall("epoll_pwait")
  package static let controlEpoll: RealCall = RealCall("epoll_ctl")
  package static let tgkill: RealCall = RealCall("tgkill")
  package static let awaitChild: RealCall = RealCall("waitid")
  package static let setRobustList: RealCall = RealCall("set_robust_list")
  package static let getRobustList: RealCall = RealCall("get_robust_list")
  package static let tee: RealCall = RealCall("tee")
  package static let allocate: RealCall = RealCall("fallocate")
  package static let createEvent: RealCall = RealCall("eventfd2")
  package static let createEpoll: RealCall = RealCall("epoll_create1")
  package static let duplicate: RealCall = RealCall("dup3")
  package static let queueToThread: RealCall = RealCall("rt_tgsigqueueinfo")
  package static let resourceLimit: RealCall = RealCall("prlimit64")
  package static let getProcessor: RealCall = RealCall("getcpu")
  package static let readMemory: RealCall = RealCall("process_vm_readv")
  package static let writeMemory: RealCall = RealCall("process_vm_writev")
  package static let createMemoryFile: RealCall = RealCall("memfd_create")
  package static let executeAt: RealCall = RealCall("execveat")
  package static let openProcess: RealCall = RealCall("pidfd_open")
  package static let clone3: RealCall = RealCall("clone3")
  package static let closeRange: RealCall = RealCall("close_range")
  package static let openBeneath: RealCall = RealCall("openat2")
  package static let copyDescriptor: RealCall = RealCall("pidfd_getfd")

  package let number: Int

  private init(_ name: Substring) {
    guard let number = CallNumbers.byName[name] else { preconditionFailure("no call \(name)") }
    self.number = number
  }

  /// Makes the call; returns its result or a negated errno.
  @discardableResult
  package func callAsFunction(
    _ first: Int, _ second: Int, _ third: Int = 0, _ fourth: Int = 0, _ fifth: Int = 0
  ) -> Int {
    orrery_syscall(number, first, second, third, fourth, fifth, 0)
  }
}
#endif

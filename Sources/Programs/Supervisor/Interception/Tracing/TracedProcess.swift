#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A process of a supervised program, and what its file descriptors stand for.
final class TracedProcess {
  /// The lowest virtual process ID, which is above every real ID that Linux can give.
  static let leastVirtualIdentifier: pid_t = 5_000_000

  private(set) var identifier: pid_t
  var origins: CallOrigins = CallOrigins()
  /// The dummy child that the parent waits for in place of this process; nil unless parent and child were restored from
  /// a snapshot.
  ///
  /// A restored process is a fork of its suspended original, so its parent cannot wait for it directly.
  var proxy: ProxyChild?
  /// Whether the process was restored from a snapshot, so that its real parent is the suspended original that it was
  /// forked from.
  private(set) var isRestored: Bool = false
  /// What `getpid` returns: the same in every run, and beyond every real process ID.
  let virtualIdentifier: pid_t
  /// The parent process; nil for the program's first process, and for a command that Orrery has started beside the
  /// program.
  ///
  /// An orphan keeps its ended parent, unless a subreaper adopts it.
  var parent: TracedProcess?
  /// The virtual ID of the process's session; in the real kernel, the whole program has one session and one process
  /// group.
  var session: Int
  var group: Int
  /// Whether the process runs under the seccomp filter; without it, it stops at every call, and can be released to a
  /// debugger.
  let hasFilter: Bool
  /// Measures the process's resident memory; nil once it has ended, since a zombie must not cost the supervisor
  /// descriptors.
  private(set) var memory: MemoryGauge?
  /// The address in the process's memory where the supervisor writes the virtual time for the patched vDSO to read.
  var clockAddress: Pointer<ProgramImage.ClockWords>?
  var publishedTime: (now: RawInstant, offset: RawDuration)?
  var signals: SignalDelivery.ProcessState = SignalDelivery.ProcessState()
  var timers: ProcessTimers = ProcessTimers()
  var traits: ProcessTraits = ProcessTraits()
  var files: DescriptorTable
  /// The executable and libraries that the process has loaded, if breakpoints are in use.
  var code: [LoadedCode]
  /// How many threads the program had started when the supervisor last put breakpoints, at which it can preempt a
  /// thread, into this process's code.
  var threadsSeen: Int = 0
  var hasDormantSites: Bool = false
  /// How often the process has called `nanosleep` with no other call between.
  var sleepsInRow: Int = 0
  /// The registers at the process's last trapped call, from which a snapshot finds a `syscall` instruction for injected
  /// calls.
  var lastCall: Registers?
  var isReaped: Bool = false
  /// Whether the process is an orphan that process 1 has adopted in the process table, but not in the real kernel.
  var isAdopted: Bool = false
  /// The process's exit status as `waitpid` gives it, once it has ended.
  private(set) var status: Int32 = 0
  var asyncContexts: SortedMap<Int, AsyncContext> = SortedMap()
  /// The signal that the parent gets when this process ends, or zero; unless it is `SIGCHLD`, a plain wait ignores the
  /// process.
  var exitSignal: Int32 = SIGCHLD
  /// The monotonic time at which this process last woke from waiting for a descriptor or a child, other than by a
  /// timeout.
  var lastInput: RawInstant?
  /// The process's users, groups and capabilities; nil while they are still those of the node's user.
  var credentials: Credentials?
  /// The gdb stub that debugs this process, if any; a fork inherits it.
  var debugger: GDBStub?
  private(set) var hasExecuted: Bool = false
  private var handle: Descriptor?

  init(
    _ identifier: pid_t, virtual: pid_t, parent: TracedProcess?, files: DescriptorTable,
    hasFilter: Bool
  ) {
    self.hasFilter = hasFilter
    (self.identifier, virtualIdentifier, self.parent) = (identifier, virtual, parent)
    (session, group) = (parent?.session ?? Int(virtual), parent?.group ?? Int(virtual))
    credentials = parent?.credentials
    (clockAddress, code) = (parent?.clockAddress, parent?.code ?? [])
    (lastCall, debugger) = (parent?.lastCall, parent?.debugger)
    self.files = files
    memory = MemoryGauge(of: identifier)
    handle = Descriptor(owning: Int32(RealCall.openProcess(Int(identifier), 0)))
  }

  /// The real process ID that the parent waits for: this process's own, or after the restore of a snapshot that of a
  /// dummy child which ends when it does.
  var childIdentifier: pid_t { proxy?.identifier ?? identifier }

  /// Points this record at the forked process that replaces the original when a snapshot is restored.
  func move(to fork: pid_t) {
    assert(!hasEnded, "a snapshot has no zombies")
    (identifier, proxy, isRestored, memory) = (fork, nil, true, MemoryGauge(of: fork))
    handle = Descriptor(owning: Int32(RealCall.openProcess(Int(fork), 0)))
  }

  var hasEnded: Bool { handle == nil }

  /// Whether the process has the virtual ID 1, as the main process of a container without an init does.
  var isProcessOne: Bool { virtualIdentifier == 1 }

  func end(with status: Int32) {
    assert(!hasEnded, "a process ends once")
    (memory, handle, self.status) = (nil, nil, status)
  }

  /// Drops the real ID of an ended orphan, whose real zombie is reaped at a time that the supervisor does not control.
  func forgetRealZombie() {
    assert(hasEnded, "a living process needs its real ID")
    (identifier, proxy) = (virtualIdentifier, nil)
  }

  /// Forgets the descriptors, timers and other state that exec, or the end of the process, has taken from it.
  func forgetImage() {
    files = files.unshared()
    files.close { (try? copy(of: $0)) == nil }
    timers.forgetImage()
    asyncContexts.removeAll()
    credentials?.noteExec()
    (hasExecuted, lastCall) = (true, nil)
  }

  /// Duplicates one of the process's descriptors into the supervisor, by `pidfd_getfd`.
  func copy(of number: Int32) throws(ProgramFailure) -> Descriptor {
    let handle = handle?.number ?? -ESRCH
    guard handle >= 0 else { throw .notStarted(call: "pidfd_open", code: -handle) }
    let copy = Int32(RealCall.copyDescriptor(Int(handle), Int(number)))
    guard copy >= 0 else { throw .notStarted(call: "pidfd_getfd", code: -copy) }
    return Descriptor(owning: copy)
  }
}
#endif

#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// A process of a supervised program, and what its file descriptors stand for.
final class TracedProcess {
  /// Linux has no real ID from here on.
  static let leastVirtualIdentifier: pid_t = 5_000_000

  private(set) var identifier: pid_t
  /// Nil unless it and its parent come from a snapshot.
  var proxy: ProxyChild?
  /// Whether it comes from a snapshot, so that its real parent is its frozen original.
  private(set) var isRestored: Bool = false
  /// What `getpid` returns: the same in every run, and beyond every real process ID.
  let virtualIdentifier: pid_t
  /// Nil for the first process and a command; an orphan keeps the one that has ended, unless a subreaper adopts it.
  var parent: TracedProcess?
  /// The virtual IDs of its session and process group; the real ones are those of the whole program.
  var session: Int
  var group: Int
  /// False if it stops at every call instead; see `HandOver`.
  let hasFilter: Bool
  /// Nil once it has ended, like the handle: a zombie must not cost us descriptors.
  private(set) var memory: MemoryGauge?
  /// Where its vDSO reads the time; see `ProgramImage`.
  var clockAddress: Pointer<ProgramImage.ClockWords>?
  var publishedTime: (now: RawInstant, offset: RawDuration)?
  var signals: SignalDelivery.ProcessState = SignalDelivery.ProcessState()
  var timers: ProcessTimers = ProcessTimers()
  var traits: ProcessTraits = ProcessTraits()
  var files: DescriptorTable
  /// Its files of code, if it has breakpoints.
  var code: [LoadedCode]
  /// How many threads its program had started when its sites were last armed.
  var threadsSeen: Int = 0
  var hasDormantSites: Bool = false
  /// How often it has called `nanosleep` with no other call between.
  var sleepsInRow: Int = 0
  /// The registers at its last trapped call, which lead to a `syscall` instruction.
  var lastCall: Registers?
  var isReaped: Bool = false
  /// Whether it is an orphan whose parent is process 1 only in the table.
  var isAdopted: Bool = false
  /// That of `waitpid`, once it has ended.
  private(set) var status: Int32 = 0
  var asyncContexts: SortedMap<Int, AsyncContext> = SortedMap()
  /// What its parent gets when it ends, or zero; unless it is `SIGCHLD`, a plain wait ignores the process.
  var exitSignal: Int32 = SIGCHLD
  /// When something other than a timeout last ended a wait of it for a descriptor or a child.
  var lastInput: RawInstant?
  /// Nil while they are those of the node's user.
  var credentials: Credentials?
  /// Nil unless gdb sees it; a fork inherits that.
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

  /// The real ID that its parent waits for.
  var childIdentifier: pid_t { proxy?.identifier ?? identifier }

  /// Goes on as a fork of itself.
  func move(to fork: pid_t) {
    assert(!hasEnded, "a snapshot has no zombies")
    (identifier, proxy, isRestored, memory) = (fork, nil, true, MemoryGauge(of: fork))
    handle = Descriptor(owning: Int32(RealCall.openProcess(Int(fork), 0)))
  }

  var hasEnded: Bool { handle == nil }

  /// The main process of a container without an init.
  var isProcessOne: Bool { virtualIdentifier == 1 }

  func end(with status: Int32) {
    assert(!hasEnded, "a process ends once")
    (memory, handle, self.status) = (nil, nil, status)
  }

  /// Its real zombie is reaped at a time that we do not control, so nothing may look at that.
  func forgetRealZombie() {
    assert(hasEnded, "a living process needs its real ID")
    (identifier, proxy) = (virtualIdentifier, nil)
  }

  /// Forgets what exec, or the end of the process, has taken from it.
  func forgetImage() {
    files = files.unshared()
    files.close { (try? copy(of: $0)) == nil }
    timers.forgetImage()
    asyncContexts.removeAll()
    credentials?.noteExec()
    (hasExecuted, lastCall) = (true, nil)
  }

  /// Our own descriptor for one of the process's open files.
  func copy(of number: Int32) throws(ProgramFailure) -> Descriptor {
    let handle = handle?.number ?? -ESRCH
    guard handle >= 0 else { throw .notStarted(call: "pidfd_open", code: -handle) }
    let copy = Int32(RealCall.copyDescriptor(Int(handle), Int(number)))
    guard copy >= 0 else { throw .notStarted(call: "pidfd_getfd", code: -copy) }
    return Descriptor(owning: copy)
  }
}
#endif

#if os(Linux) && arch(x86_64)
import CSupervisor

/// The system calls that the supervisor makes and Swift's C library lacks, by their numbers on x86-64.
enum Kernel: Int {
  case ptrace = 101
  case queueSignal = 129
  case control = 157
  case getThread = 186
  case tkill = 200
  case setAffinity = 203
  case getAffinity = 204
  case listDirectory = 217
  case epollWait = 232
  case tgkill = 234
  case queueToThread = 297
  case getProcessor = 309
  case readMemory = 310
  case writeMemory = 311
  case openProcess = 434
  case openBeneath = 437
  case copyDescriptor = 438

  /// Makes the call; returns its result or a negated errno.
  @discardableResult
  func callAsFunction(
    _ first: Int, _ second: Int, _ third: Int = 0, _ fourth: Int = 0, _ fifth: Int = 0
  ) -> Int {
    orrery_syscall(rawValue, first, second, third, fourth, fifth, 0)
  }
}

/// The requests of `ptrace`.
enum TraceRequest: Int {
  case pokeText = 4
  case resume = 7
  case getRegisters = 12
  case setRegisters = 13
  case detach = 17
  case resumeToCall = 24
  case setOptions = 0x4200
  case getEventMessage = 0x4201
  case getSignalInfo = 0x4202
  case setSignalInfo = 0x4203
  case getCallInfo = 0x420e
}

/// Why a tracee stopped, besides for a signal.
enum TraceEvent: Int32 {
  case fork = 1
  case vfork = 2
  case clone = 3
  case exec = 4
  case seccomp = 7

  /// The signal of a stop at the beginning or end of a call, under `PTRACE_O_TRACESYSGOOD`.
  static let callSignal: Int32 = 0x85
  /// That option, all events, and `PTRACE_O_EXITKILL`: no tracee outlives its tracer.
  static let options: Int = 1 | 1 << 1 | 1 << 2 | 1 << 3 | 1 << 4 | 1 << 7 | 1 << 20
}

/// `user_regs_struct` of x86-64.
struct Registers {
  private var words: InlineArray<27, Int> = InlineArray(repeating: 0)

  /// The number of the system call; the kernel skips it if that is -1.
  var call: Int {
    get { words[15] }
    set { words[15] = newValue }
  }

  /// `rax`.
  var result: Int {
    get { words[10] }
    set { words[10] = newValue }
  }

  var instruction: Int { words[16] }

  var stack: Int {
    get { words[19] }
    set { words[19] = newValue }
  }

  /// An argument of the system call, from zero.
  subscript(argument: Int) -> Int {
    get { words[Self.places[argument]] }
    set { words[Self.places[argument]] = newValue }
  }

  private static var places: InlineArray<6, Int> { [14, 13, 12, 7, 9, 8] }

  /// An argument of the C type `int`, whose upper half is undefined.
  func integer(_ argument: Int) -> Int32 { Int32(truncatingIfNeeded: self[argument]) }

  /// Goes back before the `syscall` instruction, which is two bytes long.
  mutating func repeatCall() { (result, words[16]) = (call, words[16] - 2) }

  /// Does what `rdtsc` (two bytes long) or `rdtscp` (three) would.
  mutating func readTimeStamp(_ count: Int, length: Int) {
    (words[10], words[12]) = (count & 0xffff_ffff, count >> 32)
    if length == 3 { words[11] = 0 }
    words[16] += length
  }
}
#endif

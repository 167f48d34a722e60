#if os(Linux) && !arch(arm64)
package import OrreryPlatform

/// The general registers of a thread, with the layout of Linux's `user_regs_struct`.
package struct Registers: BitwiseCopyable {
  private var (r15, r14, r13, r12, rbp, rbx, r11, r10): (Int, Int, Int, Int, Int, Int, Int, Int) = (
    0, 0, 0, 0, 0, 0, 0, 0
  )
  private var (r9, r8): (Int, Int) = (0, 0)
  /// The result of a system call, `rax`.
  package var result: Int = 0
  private var (rcx, rdx, rsi, rdi): (Int, Int, Int, Int) = (0, 0, 0, 0)
  /// `orig_rax`, the number of the system call; the kernel skips it if that is -1.
  package var call: Int = 0
  /// The address of the next instruction, `rip`.
  package private(set) var instruction: Int = 0
  private var (codeSegment, flags): (Int, Int) = (0, 0)
  /// The stack pointer, `rsp`.
  package var stack: Int = 0
  private var segments: InlineArray<7, Int> = InlineArray(repeating: 0)

  /// The other sets that a copy of a thread needs, with bounds on their sizes: `NT_X86_XSTATE`.
  package static let furtherSets: [(number: Int, size: Int)] = [(0x202, 16 << 10)]
  /// Whether Linux decides on restarting a call after the stop at a signal.
  package static let restartsAfterSignalStop: Bool = true
  /// Whether all registers can be written at the stop that ends a call.
  package static let areWholeAfterCall: Bool = true
  /// The size of the struct's first fields, up to and including `call`.
  private static let sizeOfCall: Int = 16 * 8
  /// `user_fpregs_struct`, and its x87 and SSE registers without the addresses of the last x87 instruction.
  static let floatingSet: (size: Int, values: Range<Int>) = (512, 32..<416)
  /// The carry, parity, adjust, zero, sign and overflow flags.
  private static let statusMask: Int = 0x8d5

  package init() {}

  package mutating func load(from thread: pid_t) {
    withUnsafeMutablePointer(to: &self) {
      _ = RealCall.ptrace(TraceRequest.getRegisters.rawValue, Int(thread), 0, Int(bitPattern: $0))
    }
  }

  package func store(in thread: pid_t) {
    withUnsafePointer(to: self) {
      _ = RealCall.ptrace(TraceRequest.setRegisters.rawValue, Int(thread), 0, Int(bitPattern: $0))
    }
  }

  /// Writes only the registers of a call, which spares the kernel its checks of the segments and flags.
  package func storeCall(in thread: pid_t) {
    withUnsafePointer(to: self) {
      _ = TraceRequest.setRegisterSet.transfer(set: 1, of: thread, at: $0, size: Self.sizeOfCall)
    }
  }

  package static func floatingValues(of thread: pid_t) -> [UInt8] {
    var state: [UInt8] = Array(repeating: 0, count: floatingSet.size)
    state.withUnsafeMutableBytes {
      let request: Int = TraceRequest.getFloatingRegisters.rawValue
      RealCall.ptrace(request, Int(thread), 0, Int(bitPattern: $0.baseAddress))
    }
    return Array(state[floatingSet.values])
  }

  /// The address to which a function returns, provided that the thread is at its first instruction.
  package func returnAddress(reading word: (Int) -> Int?) -> Int? { word(stack) }

  package var framePointer: Int { rbp }
  /// What `pthread_self` returns, which is `fs_base`.
  package var threadHandle: Int? { segments[1] }

  package var statusFlags: Int { flags & Self.statusMask }

  /// The address of the running goroutine's `g` struct, which Go keeps in r14 since version 1.17.
  package var goroutine: Int { r14 }
  /// The thread-local variable, just below `fs_base`, in which all versions of Go keep the address of the running
  /// goroutine.
  package var goroutineSlot: Pointer<Int> { Pointer(segments[1] &- 8) }
  /// Where the `int3` stands that has just been executed.
  package var breakpointAddress: Int { instruction - 1 }

  /// The general registers, in the order in which instructions number them.
  package private(set) var general: [Int] {
    get { [result, rcx, rdx, rbx, stack, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15] }
    set(all) {
      (result, rcx, rdx, rbx, stack, rbp) = (all[0], all[1], all[2], all[3], all[4], all[5])
      (rsi, rdi, r8, r9, r10) = (all[6], all[7], all[8], all[9], all[10])
      (r11, r12, r13, r14, r15) = (all[11], all[12], all[13], all[14], all[15])
    }
  }

  /// An argument of the system call, from zero.
  package subscript(argument: Int) -> Int {
    get {
      switch argument {
      case 0: rdi
      case 1: rsi
      case 2: rdx
      case 3: r10
      case 4: r8
      case 5: r9
      default: preconditionFailure("a system call has six arguments")
      }
    }
    set {
      switch argument {
      case 0: rdi = newValue
      case 1: rsi = newValue
      case 2: rdx = newValue
      case 3: r10 = newValue
      case 4: r8 = newValue
      case 5: r9 = newValue
      default: preconditionFailure("a system call has six arguments")
      }
    }
  }

  /// Moves the thread back before its two-byte `syscall` instruction, so that it makes the call again.
  package mutating func repeatCall() {
    result = call
    instruction = instruction - 2
  }

  /// Chooses the call that the next `syscall` instruction makes.
  package mutating func select(_ next: RealCall) { (result, call) = (next.number, -1) }

  package mutating func jump(by distance: Int) { instruction += distance }

  /// Emulates `cpuid` with the answers of a virtual processor.
  package mutating func identify(_ processor: VirtualProcessor, by read: Instruction) {
    let answer: VirtualProcessor.Answer = processor.answer(
      leaf: UInt32(truncatingIfNeeded: result), subleaf: UInt32(truncatingIfNeeded: rcx))
    (result, rbx, rcx, rdx) = (Int(answer.eax), Int(answer.ebx), Int(answer.ecx), Int(answer.edx))
    instruction += read.length
  }

  /// Moves the thread back to the `int3` that it has just executed.
  package mutating func repeatBreakpoint() { instruction = breakpointAddress }

  /// Emulates `rdtsc`, which is two bytes long, or `rdtscp`, which is three, with a given count.
  package mutating func readTimeStamp(_ count: Int, by read: Instruction) {
    result = count & 0xffff_ffff
    rdx = count >> 32
    if read.length == 3 { rcx = 0 }
    instruction += read.length
  }

  /// Emulates a successful `rdrand` or `rdseed` with given bits.
  package mutating func readRandom(_ bits: UInt64, by read: Instruction) {
    // A write of 32 bits clears the upper half; one of 16 keeps the rest.
    let kept: Int = read.operandSize == 2 ? general[read.register] & ~0xffff : 0
    general[read.register] = kept | Int(truncatingIfNeeded: bits >> (64 - 8 * read.operandSize))
    flags = flags & ~Self.statusMask | 1
    instruction = instruction + read.length
  }
}
#endif

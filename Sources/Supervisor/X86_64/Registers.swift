#if os(Linux) && arch(x86_64)
/// `user_regs_struct`.
struct Registers: BitwiseCopyable {
  private var (r15, r14, r13, r12, rbp, rbx, r11, r10): (Int, Int, Int, Int, Int, Int, Int, Int) = (
    0, 0, 0, 0, 0, 0, 0, 0
  )
  private var (r9, r8): (Int, Int) = (0, 0)
  /// `rax`.
  var result: Int = 0
  private var (rcx, rdx, rsi, rdi): (Int, Int, Int, Int) = (0, 0, 0, 0)
  /// `orig_rax`, the number of the system call; the kernel skips it if that is -1.
  var call: Int = 0
  /// `rip`.
  private(set) var instruction: Int = 0
  private var (codeSegment, flags): (Int, Int) = (0, 0)
  /// `rsp`.
  var stack: Int = 0
  private var segments: InlineArray<7, Int> = InlineArray(repeating: 0)

  /// The bytes up to and with `call`.
  static let sizeOfCall: Int = 16 * 8
  /// The carry, parity, adjust, zero, sign and overflow flags.
  private static let statusMask: Int = 0x8d5

  var statusFlags: Int { flags & Self.statusMask }

  /// `fs_base`.
  var threadPointer: Int { segments[1] }

  /// The general registers, in the order in which instructions number them.
  private(set) var general: [Int] {
    get { [result, rcx, rdx, rbx, stack, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15] }
    set(all) {
      (result, rcx, rdx, rbx, stack, rbp) = (all[0], all[1], all[2], all[3], all[4], all[5])
      (rsi, rdi, r8, r9, r10) = (all[6], all[7], all[8], all[9], all[10])
      (r11, r12, r13, r14, r15) = (all[11], all[12], all[13], all[14], all[15])
    }
  }

  /// An argument of the system call, from zero.
  subscript(argument: Int) -> Int {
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

  /// Goes back before the `syscall` instruction, which is two bytes long.
  mutating func repeatCall() { (result, instruction) = (call, instruction - 2) }

  /// Goes back before `int3`, which is one byte long.
  mutating func repeatBreakpoint() { instruction -= 1 }

  /// Does what `rdtsc` (two bytes long) or `rdtscp` (three) would.
  mutating func readTimeStamp(_ count: Int, length: Int) {
    (result, rdx) = (count & 0xffff_ffff, count >> 32)
    if length == 3 { rcx = 0 }
    instruction += length
  }

  /// Does what `rdrand` or `rdseed` would, with success.
  mutating func readRandom(_ bits: UInt64, by read: Instruction) {
    // A write of 32 bits clears the upper half; one of 16 keeps the rest.
    let kept: Int = read.operandSize == 2 ? general[read.register] & ~0xffff : 0
    general[read.register] = kept | Int(truncatingIfNeeded: bits >> (64 - 8 * read.operandSize))
    (flags, instruction) = (flags & ~Self.statusMask | 1, instruction + read.length)
  }
}
#endif

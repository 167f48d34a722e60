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

  /// Does what `rdtsc` (two bytes long) or `rdtscp` (three) would.
  mutating func readTimeStamp(_ count: Int, length: Int) {
    (result, rdx) = (count & 0xffff_ffff, count >> 32)
    if length == 3 { rcx = 0 }
    instruction += length
  }
}
#endif

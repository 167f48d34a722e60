#if os(Linux) && !arch(arm64)
/// The instruction of a breakpoint, and the code at which one may stand.
package enum BreakpointCode {
  /// The unit of machine code that a breakpoint replaces: one byte.
  package typealias Unit = UInt8

  /// The breakpoint instruction, `int3`.
  package static let trap: Unit = 0xcc
  /// `SI_KERNEL`, which the SIGTRAP of a breakpoint has, and that of a step or a watchpoint has not.
  package static let signalCode: Int32 = 0x80
  /// The header of Go's `pclntab` after its version; it ends with the sizes of the least instruction and a pointer.
  package static let goHeader: [UInt8] = [0xff, 0xff, 0xff, 0, 0, 1, 8]

  /// The one-byte opcodes at which no breakpoint may stand.
  private static let unsteppableOpcodes: [Int] = [
    Int(trap),  // int3
    0xcd,  // int N
    0x9c,  // pushf
    0x9d,  // popf
  ]
  /// The two-byte opcodes at which no breakpoint may stand, read as little-endian numbers.
  private static let unsteppableLongOpcodes: [Int] = [
    0x050f,  // syscall
    0x310f,  // rdtsc
    0x010f,  // rdtscp, and the rest of its group
  ]
  /// The first two bytes of the stack check of a Go function, read as little-endian numbers.
  private static let goPrologueStarts: [Int] = [
    0x3b49,  // cmp rsp, [r14 + 16] ; a small frame
    0x8d4c,  // lea r12, [rsp - N] ; a larger frame
    0x4864,  // mov rcx, fs:[-8] ; before Go 1.17
  ]

  /// Whether eight bytes of code are the original ones, except for breakpoints.
  package static func matches(_ found: Int, original: Int) -> Bool {
    stride(from: 0, to: 64, by: 8).allSatisfy {
      [original >> $0 & 0xff, Int(trap)].contains(found >> $0 & 0xff)
    }
  }

  /// Whether a breakpoint may stand at code that begins with `head`.
  ///
  /// It may not at a trap, `syscall`, `rdtsc` or `rdtscp`, which the supervisor has to see, nor at `pushf` or `popf`.
  package static func canStep(over head: Int) -> Bool {
    !unsteppableOpcodes.contains(head & 0xff) && !unsteppableLongOpcodes.contains(head & 0xffff)
  }

  /// Whether the stack check of a Go function begins at an offset.
  package static func isGoPrologue(at offset: Int, in file: CodeFile) -> Bool {
    goPrologueStarts.contains(file.number(UInt16.self, at: offset))
  }
}
#endif

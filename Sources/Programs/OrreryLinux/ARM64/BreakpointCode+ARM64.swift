#if os(Linux) && arch(arm64)
/// The instruction of a breakpoint, and the code at which one may stand.
package enum BreakpointCode {
  /// The unit of machine code that a breakpoint replaces: one instruction.
  package typealias Unit = UInt32

  /// The breakpoint instruction, `brk #0`.
  package static let trap: Unit = 0xd420_0000
  /// `TRAP_BRKPT`, which the SIGTRAP of a breakpoint has, and that of a step has not.
  package static let signalCode: Int32 = 1
  /// The header of Go's `pclntab` after its version; it ends with the sizes of the least instruction and a pointer.
  package static let goHeader: [UInt8] = [0xff, 0xff, 0xff, 0, 0, 4, 8]

  /// Whether eight bytes of code are the original ones, except for breakpoints.
  package static func matches(_ found: Int, original: Int) -> Bool {
    [0, 32].allSatisfy {
      [original >> $0 & 0xffff_ffff, Int(trap)].contains(found >> $0 & 0xffff_ffff)
    }
  }

  /// Whether a breakpoint may stand at code that begins with `head`.
  ///
  /// It may not at `svc`, `brk`, `udf` or a `ProcessorQuery`, which the supervisor has to see.
  package static func canStep(over head: Int) -> Bool {
    guard let first = withUnsafeBytes(of: head, { Instruction($0) }) else { return false }
    return !first.entersKernel && first.word >> 24 != 0 && first.query == nil
  }

  /// Whether the stack check of a Go function begins at an offset: a load of the guard, 16 bytes above x28.
  package static func isGoPrologue(at offset: Int, in file: CodeFile) -> Bool {
    Instruction(in: file, at: offset).has(0xf940_0b80, in: 0xffff_ffe0)
  }
}
#endif

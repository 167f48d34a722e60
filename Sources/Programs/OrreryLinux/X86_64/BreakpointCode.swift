#if os(Linux) && !arch(arm64)
/// The instruction of a breakpoint, and the code at which one may stand.
package enum BreakpointCode {
  /// What a breakpoint replaces.
  package typealias Unit = UInt8

  /// `int3`.
  package static let trap: Unit = 0xcc
  /// `SI_KERNEL`, which the SIGTRAP of a breakpoint has, and that of a step or a watchpoint has not.
  package static let signalCode: Int32 = 0x80
  /// The header of Go's `pclntab` after its version; it ends with the sizes of the least instruction and a pointer.
  package static let goHeader: [UInt8] = [0xff, 0xff, 0xff, 0, 0, 1, 8]

  /// Whether eight bytes of code are the original ones, except for breakpoints.
  package static func matches(_ found: Int, original: Int) -> Bool {
    stride(from: 0, to: 64, by: 8).allSatisfy {
      [original >> $0 & 0xff, Int(trap)].contains(found >> $0 & 0xff)
    }
  }

  /// False for a trap, `syscall`, `rdtsc` or `rdtscp`, which the supervisor has to see, and for `pushf` or `popf`.
  package static func canStep(over head: Int) -> Bool {
    ![Int(trap), 0xcd, 0x9c, 0x9d].contains(head & 0xff)
      && ![0x050f, 0x310f, 0x010f].contains(head & 0xffff)
  }

  /// Whether the stack check of a Go function begins at an offset.
  package static func isGoPrologue(at offset: Int, in file: CodeFile) -> Bool {
    [0x3b49, 0x8d4c, 0x4864].contains(file.number(UInt16.self, at: offset))
  }
}
#endif

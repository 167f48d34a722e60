#if os(Linux) && !arch(arm64)
/// The registers of one call on a stack, from which `.eh_frame` leads to those of its caller.
package struct StackFrame {
  private static let (stack, returnAddress): (Int, Int) = (7, 16)

  /// The values of the registers, indexed by their DWARF numbers.
  private var values: [Int]

  /// Creates the innermost frame of a thread that is in a system call.
  package init(_ registers: Registers) {
    let all: [Int] = registers.general
    values = [0, 2, 1, 3, 6, 7, 5, 4].map { all[$0] } + all[8...] + [registers.instruction]
  }

  /// An address within the calling instruction; the next one may belong to another line or function.
  package var address: Int { values[Self.returnAddress] &- 1 }

  /// Unwinds to the caller's frame; nil at the end of the stack, or where the unwind tables end.
  ///
  /// `offset` is that of `address` in the file.
  package func caller(at offset: Int, in file: CodeFile, reading word: (Int) -> Int?) -> StackFrame?
  {
    guard let row = UnwindProgram(at: offset, in: file)?.row, values.indices.contains(row.base),
      row.saved[Self.returnAddress] != nil
    else { return nil }
    var caller: StackFrame = self
    let top: Int = values[row.base] &+ row.distance
    for register in values.indices {
      if let slot = row.saved[register] { caller.values[register] = word(top &+ slot) ?? 0 }
    }
    caller.values[Self.stack] = top
    return caller
  }

  /// Unwinds a function of Go, which has moved the stack pointer by `size` since its entry.
  package func caller(ofGoFrame size: Int, reading word: (Int) -> Int?) -> StackFrame? {
    var caller: StackFrame = self
    guard let next = word(values[Self.stack] &+ size) else { return nil }
    (caller.values[Self.returnAddress], caller.values[Self.stack]) = (
      next, values[Self.stack] &+ size &+ 8
    )
    return caller
  }
}
#endif

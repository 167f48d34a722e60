#if os(Linux) && arch(arm64)
/// The registers of one call on a stack, from which `.eh_frame` leads to those of its caller.
package struct StackFrame {
  private static let (link, stack): (Int, Int) = (30, 31)

  /// The values of the registers, indexed by their DWARF numbers.
  private var values: [Int]
  private var next: Int
  /// Only the innermost function can have its return address still in the link register.
  private var isInnermost: Bool = true

  /// Creates the innermost frame of a thread that is in a system call.
  package init(_ registers: Registers) {
    (values, next) = (registers.general, registers.instruction)
  }

  /// An address within the calling instruction; the next one may belong to another line or function.
  package var address: Int { next &- 1 }

  /// Unwinds to the caller's frame; nil at the end of the stack, or where the unwind tables end.
  ///
  /// `offset` is that of `address` in the file.
  package func caller(at offset: Int, in file: CodeFile, reading word: (Int) -> Int?) -> StackFrame?
  {
    guard let row = UnwindProgram(at: offset, in: file)?.row, values.indices.contains(row.base),
      isInnermost || row.saved[Self.link] != nil
    else { return nil }
    var caller: StackFrame = self
    let top: Int = values[row.base] &+ row.distance
    for register in values.indices {
      if let slot = row.saved[register] { caller.values[register] = word(top &+ slot) ?? 0 }
    }
    caller.values[Self.stack] = top
    (caller.next, caller.isInnermost) = (caller.values[Self.link], false)
    return caller
  }

  /// Unwinds a function of Go, which has moved the stack pointer by `size` since its entry.
  package func caller(ofGoFrame size: Int, reading word: (Int) -> Int?) -> StackFrame? {
    guard size > 0 || isInnermost,
      let next = size > 0 ? word(values[Self.stack]) : values[Self.link]
    else { return nil }
    var caller: StackFrame = self
    (caller.next, caller.values[Self.stack], caller.isInnermost) = (
      next, values[Self.stack] &+ size, false
    )
    return caller
  }
}
#endif

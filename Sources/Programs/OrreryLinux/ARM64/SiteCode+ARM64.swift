#if os(Linux) && arch(arm64)
extension SiteCode {
  /// A store-exclusive follows its load within so many instructions.
  private static let longestPair: Int = 16

  /// The calls and memory accesses of a function at which a thread may be preempted.
  ///
  /// Only instructions that can be reached from the entry count, so that constants between functions never get a
  /// breakpoint. None lies within an exclusive pair, whose store would fail at every attempt.
  package static func all(in function: Range<Int>, of file: CodeFile) -> [(
    offset: Int, effect: Effect
  )] {
    var found: [(offset: Int, effect: Effect)] = []
    var (reachable, pairEnd, hasJumpTable): (Int, Int, Bool) = (function.lowerBound, 0, false)
    let end: Int = min(function.upperBound, file.bytes.count)
    for offset in stride(from: function.lowerBound, to: end, by: 4) {
      let instruction: Instruction = Instruction(in: file, at: offset)
      if let target = instruction.jumpDistance.map({ offset + $0 }), function.contains(target) {
        reachable = max(reachable, target)
      }
      if offset >= pairEnd, let effect = instruction.effect(at: offset) {
        found.append((offset, effect))
      }
      if instruction.isExclusive { pairEnd = instruction.isLoad ? offset + 4 * longestPair : 0 }
      hasJumpTable = hasJumpTable || instruction.isComputedJump
      let isPadding: Bool = instruction.word >> 24 == 0
      if reachable <= offset, isPadding || instruction.endsBlock && !hasJumpTable { break }
    }
    return found
  }

  /// The GOT slot through which the PLT stub at an offset jumps, as an offset in the same terms; nil if there is no
  /// such stub.
  package static func slot(ofStubAt offset: Int, in file: CodeFile) -> Int? {
    let start: Int =
      offset + (Instruction(in: file, at: offset).word == VDSOCode.landingPad ? 4 : 0)
    let (page, load) = (Instruction(in: file, at: start), Instruction(in: file, at: start + 4))
    // `adrp x16` and `ldr x17, [x16, …]`.
    guard page.has(0x9000_0010, in: 0x9f00_001f), load.has(0xf940_0211, in: 0xffc0_03ff) else {
      return nil
    }
    let pages: Int = page.signedBits(19, from: 5) << 2 | page.bits(2, from: 29)
    return start & ~0xfff + pages << 12 + 8 * load.bits(12, from: 10)
  }

  /// The offset within its struct of the first one-byte flag that a function sets, by `strb`.
  package static func flagField(setBy function: Range<Int>, in file: CodeFile) -> Int? {
    all(in: function, of: file).lazy.map { Instruction(in: file, at: $0.offset) }
      .first { $0.has(0x3900_0000, in: 0xffc0_0000) && $0.target != 31 }?.bits(12, from: 10)
  }
}

extension Instruction {
  /// Whether the instruction is `br`, a jump to the address in a register.
  fileprivate var isComputedJump: Bool { has(0xd61f_0000, in: 0xffff_fc1f) }

  /// Whether the instruction is `b`, `ret` or `brk`, after which the next one is not executed.
  fileprivate var endsBlock: Bool {
    has(0x1400_0000, in: 0xfc00_0000) || has(0xd65f_0000, in: 0xffff_0000)
      || has(0xd420_0000, in: 0xffe0_001f)
  }

  /// The distance in bytes of a direct jump; nil for any other instruction.
  fileprivate var jumpDistance: Int? {
    // `b`.
    if has(0x1400_0000, in: 0xfc00_0000) { return 4 * signedBits(26, from: 0) }
    // `b.cond`; `cbz` and `cbnz`.
    if has(0x5400_0000, in: 0xff00_0000) || has(0x3400_0000, in: 0x7e00_0000) {
      return 4 * signedBits(19, from: 5)
    }
    // `tbz` and `tbnz`.
    return has(0x3600_0000, in: 0x7e00_0000) ? 4 * signedBits(14, from: 5) : nil
  }

  /// What the instruction does that matters to other threads; nil unless it is a call or touches memory that they may
  /// see.
  fileprivate func effect(at offset: Int) -> SiteCode.Effect? {
    // `bl`.
    if has(0x9400_0000, in: 0xfc00_0000) { return .call(offset + 4 * signedBits(26, from: 0)) }
    // `blr`.
    if has(0xd63f_0000, in: 0xffff_fc1f) { return .call(nil) }
    // `dmb`; the exclusive and ordered accesses, and `cas`; `ldadd`, `swp` and their kin.
    if has(0xd503_30bf, in: 0xffff_f0ff) || has(0x0800_0000, in: 0x3f00_0000)
      || has(0x3820_0000, in: 0x3f20_0c00)
    {
      return .atomic
    }
    // Not a constant, nor relative to the stack or frame pointer, nor the stack check or a nil check of Go.
    guard has(0x0800_0000, in: 0x0a00_0000), !has(0x1800_0000, in: 0x3b00_0000),
      first != 31, first != 29, !has(0xf940_0b80, in: 0xffff_ffe0),
      !has(0x3980_001b, in: 0xffff_fc1f)
    else { return nil }
    // `ldrsb`, `ldrsh` and `ldrsw`.
    let extendsSign: Bool = has(0x3880_0000, in: 0x3c80_0000)
    return isLoad || extendsSign ? .load : .store
  }
}
#endif

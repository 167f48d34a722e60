#if os(Linux) && !arch(arm64)
extension SiteCode {
  /// The instruction `mov rbp, rsp`, read as a little-endian number.
  private static let framePointerSetup: Int = 0xe5_8948
  /// The instruction `endbr64`, read as a little-endian number.
  private static let landingPad: Int = 0xfa1e_0ff3

  /// The calls and memory accesses of a function at which a thread may be preempted.
  ///
  /// Only instructions that can be reached from the entry count, so that data between functions never gets a
  /// breakpoint.
  package static func all(in function: Range<Int>, of file: CodeFile) -> [(
    offset: Int, effect: Effect
  )] {
    var found: [(offset: Int, effect: Effect)] = []
    var (next, reachable): (Int, Int) = (function.lowerBound, function.lowerBound)
    var (hasFramePointer, hasJumpTable): (Bool, Bool) = (false, false)
    while next < min(function.upperBound, file.bytes.count),
      let instruction = Instruction(file.bytes[next...])
    {
      let end: Int = next + instruction.length
      hasFramePointer =
        hasFramePointer || file.number(UInt32.self, at: next) & 0xff_ffff == framePointerSetup
      let target: Int? = instruction.target(endingAt: end, in: file)
      if instruction.isCall {
        found.append((next, .call(target)))
      } else if instruction.isComputedJump {
        hasJumpTable = true
      } else if let target {
        if function.contains(target) { reachable = max(reachable, target) }
      } else if let effect = instruction.effect(hasFramePointer: hasFramePointer) {
        found.append((next, effect))
      }
      let isPadding: Bool = file.bytes[next] == BreakpointCode.trap
      if reachable < end, isPadding || instruction.endsBlock && !hasJumpTable { return found }
      next = end
    }
    // Code that does not end with its function has been misread.
    return next == function.upperBound ? found : []
  }

  /// The GOT slot through which the PLT stub at an offset jumps, as an offset in the same terms; nil if there is no
  /// such stub.
  package static func slot(ofStubAt offset: Int, in file: CodeFile) -> Int? {
    let start: Int = offset + (file.number(UInt32.self, at: offset) == landingPad ? 4 : 0)
    guard file.bytes.indices.contains(start), let jump = Instruction(file.bytes[start...]),
      jump.isComputedJump
    else { return nil }
    return jump.target(endingAt: start + jump.length, in: file)
  }

  /// The offset within its struct of the first one-byte flag that a function sets, by `movb $1, offset(register)`.
  package static func flagField(setBy function: Range<Int>, in file: CodeFile) -> Int? {
    all(in: function, of: file).lazy.map(\.offset).first {
      file.number(UInt16.self, at: $0) & 0xf8ff == 0x80c6
        && file.number(UInt8.self, at: $0 + 6) == 1
    }.map { file.number(Int32.self, at: $0 + 2) }
  }
}

extension Instruction {
  fileprivate var isCall: Bool {
    table == .plain && (opcode == 0xe8 || opcode == 0xff && opcodeExtension == 2)
  }
  fileprivate var isComputedJump: Bool { table == .plain && opcode == 0xff && opcodeExtension == 4 }

  fileprivate var endsBlock: Bool {
    switch (table, opcode) {
    case (.plain, 0xc2), (.plain, 0xc3): true  // ret
    case (.plain, 0xe9), (.plain, 0xeb): true  // jmp
    case (.plain, 0xf4): true  // hlt
    case (.escaped, 0x0b): true  // ud2
    default: false
    }
  }

  /// The offset to which a direct jump or call leads, or that of the slot through which a rip-relative one goes.
  fileprivate func target(endingAt end: Int, in file: CodeFile) -> Int? {
    switch (table, opcode) {
    // Conditional jumps and `jmp`, with a distance of 8 bits.
    case (.plain, 0x70...0x7f), (.plain, 0xeb): end + file.number(Int8.self, at: end - 1)
    // `call`, `jmp` and conditional jumps, with a distance of 32 bits.
    case (.plain, 0xe8...0xe9), (.escaped, 0x80...0x8f): end + file.number(Int32.self, at: end - 4)
    // `call [rip + N]` and `jmp [rip + N]`.
    case (.plain, 0xff) where modRM == 0x15 || modRM == 0x25:
      end + file.number(Int32.self, at: end - 4)
    default: nil
    }
  }

  /// How the instruction accesses memory that another thread may see; nil if it does not.
  fileprivate func effect(hasFramePointer: Bool) -> SiteCode.Effect? {
    // The prefix `lock`, or `mfence`.
    if legacy.contains(0xf0) || table == .escaped && opcode == 0xae && modRM == 0xf0 {
      return .atomic
    }
    // Not a register, nor relative to rsp or a frame pointer in rbp, nor thread-local through fs.
    guard modRM ?? 0xff < 0xc0, base != 4, base != 5 || !hasFramePointer, !legacy.contains(0x64)
    else { return nil }
    return switch (table, opcode) {
    case (.plain, 0x8d), (.escaped, 0x0d), (.escaped, 0x18...0x1f): nil  // lea, prefetches, nop
    // The stack check and the nil check of Go.
    case (.plain, 0x3b) where base == 14: nil
    case (.plain, 0x84): nil
    case (.plain, 0x86...0x87): .atomic  // xchg
    // `mov` from a register, `mov` of an immediate, and `inc` or `dec`.
    case (.plain, 0x88...0x89), (.plain, 0xc6...0xc7), (.plain, 0xfe...0xff): .store
    // `movups`, `movaps`, `movdqu` and `movq`.
    case (.escaped, 0x11), (.escaped, 0x29), (.escaped, 0x7f), (.escaped, 0xd6): .store
    case (.plain, ..<0x38): opcode & 2 == 0 ? .store : .load  // add, or, and, sub, xor
    case (.plain, 0x80...0x83): opcodeExtension == 7 ? .load : .store  // cmp only loads
    default: .load
    }
  }
}
#endif

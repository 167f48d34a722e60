#if os(Linux) && !arch(arm64)
/// Seeds `rdrand` and `rdseed`, which no processor can trap.
///
/// When a file's code is mapped, each of them becomes `ud1` with the same operand, which compilers do not emit.
/// The supervisor answers the SIGILL.
enum RandomInstructions {
  private static let original: UInt8 = 0xc7
  static let replacement: UInt8 = 0xb9

  static func patches(in file: CodeFile, within code: Range<Int>) -> [CodePatch] {
    file.occurrences(of: [0x0f, original], in: code).map { $0 + 1 }
      .filter { isSite($0, in: file, within: code) }
      .map { CodePatch(offset: $0, original: original, replacement: replacement) }
  }

  /// Whether the opcode byte at an offset really belongs to an `rdrand` or `rdseed`.
  ///
  /// The bytes of the opcode also occur inside other instructions and in tables, so the code is decoded up to them.
  /// Without the start of a function, decoding from some way before finds the boundaries by itself; a table is then
  /// told from code by the test of the carry flag that follows.
  private static func isSite(_ site: Int, in file: CodeFile, within code: Range<Int>) -> Bool {
    guard site + 1 < code.upperBound, file.bytes[site + 1] >= 0xf0 else { return false }
    let function: Int? = file.function(around: site)
    var next: Int = function ?? max(code.lowerBound, site - 128)
    let decode = { () -> Instruction? in
      let instruction = Instruction(file.bytes[next..<code.upperBound])
      next += instruction?.length ?? 0
      return instruction
    }
    while let instruction = decode() {
      guard next > site else { continue }
      guard next - instruction.length + instruction.opcodeOffset == site,
        instruction.isShapedLikeRandom(withOpcode: original)
      else { return false }
      return function != nil || (0..<5).contains { _ in decode()?.readsFlags == true }
    }
    return false
  }
}

#endif

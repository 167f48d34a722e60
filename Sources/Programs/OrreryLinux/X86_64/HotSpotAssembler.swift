#if os(Linux) && !arch(arm64)
/// Makes the JVM generate the replacement of `cpuid`, so that it too sees the `VirtualProcessor`.
///
/// HotSpot asks for the processor's features in a stub that it assembles at its start. One short function writes
/// the opcode, which its compiler has made an immediate operand or a constant in memory.
enum HotSpotAssembler {
  private static let emitter: String = "_ZN9Assembler5cpuidEv"
  private static let greatestLength: Int = 64
  /// The opcode of `ret`, at which the search ends.
  private static let returnOpcode: UInt8 = 0xc3

  /// The patches for HotSpot's emitter of `cpuid`; none for another file, or for a JVM without its symbol table.
  static func patches(in file: CodeFile) -> [CodePatch] {
    guard let start = file.function(named: emitter) else { return [] }
    var next: Int = start
    while next < min(start + greatestLength, file.bytes.count),
      let instruction = Instruction(file.bytes[next...]), file.bytes[next] != returnOpcode
    {
      let range: Range<Int> = next..<next + instruction.length
      if let changed = rewrite(instruction, at: range, in: file) {
        return zip(range, changed).filter { file.bytes[$0] != $1 }
          .map { CodePatch(offset: $0, original: file.bytes[$0], replacement: $1) }
      }
      next = range.upperBound
    }
    return []
  }

  /// The replacement for an instruction of the emitter, if that is the one which supplies the opcode of `cpuid`.
  private static func rewrite(_ instruction: Instruction, at range: Range<Int>, in file: CodeFile)
    -> [UInt8]?
  {
    let (original, replacement) = (CPUIDInstructions.original, CPUIDInstructions.replacement)
    var bytes: [UInt8] = Array(file.bytes[range])
    switch (instruction.table, instruction.opcode) {
    case (.plain, 0xb8...0xbf), (.plain, 0xc6), (.plain, 0xc7):
      guard let operand = bytes.lastIndex(of: original) else { return nil }
      bytes[operand] = replacement
      return bytes
    case (.escaped, 0xb7) where bytes.count == 7 && bytes[2] & 0xc7 == 5:
      // Other code may share the constant, so its load becomes a move of an immediate and a `nop`.
      let distance: Int = file.number(Int32.self, at: range.upperBound - 4)
      guard let end = file.address(of: range.upperBound),
        let constant = file.offset(of: end &+ distance),
        file.number(UInt16.self, at: constant) == Int(original) << 8 | 0x0f
      else { return nil }
      // mov r32, with the two bytes of the replacement as its operand
      let move: [UInt8] = [0xb8 | instruction.opcodeExtension, 0x0f, replacement, 0, 0]
      let padding: [UInt8] = [0x66, 0x90]  // nop, in two bytes
      return move + padding
    default: return nil
    }
  }
}
#endif

#if os(Linux) && !arch(arm64)
import OrreryPlatform

/// The length and opcode of an x86-64 instruction.
package struct Instruction {
  /// Which table the opcode is from: one byte, or after `0F`, `0F 38`, `0F 3A`, or a later one of EVEX.
  enum Table: UInt8 {
    case plain, escaped, escaped38, escaped3A, other
  }

  package static let greatestLength: Int = 15

  private static let prefixes: [UInt8] = [
    0x26, 0x2e, 0x36, 0x3e, 0x64, 0x65, 0x66, 0x67, 0xf0, 0xf2, 0xf3,
  ]

  private(set) var length: Int = 0
  private(set) var table: Table = .plain
  private(set) var opcode: UInt8 = 0
  /// The offset of the opcode's last byte within the instruction.
  private(set) var opcodeOffset: Int = 0
  private(set) var modRM: UInt8?
  /// The register that its memory operand is relative to, if any.
  private(set) var base: UInt8?
  private(set) var legacy: [UInt8] = []
  private var rex: UInt8 = 0
  private var isVector: Bool = false

  /// Decodes the instruction at the start of some bytes; nil if they end before it does.
  package init?(_ code: some Collection<UInt8>) {
    let count: Int = min(code.count, Self.greatestLength)
    // The padding lets a truncated instruction be read to its end.
    let bytes: [UInt8] =
      Array(code.prefix(count)) + [UInt8](repeating: 0, count: Self.greatestLength)
    readOpcode(bytes)
    if hasModRM { readOperand(bytes) }
    length += immediateLength
    guard length <= count else { return nil }
  }

  /// What the instruction asks of the processor, if a signal at it is the trap of `rdtsc` or `rdtscp`, or comes from a
  /// `CodePatch`.
  package func query(raising signal: Int32) -> ProcessorQuery? {
    let isBare: Bool = table == .escaped && opcodeOffset == 1
    guard signal == SIGILL else {
      return isBare && (opcode == 0x31 || opcode == 0x01 && modRM == 0xf9) ? .counter : nil
    }
    if isBare, opcode == CPUIDInstructions.replacement { return .identity }
    return isShapedLikeRandom(withOpcode: RandomInstructions.replacement) ? .random : nil
  }

  /// The status flags if the instruction depends on them, and otherwise zero.
  ///
  /// A loop that counts toward a bound changes the parity flag from lap to lap.
  package func condition(in registers: Registers) -> Int { readsFlags ? registers.statusFlags : 0 }

  /// Always nil, since x86-64 has no load-linked and store-conditional pairs, which single steps could not cross.
  package func exclusiveAccess(with registers: Registers) -> ExclusiveAccess? { nil }

  /// The size of its register operand, in bytes.
  var operandSize: Int { rex & 8 != 0 ? 8 : legacy.contains(0x66) ? 2 : 4 }

  /// The number of the register that the low bits of ModRM name.
  var register: Int { Int((modRM ?? 0) & 7 | (rex & 1) << 3) }

  /// Whether it has an escaped opcode, and a register operand with the extension of `rdrand` or `rdseed`.
  func isShapedLikeRandom(withOpcode wanted: UInt8) -> Bool {
    table == .escaped && opcode == wanted && modRM ?? 0 >= 0xf0 && !isVector
      && legacy.allSatisfy { $0 == 0x66 }
  }

  /// Whether it is `syscall`, `sysenter` or `int`.
  package var entersKernel: Bool {
    table == .plain
      ? [0xcc, 0xcd].contains(opcode) : table == .escaped && [0x05, 0x34].contains(opcode)
  }

  /// Whether it is `pushf` or `popf`, through which the trap flag of a single step would become the program's.
  package var movesFlags: Bool { table == .plain && [0x9c, 0x9d].contains(opcode) }

  /// Whether it is a conditional jump, move or set, or adds or subtracts the carry.
  var readsFlags: Bool {
    switch (table, opcode) {
    case (.plain, 0x70...0x7f), (.plain, 0x10...0x15), (.plain, 0x18...0x1d): true
    case (.plain, 0x80...0x83): [2, 3].contains(opcodeExtension)
    case (.escaped, 0x40...0x4f), (.escaped, 0x80...0x9f): !isVector
    default: false
    }
  }

  /// Whether it counts `rcx` down, which ends it without a flag: a repeated string instruction, or `loop`.
  package var countsDown: Bool {
    guard table == .plain else { return false }
    let isOfStrings: Bool = (0xa4...0xaf).contains(opcode) && ![0xa8, 0xa9].contains(opcode)
    return (0xe0...0xe3).contains(opcode) || isOfStrings && legacy.contains { $0 >= 0xf2 }
  }

  var opcodeExtension: UInt8 { (modRM ?? 0) >> 3 & 7 }

  private mutating func readOpcode(_ bytes: [UInt8]) {
    while Self.prefixes.contains(bytes[length]) || bytes[length] & 0xf0 == 0x40 {
      // REX counts only as the last prefix.
      rex = bytes[length] & 0xf0 == 0x40 ? bytes[length] : 0
      if rex == 0 { legacy.append(bytes[length]) }
      length += 1
    }
    let (first, second) = (bytes[length], bytes[length + 1])
    let (number, escapes): (UInt8, Int) =
      switch (first, second) {
      case (0xc5, _): (1, 2)
      case (0xc4, _): (second & 0x1f, 3)
      case (0x62, _): (second & 7, 4)
      case (0x0f, 0x38): (2, 2)
      case (0x0f, 0x3a): (3, 2)
      case (0x0f, _): (1, 1)
      default: (0, 0)
      }
    isVector = escapes > 0 && first != 0x0f
    table = Table(rawValue: number) ?? .other
    opcodeOffset = length + escapes
    opcode = bytes[opcodeOffset]
    length = opcodeOffset + 1
  }

  private var hasModRM: Bool {
    switch (table, opcode) {
    case (.plain, ..<0x40): opcode & 4 == 0
    case (.plain, 0x63), (.plain, 0x69), (.plain, 0x6b), (.plain, 0x80...0x8f): true
    case (.plain, 0xc0...0xc1), (.plain, 0xc6...0xc7), (.plain, 0xd0...0xd3): true
    case (.plain, 0xd8...0xdf), (.plain, 0xf6...0xf7), (.plain, 0xfe...0xff): true
    case (.plain, _): false
    case (.escaped, 0x05...0x09), (.escaped, 0x0b), (.escaped, 0x0e), (.escaped, 0x30...0x37): false
    case (.escaped, 0x77), (.escaped, 0x80...0x8f), (.escaped, 0xa0...0xa2): false
    case (.escaped, 0xa8...0xaa), (.escaped, 0xc8...0xcf): false
    default: true
    }
  }

  /// Skips ModRM, the index byte and the displacement.
  private mutating func readOperand(_ bytes: [UInt8]) {
    let (mode, place) = (bytes[length] >> 6, bytes[length] & 7)
    modRM = bytes[length]
    length = length + 1
    guard mode != 3 else { return }
    let base: UInt8 = place == 4 ? bytes[length] & 7 : place
    if mode != 0 || base != 5 { self.base = base | (rex & 1) << 3 }
    length += (place == 4 ? 1 : 0) + (mode == 1 ? 1 : mode == 2 || base == 5 ? 4 : 0)
  }

  private var immediateLength: Int {
    switch (table, opcode) {
    case (.plain, _): plainImmediateLength
    case (.escaped, 0x80...0x8f): 4
    case (.escaped, 0x0f), (.escaped, 0x70...0x73), (.escaped, 0xa4), (.escaped, 0xac): 1
    case (.escaped, 0xba), (.escaped, 0xc2), (.escaped, 0xc4...0xc6), (.escaped3A, _): 1
    default: 0
    }
  }

  private var plainImmediateLength: Int {
    let word: Int = min(operandSize, 4)
    return switch opcode {
    case ..<0x40: opcode & 7 == 4 ? 1 : opcode & 7 == 5 ? word : 0
    case 0x6a, 0x6b, 0x70...0x80, 0x83, 0xa8, 0xb0...0xb7, 0xc0, 0xc1, 0xc6, 0xcd: 1
    case 0xe0...0xe7, 0xeb: 1
    case 0x68, 0x69, 0x81, 0xa9, 0xc7: word
    case 0xe8, 0xe9: 4
    case 0xb8...0xbf: operandSize
    case 0xa0...0xa3: legacy.contains(0x67) ? 4 : 8
    case 0xc2, 0xca: 2
    case 0xc8: 3
    case 0xf6: opcodeExtension < 2 ? 1 : 0
    case 0xf7: opcodeExtension < 2 ? word : 0
    default: 0
    }
  }
}
#endif

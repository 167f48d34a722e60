#if os(Linux) && arch(arm64)
import OrreryPlatform

/// An instruction of A64.
package struct Instruction {
  /// The operand of `mrs`, with the number of the target register left out.
  enum SystemRegister: Int {
    case model = 0x38_0000, affinity = 0x38_00a0, features = 0x38_0400, debugging = 0x38_0500
    case instructions = 0x38_0600, moreInstructions = 0x38_0620, memoryModel = 0x38_0700
    case random = 0x3b_2400, reseededRandom = 0x3b_2420
    case frequency = 0x3b_e000, counter = 0x3b_e040, synchronizedCounter = 0x3b_e0c0
  }

  package static let greatestLength: Int = 4
  /// The highest byte of `mrs`.
  static let systemByte: UInt8 = 0xd5

  let word: Int

  /// Decodes the instruction at the start of some bytes; nil if they end before it does.
  package init?(_ code: some Collection<UInt8>) {
    guard code.count >= 4 else { return nil }
    word = Int(Array(code.prefix(4)).integer(UInt32.self))
  }

  init(in file: CodeFile, at offset: Int) { word = file.number(UInt32.self, at: offset) }

  func has(_ pattern: Int, in mask: Int) -> Bool { word & mask == pattern }

  func bits(_ count: Int, from lowest: Int) -> Int { word >> lowest & (1 << count - 1) }

  func signedBits(_ count: Int, from lowest: Int) -> Int {
    (word << (64 - lowest - count)) >> (64 - count)
  }

  /// The number of the register in the instruction's field Rt; `first` and `second` are Rn and Rm.
  var target: Int { bits(5, from: 0) }
  var first: Int { bits(5, from: 5) }
  var second: Int { bits(5, from: 16) }

  var systemRegister: SystemRegister? { SystemRegister(rawValue: word & 0xff_ffe0) }

  /// What the instruction asks of the processor, if it is `mrs` or was that before a `CodePatch`.
  var query: ProcessorQuery? {
    guard [0, Int(Self.systemByte)].contains(word >> 24) else { return nil }
    return switch systemRegister {
    case .counter, .synchronizedCounter: .counter
    case .random, .reseededRandom: .random
    case .some: .identity
    // The other registers of features.
    case nil: has(0x38_0400, in: 0xff_fc00) ? .identity : nil
    }
  }

  /// What the instruction asks of the processor, if a signal at it is the trap of the time counter or comes from a
  /// `CodePatch`.
  package func query(raising signal: Int32) -> ProcessorQuery? {
    (signal == SIGILL) == (word >> 24 == 0) ? query : nil
  }

  /// Whether it is `svc`, `brk` or another that raises an exception.
  package var entersKernel: Bool { word >> 24 == 0xd4 }
  /// Whether the instruction would expose the flag of a single step to the program, which none does on arm64.
  package var movesFlags: Bool { false }
  /// Whether the instruction loops by itself over memory that it copies or sets, as some do from Armv8.8 on.
  package var countsDown: Bool { has(0x1900_0400, in: 0x3b20_0c00) }

  /// A summary of the values that the instruction compares or branches on, which changes in a loop that counts toward a
  /// bound.
  package func condition(in registers: Registers) -> Int {
    let width: Int = word >> 31 == 1 ? -1 : 0xffff_ffff
    let value = { (number: Int) -> Int in registers.value(of: number) & width }
    // cbz, cbnz, tbz and tbnz.
    if has(0x3400_0000, in: 0x7c00_0000) { return value(target) }
    // adds, subs and ands, and ccmp and ccmn: with a constant, and with a register.
    if has(0x3100_0000, in: 0x3f80_0000) || has(0x7200_0000, in: 0x7f80_0000)
      || has(0x3a40_0800, in: 0x3fe0_0800)
    {
      return value(first)
    }
    if has(0x2b00_0000, in: 0x3f00_0000) || has(0x6a00_0000, in: 0x7f00_0000)
      || has(0x3a40_0000, in: 0x3fe0_0800)
    {
      return value(first) &* 0x1_0000_0001b3 &+ value(second)
    }
    return has(0x5400_0000, in: 0xff00_0000) ? registers.statusFlags : 0
  }

  /// Whether it is `ldxr`, `stxr`, or one of their forms with ordering or for pairs; `casp` shares the encoding.
  var isExclusive: Bool {
    has(0x0800_0000, in: 0x3fa0_0000) || has(0x8820_0000, in: 0xbfa0_0000)
  }

  var isLoad: Bool { bits(1, from: 22) == 1 }

  package func exclusiveAccess(with registers: Registers) -> ExclusiveAccess? {
    guard isExclusive else { return nil }
    let size: Int = 1 << (word >> 30)
    let operands: [Int] = bits(1, from: 21) == 1 ? [target, bits(5, from: 10)] : [target]
    let stored: [UInt8] = operands.map(registers.value).flatMap { value in
      (0..<size).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
    }
    return ExclusiveAccess(
      address: registers.general[first], size: stored.count, stored: isLoad ? nil : stored
    ) { registers, loaded in
      for (place, operand) in operands.enumerated() where isLoad {
        let bytes: [UInt8] = Array(loaded[(place * size)...].prefix(size)).padded(to: 8)
        registers.set(operand, to: bytes.integer(Int.self))
      }
      if !isLoad { registers.set(second, to: 0) }
      registers.jump(by: 4)
    }
  }
}
#endif

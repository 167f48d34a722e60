#if os(Linux) && !arch(arm64)
import OrreryPlatform

/// The machine code that replaces the functions of the vDSO, so that they read virtual time or make a system call.
package enum VDSOCode {
  package static let symbolPrefix: String = "__vdso_"

  /// `clock_gettime`, after an instruction that loads the address of the words into r8.
  private static let clockCode: [UInt8] = [
    0x83, 0xff, 0x07, 0x77, 0x34,  // cmp edi, 7; ja slow
    0xb8, 0xd3, 0, 0, 0, 0x0f, 0xa3, 0xf8, 0x73, 0x2a,  // unless it is clock 0, 1, 4, 6 or 7: slow
    0x49, 0xff, 0x08, 0x78, 0x25,  // dec [r8]; js slow
    0x49, 0x83, 0x40, 0x08, 0x05, 0x49, 0x8b, 0x40, 0x08,  // add [r8+8], 5; mov rax, [r8+8]
    0x85, 0xff, 0x75, 0x04, 0x49, 0x03, 0x40, 0x10,  // for clock 0: add rax, [r8+16]
    0x31, 0xd2, 0xb9, 0x00, 0xca, 0x9a, 0x3b, 0x48, 0xf7, 0xf1,  // divide by 10^9
    0x48, 0x89, 0x06, 0x48, 0x89, 0x56, 0x08, 0x31, 0xc0, 0xc3,  // store both parts; return 0
    0xb8, 0xe4, 0, 0, 0, 0x0f, 0x05, 0xc3,  // slow: the system call
  ]

  /// `gettimeofday`, which also expects r8, and its distance from the start of `clock_gettime`.
  private static let timeOfDayCode: [UInt8] = [
    0x48, 0x85, 0xf6, 0x75, 0x36,  // with a time zone: slow
    0x48, 0x85, 0xff, 0x74, 0x31,  // without a time: slow
    0x49, 0xff, 0x08, 0x78, 0x2c,  // dec [r8]; js slow
    0x49, 0x83, 0x40, 0x08, 0x05, 0x49, 0x8b, 0x40, 0x08,  // add [r8+8], 5; mov rax, [r8+8]
    0x49, 0x03, 0x40, 0x10,  // add rax, [r8+16]
    0x31, 0xd2, 0xb9, 0x00, 0xca, 0x9a, 0x3b, 0x48, 0xf7, 0xf1,  // divide by 10^9
    0x48, 0x89, 0x07,  // store the seconds
    0x89, 0xd0, 0x31, 0xd2, 0xb9, 0xe8, 0x03, 0, 0, 0xf7, 0xf1,  // divide the rest by 1,000
    0x48, 0x89, 0x47, 0x08, 0x31, 0xc0, 0xc3,  // store the microseconds; return 0
    0xb8, 0x60, 0, 0, 0, 0x0f, 0x05, 0xc3,  // slow: the system call
  ]
  private static let timeOfDayOffset: Int = 80

  /// The words to write, by their offsets in the vDSO; `spare` is that of unused room, for the longer functions.
  package static func patches(
    for functions: [(name: String, offset: Int)], spare: Int, clockAt address: Int,
    trapsTimeOfDay: Bool
  ) -> [(offset: Int, word: Int)] {
    let bytes = { (value: Int, count: Int) in (0..<count).map { UInt8(value >> (8 * $0) & 0xff) } }
    let call = { (name: String) in
      [0xb8] + bytes(CallNumbers.byName[name[...]] ?? 0, 4) + [0x0f, 0x05, 0xc3]
    }
    let entries = functions.map { name, offset -> (Int, [UInt8]) in
      switch name {
      case "clock_gettime": (offset, [0xe9] + bytes(spare - offset - 5, 4))
      case "gettimeofday" where !trapsTimeOfDay:
        (offset, [0xe9] + bytes(spare + Self.timeOfDayOffset - offset - 5, 4))
      case "gettimeofday", "time", "getcpu", "clock_getres": (offset, call(name))
      default: (offset, [0x48, 0xc7, 0xc0] + bytes(-Int(ENOSYS), 4) + [0xc3])
      }
    }
    let load: [UInt8] = [0x49, 0xb8] + bytes(address, 8)
    let bodies: [(Int, [UInt8])] = [
      (spare, load + Self.clockCode), (spare + Self.timeOfDayOffset, load + Self.timeOfDayCode),
    ]
    return (bodies + entries).flatMap { words(of: $1, at: $0) }
  }

  /// The last word is padded with traps.
  private static func words(of code: [UInt8], at start: Int) -> [(offset: Int, word: Int)] {
    let padded: [UInt8] = code + repeatElement(BreakpointCode.trap, count: 7)
    return stride(from: 0, to: code.count, by: 8).map {
      (start + $0, padded.integer(Int.self, at: $0))
    }
  }
}
#endif

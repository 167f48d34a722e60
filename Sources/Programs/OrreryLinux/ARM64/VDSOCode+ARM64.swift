#if os(Linux) && arch(arm64)
/// The machine code that replaces the functions of the vDSO, so that they read virtual time or make a system call.
///
/// The code reads three words that the supervisor keeps up to date in the process: at offset 0 the readings that
/// are left before one must trap, at 8 the monotonic time, and at 16 the offset of the wall clock. The functions lie
/// one after the other, and the address of the words follows them at the label `words`. Branches and loads are
/// relative, so their encodings change whenever an instruction is added.
package enum VDSOCode {
  /// What precedes the names of the functions in the vDSO's symbol table.
  package static let symbolPrefix: String = "__kernel_"

  /// The instruction `bti c`, with which the target of an indirect call must begin.
  static let landingPad: Int = 0xd503_245f
  /// The instruction `b` without its distance, which counts instructions and fills `branchDistanceMask`.
  private static let branch: Int = 0x1400_0000
  private static let branchDistanceMask: Int = 0x3ff_ffff
  private static let instructionSize: Int = 4
  /// The instruction `add x11, x11, #0`, whose operand of 12 bits begins at the bit `addendShift`.
  private static let addReadingTime: Int = 0x9100_016b
  private static let addendShift: Int = 10

  /// The body of `clock_gettime`, which takes the clock's ID in w0 and a pointer to a `timespec` in x1.
  private static let clockGetTime: [Int] = [
    0x7100_1c1f,  // cmp w0, #7
    0x5400_02a8,  // b.hi clock_trap
    0x5280_1a69,  // mov w9, #0xd3 ; a bit for each of the clocks 0, 1, 4, 6 and 7
    0x1ac0_2529,  // lsr w9, w9, w0
    0x3600_0249,  // tbz w9, #0, clock_trap
    0x5800_0609,  // ldr x9, words
    0xa940_2d2a,  // ldp x10, x11, [x9] ; the readings left, and the monotonic time
    0xf100_054a,  // subs x10, x10, #1
    0xf900_012a,  // str x10, [x9]
    0x5400_01a4,  // b.mi clock_trap
    addReadingTime,  // add x11, x11, #readingTime
    0xf900_052b,  // str x11, [x9, #8]
    0x3500_0060,  // cbnz w0, clock_split ; only clock 0 is the wall clock
    0xf940_092c,  // ldr x12, [x9, #16]
    0x8b0c_016b,  // add x11, x11, x12
    // clock_split:
    0xd299_400c,  // mov x12, #0xca00
    0xf2a7_734c,  // movk x12, #0x3b9a, lsl #16 ; 10^9
    0x9acc_096d,  // udiv x13, x11, x12 ; seconds
    0x9b0c_adae,  // msub x14, x13, x12, x11 ; nanoseconds
    0xa900_382d,  // stp x13, x14, [x1]
    0xd280_0000,  // mov x0, #0
    0xd65f_03c0,  // ret
    // clock_trap:
    0xd280_0e28,  // mov x8, #113 ; SYS_clock_gettime
    0xd400_0001,  // svc #0
    0xd65f_03c0,  // ret
  ]

  /// The body of `gettimeofday`, which takes a pointer to a `timeval` in x0 and one to a time zone in x1.
  private static let getTimeOfDay: [Int] = [
    0xb500_0281,  // cbnz x1, day_trap
    0xb400_0260,  // cbz x0, day_trap
    0x5800_0349,  // ldr x9, words
    0xa940_2d2a,  // ldp x10, x11, [x9] ; the readings left, and the monotonic time
    0xf100_054a,  // subs x10, x10, #1
    0xf900_012a,  // str x10, [x9]
    0x5400_01c4,  // b.mi day_trap
    addReadingTime,  // add x11, x11, #readingTime
    0xf900_052b,  // str x11, [x9, #8]
    0xf940_092c,  // ldr x12, [x9, #16]
    0x8b0c_016b,  // add x11, x11, x12 ; the wall clock
    0xd299_400c,  // mov x12, #0xca00
    0xf2a7_734c,  // movk x12, #0x3b9a, lsl #16 ; 10^9
    0x9acc_096d,  // udiv x13, x11, x12 ; seconds
    0x9b0c_adae,  // msub x14, x13, x12, x11 ; nanoseconds
    0xd280_7d0c,  // mov x12, #1000
    0x9acc_09ce,  // udiv x14, x14, x12 ; microseconds
    0xa900_380d,  // stp x13, x14, [x0]
    0xd280_0000,  // mov x0, #0
    0xd65f_03c0,  // ret
    // day_trap:
    0xd280_1528,  // mov x8, #169 ; SYS_gettimeofday
    0xd400_0001,  // svc #0
    0xd65f_03c0,  // ret
  ]

  /// The body of `clock_getres`, which always makes the system call.
  private static let clockGetResolution: [Int] = [
    0xd280_0e48,  // mov x8, #114 ; SYS_clock_getres
    0xd400_0001,  // svc #0
    0xd65f_03c0,  // ret
  ]

  /// The body of every other function, which fails so that its caller makes the system call.
  private static let unsupported: [Int] = [
    0x9280_04a0,  // mov x0, #-38 ; -ENOSYS
    0xd65f_03c0,  // ret
  ]

  /// Where each body begins, counted in instructions from the first.
  private enum Entry {
    static let clockGetTime: Int = 0
    static let getTimeOfDay: Int = clockGetTime + VDSOCode.clockGetTime.count
    static let clockGetResolution: Int = getTimeOfDay + VDSOCode.getTimeOfDay.count
    static let unsupported: Int = clockGetResolution + VDSOCode.clockGetResolution.count
  }

  /// Returns the 8-byte words to write into the vDSO, each with its offset there.
  ///
  /// The bodies go to the unused room at the offset `spare`, and each function's entry becomes a branch to its body.
  /// `address` is that of the three words in the process, and `readingTime` the nanoseconds that a reading takes.
  package static func patches(
    for functions: [(name: String, offset: Int)], spare: Int, clockAt address: Int, readingTime: Int
  ) -> [(offset: Int, word: Int)] {
    assert((0..<1 << 12).contains(readingTime), "the time fits into one instruction")
    let entries: [(offset: Int, word: Int)] = functions.map { name, offset in
      let entry: Int =
        switch name {
        case "clock_gettime": Entry.clockGetTime
        case "gettimeofday": Entry.getTimeOfDay
        case "clock_getres": Entry.clockGetResolution
        default: Entry.unsupported
        }
      // The branch is the second instruction, after the landing pad.
      let target: Int = spare + instructionSize * entry
      let distance: Int = (target - offset - instructionSize) / instructionSize
      let jump: Int = branch | distance & branchDistanceMask
      return (offset, jump << 32 | landingPad)
    }
    let readers: [Int] = (clockGetTime + getTimeOfDay).map { (word: Int) in
      word == addReadingTime ? word | readingTime << addendShift : word
    }
    let parts: [[Int]] = [
      readers, clockGetResolution, unsupported,
      // The two halves of `words`, and padding up to a whole word.
      [address & 0xffff_ffff, address >> 32, 0],
    ]
    let all: [Int] = Array(parts.joined())
    let bodies: [(offset: Int, word: Int)] = (0..<all.count / 2).map { (pair: Int) in
      let (low, high): (Int, Int) = (all[2 * pair], all[2 * pair + 1])
      return (spare + 8 * pair, high << 32 | low)
    }
    return entries + bodies
  }
}
#endif

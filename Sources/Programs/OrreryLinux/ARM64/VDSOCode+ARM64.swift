#if os(Linux) && arch(arm64)
/// The machine code that replaces the functions of the vDSO, so that they read virtual time or make a system call.
package enum VDSOCode {
  package static let symbolPrefix: String = "__kernel_"

  /// `bti c`, with which the target of a computed call must begin.
  static let landingPad: Int = 0xd503_245f

  /// The functions, one after the other; the address of the three words follows.
  private static let code: [Int] = [
    // clock_gettime
    0x7100_1c1f, 0x5400_02a8,  // cmp w0, 7; b.hi slow
    0x5280_1a69, 0x1ac0_2529, 0x3600_0249,  // unless it is clock 0, 1, 4, 6 or 7: slow
    0x5800_0609, 0xa940_2d2a,  // x9 = the address; ldp x10, x11, [x9]
    0xf100_054a, 0xf900_012a, 0x5400_01a4,  // decrement [x9]; b.mi slow
    0x9100_156b, 0xf900_052b,  // add 5 to x11, and store it at [x9, 8]
    0x3500_0060, 0xf940_092c, 0x8b0c_016b,  // for clock 0: add [x9, 16]
    0xd299_400c, 0xf2a7_734c, 0x9acc_096d, 0x9b0c_adae,  // divide by 10^9
    0xa900_382d, 0xd280_0000, 0xd65f_03c0,  // store both parts; return 0
    0xd280_0e28, 0xd400_0001, 0xd65f_03c0,  // slow: the system call
    // gettimeofday
    0xb500_0281, 0xb400_0260,  // with a time zone, or without a time: slow
    0x5800_0349, 0xa940_2d2a,  // x9 = the address; ldp x10, x11, [x9]
    0xf100_054a, 0xf900_012a, 0x5400_01c4,  // decrement [x9]; b.mi slow
    0x9100_156b, 0xf900_052b,  // add 5 to x11, and store it at [x9, 8]
    0xf940_092c, 0x8b0c_016b,  // add [x9, 16]
    0xd299_400c, 0xf2a7_734c, 0x9acc_096d, 0x9b0c_adae,  // divide by 10^9
    0xd280_7d0c, 0x9acc_09ce,  // divide the rest by 1,000
    0xa900_380d, 0xd280_0000, 0xd65f_03c0,  // store both parts; return 0
    0xd280_1528, 0xd400_0001, 0xd65f_03c0,  // slow: the system call
    // clock_getres
    0xd280_0e48, 0xd400_0001, 0xd65f_03c0,  // the system call
    // any other
    0x9280_04a0, 0xd65f_03c0,  // return -ENOSYS
  ]

  /// The words to write, by their offsets in the vDSO; `spare` is that of unused room, for the functions.
  package static func patches(
    for functions: [(name: String, offset: Int)], spare: Int, clockAt address: Int,
    trapsTimeOfDay: Bool
  ) -> [(offset: Int, word: Int)] {
    let entries: [(offset: Int, word: Int)] = functions.map { name, offset in
      let start: Int =
        switch name {
        case "clock_gettime": 0
        case "gettimeofday": trapsTimeOfDay ? 0xb4 : 0x64
        case "clock_getres": 0xc0
        default: 0xcc
        }
      let distance: Int = (spare + start - offset - 4) / 4
      let jump: Int = 0x1400_0000 | distance & 0x3ff_ffff
      return (offset, jump << 32 | landingPad)
    }
    let all: [Int] = code + [address & 0xffff_ffff, address >> 32, 0]
    let bodies: [(offset: Int, word: Int)] = (0..<all.count / 2).map { (pair: Int) in
      let (low, high): (Int, Int) = (all[2 * pair], all[2 * pair + 1])
      return (spare + 8 * pair, high << 32 | low)
    }
    return entries + bodies
  }
}
#endif

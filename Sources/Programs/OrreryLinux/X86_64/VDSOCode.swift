#if os(Linux) && !arch(arm64)
import OrreryPlatform

/// The machine code that replaces the functions of the vDSO, so that they read virtual time or make a system call.
///
/// The code reads three words that the supervisor keeps up to date in the process, and whose address is in r8: at
/// offset 0 the readings that are left before one must trap, at 8 the monotonic time, and at 16 the offset of the
/// wall clock. Jumps are relative, so their encodings change whenever an instruction is added.
package enum VDSOCode {
  /// What precedes the names of the functions in the vDSO's symbol table.
  package static let symbolPrefix: String = "__vdso_"

  /// The body of `clock_gettime`, which takes the clock's ID in edi and a pointer to a `timespec` in rsi.
  private static func clockGetTime(taking time: Int) -> [[UInt8]] {
    [
      [0x83, 0xff, 0x07],  // cmp edi, 7
      [0x77, 0x37],  // ja clock_trap
      [0xb8, 0xd3, 0x00, 0x00, 0x00],  // mov eax, 0xd3 ; the bits of clocks 0, 1, 4, 6 and 7
      [0x0f, 0xa3, 0xf8],  // bt eax, edi
      [0x73, 0x2d],  // jnc clock_trap
      [0x49, 0xff, 0x08],  // dec qword ptr [r8] ; the readings left
      [0x78, 0x28],  // js clock_trap
      [0x49, 0x81, 0x40, 0x08] + immediate(time, size: 4),  // add qword ptr [r8 + 8], time
      [0x49, 0x8b, 0x40, 0x08],  // mov rax, [r8 + 8]
      [0x85, 0xff],  // test edi, edi
      [0x75, 0x04],  // jnz clock_split ; only clock 0 is the wall clock
      [0x49, 0x03, 0x40, 0x10],  // add rax, [r8 + 16]
      // clock_split:
      [0x31, 0xd2],  // xor edx, edx
      [0xb9, 0x00, 0xca, 0x9a, 0x3b],  // mov ecx, 1000000000
      [0x48, 0xf7, 0xf1],  // div rcx
      [0x48, 0x89, 0x06],  // mov [rsi], rax ; seconds
      [0x48, 0x89, 0x56, 0x08],  // mov [rsi + 8], rdx ; nanoseconds
      [0x31, 0xc0],  // xor eax, eax
      [0xc3],  // ret
      // clock_trap:
      [0xb8, 0xe4, 0x00, 0x00, 0x00],  // mov eax, 228 ; SYS_clock_gettime
      [0x0f, 0x05],  // syscall
      [0xc3],  // ret
    ]
  }

  /// The body of `gettimeofday`, which takes a pointer to a `timeval` in rdi and one to a time zone in rsi.
  private static func getTimeOfDay(taking time: Int) -> [[UInt8]] {
    [
      [0x48, 0x85, 0xf6],  // test rsi, rsi
      [0x75, 0x39],  // jnz day_trap
      [0x48, 0x85, 0xff],  // test rdi, rdi
      [0x74, 0x34],  // jz day_trap
      [0x49, 0xff, 0x08],  // dec qword ptr [r8] ; the readings left
      [0x78, 0x2f],  // js day_trap
      [0x49, 0x81, 0x40, 0x08] + immediate(time, size: 4),  // add qword ptr [r8 + 8], time
      [0x49, 0x8b, 0x40, 0x08],  // mov rax, [r8 + 8]
      [0x49, 0x03, 0x40, 0x10],  // add rax, [r8 + 16] ; the wall clock
      [0x31, 0xd2],  // xor edx, edx
      [0xb9, 0x00, 0xca, 0x9a, 0x3b],  // mov ecx, 1000000000
      [0x48, 0xf7, 0xf1],  // div rcx
      [0x48, 0x89, 0x07],  // mov [rdi], rax ; seconds
      [0x89, 0xd0],  // mov eax, edx
      [0x31, 0xd2],  // xor edx, edx
      [0xb9, 0xe8, 0x03, 0x00, 0x00],  // mov ecx, 1000
      [0xf7, 0xf1],  // div ecx
      [0x48, 0x89, 0x47, 0x08],  // mov [rdi + 8], rax ; microseconds
      [0x31, 0xc0],  // xor eax, eax
      [0xc3],  // ret
      // day_trap:
      [0xb8, 0x60, 0x00, 0x00, 0x00],  // mov eax, 96 ; SYS_gettimeofday
      [0x0f, 0x05],  // syscall
      [0xc3],  // ret
    ]
  }

  /// The bytes from the start of `clock_gettime` to that of `gettimeofday`: its length, rounded up to whole words.
  private static let timeOfDayOffset: Int = 80
  /// The length of `jmp` with a 32-bit distance, which counts from the end of the instruction.
  private static let jumpLength: Int = 5

  /// Returns the 8-byte words to write into the vDSO, each with its offset there.
  ///
  /// The two long bodies go to the unused room at the offset `spare`, and their functions' entries jump there.
  /// `address` is that of the three words in the process, and `readingTime` the nanoseconds that a reading takes.
  package static func patches(
    for functions: [(name: String, offset: Int)], spare: Int, clockAt address: Int, readingTime: Int
  ) -> [(offset: Int, word: Int)] {
    let entries = functions.map { name, offset -> (Int, [[UInt8]]) in
      switch name {
      case "clock_gettime": (offset, [jump(from: offset, to: spare)])
      case "gettimeofday": (offset, [jump(from: offset, to: spare + timeOfDayOffset)])
      case "time", "getcpu", "clock_getres": (offset, systemCall(named: name))
      default: (offset, unsupported)
      }
    }
    let load: [UInt8] = [0x49, 0xb8] + immediate(address, size: 8)  // movabs r8, address
    let bodies: [(Int, [[UInt8]])] = [
      (spare, [load] + clockGetTime(taking: readingTime)),
      (spare + timeOfDayOffset, [load] + getTimeOfDay(taking: readingTime)),
    ]
    return (bodies + entries).flatMap { words(of: Array($1.joined()), at: $0) }
  }

  private static func jump(from start: Int, to target: Int) -> [UInt8] {
    [0xe9] + immediate(target - start - jumpLength, size: 4)  // jmp target
  }

  /// The body of a function that always makes its system call.
  private static func systemCall(named name: String) -> [[UInt8]] {
    let number: Int = CallNumbers.byName[name[...]] ?? 0
    return [
      [0xb8] + immediate(number, size: 4),  // mov eax, number
      [0x0f, 0x05],  // syscall
      [0xc3],  // ret
    ]
  }

  /// The body of every other function, which fails so that its caller makes the system call.
  private static var unsupported: [[UInt8]] {
    [
      [0x48, 0xc7, 0xc0] + immediate(-Int(ENOSYS), size: 4),  // mov rax, -ENOSYS
      [0xc3],  // ret
    ]
  }

  /// The lowest bytes of a value in little-endian order, as an instruction's operand.
  private static func immediate(_ value: Int, size: Int) -> [UInt8] {
    (0..<size).map { UInt8(value >> (8 * $0) & 0xff) }
  }

  /// Cuts code into 8-byte words with their offsets, and pads the last word with `int3`.
  private static func words(of code: [UInt8], at start: Int) -> [(offset: Int, word: Int)] {
    let padded: [UInt8] = code + repeatElement(BreakpointCode.trap, count: 7)
    return stride(from: 0, to: code.count, by: 8).map {
      (start + $0, padded.integer(Int.self, at: $0))
    }
  }
}
#endif

#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// What is changed in a process right after exec, before its first instruction.
///
/// The random bytes of the auxiliary vector are seeded, and the vDSO is patched so that it reads no real
/// clock. Most trapped calls would be `clock_gettime`, so that one reads the virtual time from three words
/// on the stack, which the supervisor writes before it resumes the process: the readings that are left
/// before one traps, the monotonic time, and the offset of the wall clock.
struct ProgramImage {
  /// The three words.
  struct ClockWords: BitwiseCopyable {
    let readingsLeft: Int64
    let monotonic: Int64
    let wallOffset: Int64
  }

  /// Each reading takes 5 ns, so all of them together take less than one trapped call.
  static let fastReadings: Int64 = 32

  private enum AuxiliaryKey: Int {
    case ignored = 1, random = 25, vdso = 33
  }

  /// The offsets of the functions in the vDSO, which is the same in every process, and of its section
  /// headers, which nothing reads and which make room for the code.
  private static let layout: Layout? = readLayout()

  private typealias Layout = (functions: [(name: String, offset: Int)], spare: Int)

  /// A static program cannot ask the dynamic linker for it.
  private static func readLayout() -> Layout? {
    guard let header = orrery_vdso() else { return nil }
    let spare: Int = header.load(fromByteOffset: 0x28, as: Int.self)
    let sections: Int = Int(header.load(fromByteOffset: 0x3c, as: UInt16.self))
    let symbols: [CodeFile.Symbol] =
      CodeFile(UnsafeRawBufferPointer(start: header, count: spare + 64 * sections))?.symbols ?? []
    var functions: [(name: String, offset: Int)] = []
    for name in ["clock_gettime", "gettimeofday", "time", "getcpu", "clock_getres", "getrandom"] {
      guard let symbol = symbols.first(where: { $0.name == "__vdso_" + name }) else { continue }
      functions.append((name, symbol.offset))
    }
    return functions.isEmpty || sections < 3 ? nil : (functions, spare)
  }

  let thread: TracedThread
  /// A Maelstrom node traps at each `gettimeofday`, on which its released seeds depend.
  let isOfServer: Bool

  /// Makes the changes; returns the address of the three words, or nil if the vDSO had to be hidden.
  func prepare(randomBytes: [UInt8]) -> Pointer<ClockWords>? {
    thread.transferRegisters(.getRegisters)
    let start = thread.registers.stack
    var words: [Int] = []
    let readOne = {
      words.append(thread.read(Pointer(start + 8 * words.count)) ?? 0)
    }
    // The number of arguments; arguments and environment, each ended by zero; then pairs up to a zero key.
    readOne()
    while words.dropFirst().count(where: { $0 == 0 }) < 2 { readOne() }
    var vdso: Int?
    repeat {
      readOne()
      readOne()
      let key = AuxiliaryKey(rawValue: words[words.count - 2])
      if key == .random { thread.write(all: randomBytes, to: Pointer(words[words.count - 1])) }
      if key == .vdso { vdso = words.count - 2 }
    } while words[words.count - 2] != 0
    // Moving all of this down frees 32 bytes above it, and keeps the stack aligned.
    let address = start - 32 + 8 * words.count
    let isPatched = vdso.map { patch(vdsoAt: words[$0 + 1], clockAt: address) } ?? false
    if let vdso, !isPatched { words[vdso] = AuxiliaryKey.ignored.rawValue }
    // The kernel maps 128 KiB of stack below the arguments, so this fails only if the process was just killed.
    guard thread.write(all: words, to: Pointer(start - 32)) else { return nil }
    thread.registers.stack -= 32
    thread.transferRegisters(.setRegisters)
    return isPatched ? Pointer(address) : nil
  }

  private func patch(vdsoAt base: Int, clockAt address: Int) -> Bool {
    guard let (functions, spare) = Self.layout else { return false }
    return VDSOCode.patches(
      for: functions, spare: spare, clockAt: address, trapsTimeOfDay: !isOfServer
    )
    .allSatisfy { thread.trace(.pokeText, address: base + $0.offset, data: $0.word) == 0 }
  }
}
#endif

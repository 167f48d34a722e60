#if os(Linux)
import CSupervisor
import Determinism
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Makes a process deterministic right after exec, before its first instruction.
///
/// Its addresses and the random bytes on its stack are seeded, and the vDSO is patched so that it reads no real clock.
/// Most trapped calls would be `clock_gettime`, so that function reads the virtual time from three words on the stack,
/// which the supervisor writes before it resumes the process: the number of readings left before one traps, the
/// monotonic time, and the offset of the wall clock.
struct ProgramImage {
  /// The three words on a process's stack from which its patched vDSO reads the virtual time.
  struct ClockWords: BitwiseCopyable {
    let readingsLeft: Int64
    let monotonic: RawInstant
    let wallOffset: RawDuration
  }

  /// How many readings of the clock the vDSO answers before one traps.
  static let fastReadings: Int64 = 32

  /// The offsets of the vDSO's functions and of its ELF section headers, which are the same in every process.
  ///
  /// Nothing reads the headers, so the supervisor's replacement code for the clock functions is written over them.
  private static let layout: Layout? = readLayout()

  private typealias Layout = (functions: [(name: String, offset: Int)], spare: Int)

  /// Parses the supervisor's own vDSO for its functions, since a static program cannot ask the dynamic linker for them.
  private static func readLayout() -> Layout? {
    guard let header = orrery_vdso() else { return nil }
    let spare: Int = header.load(fromByteOffset: 0x28, as: Int.self)
    let sections: Int = Int(header.load(fromByteOffset: 0x3c, as: UInt16.self))
    let symbols: [CodeFile.Symbol] =
      CodeFile(UnsafeRawBufferPointer(start: header, count: spare + 64 * sections))?.symbols ?? []
    var functions: [(name: String, offset: Int)] = []
    for name in ["clock_gettime", "gettimeofday", "time", "getcpu", "clock_getres", "getrandom"] {
      guard let symbol = symbols.first(where: { $0.name == VDSOCode.symbolPrefix + name }) else {
        continue
      }
      functions.append((name, symbol.offset))
    }
    return functions.isEmpty || sections < 4 ? nil : (functions, spare)
  }

  let thread: TracedThread
  private let hasHooks: Bool
  private let runnerHooks: [RunnerSupport.Hook]

  init(thread: TracedThread, on host: Host?) {
    self.thread = thread
    hasHooks = host?.plan.breakpoints.preempts == true
    runnerHooks = host.flatMap { $0.plan.limits(ofNode: $0.nodeIndex).runners?.hooks } ?? []
  }

  /// Derives the process's address layout from the seed, and patches its code and its vDSO.
  ///
  /// Returns the address from which the vDSO reads the virtual time, or nil if the process gets no vDSO.
  func prepare(by randomness: ProgramRandomness, readingTime: RawDuration, isInExec: Bool)
    -> Pointer<ClockWords>?
  {
    let mappings: [Mapping] = ProcessFile("maps", of: thread.identifier).mappings(onlyShared: false)
    CodePatch.write(\.replacement, in: mappings, of: thread)
    guard let inject = ExecInjector(thread, isInExec: isInExec) else { return nil }
    defer { inject.finish() }
    for (option, value) in Architecture.controlsAfterExec {
      inject(.control, option, value, 0, 0, 0)
    }
    guard var stack = InitialStack(of: thread), let random = stack.values[.random] else {
      return nil
    }
    thread.write(all: randomness.bytes(count: 16, isHashSeed: true), to: Pointer(random))
    var addresses: AddressLayout = AddressLayout(
      of: mappings, stack: stack, draw: randomness.draw(.layout), by: inject)
    addresses.moveProgram(notingIn: &stack)
    addresses.reserveTop()
    thread.process.traits.largeMappings = addresses.largeMappings
    // The random bytes lie right above the kernel's vector, whose length must leave no trace.
    let (old, clock): (Int, Int) = (inject.registers.stack, (random - 32) & ~15)
    thread.write(all: [UInt8](repeating: 0, count: random - old), to: Pointer(old))
    if let vdso = stack.values[.vdso],
      !patch(vdsoAt: vdso, clockAt: clock, readingTime: readingTime)
    {
      stack.values[.vdso] = nil
    }
    let hook: RuntimeHook? =
      hasHooks ? RuntimeHook(for: thread, with: stack, besides: runnerHooks) : nil
    let top: Int = hook?.insert(into: &stack, below: clock, in: addresses) ?? clock
    let words: [Int] = stack.lists + stack.vector
    inject.registers.stack = (top - addresses.stackGap - 8 * words.count) & ~15
    addresses.growStack(to: inject.registers.stack)
    thread.write(all: words, to: Pointer(inject.registers.stack))
    addresses.publish(stack)
    return stack.values[.vdso] == nil ? nil : Pointer(clock)
  }

  private func patch(vdsoAt base: Int, clockAt address: Int, readingTime: RawDuration) -> Bool {
    guard let (functions, spare) = Self.layout else { return false }
    return VDSOCode.patches(
      for: functions, spare: spare, clockAt: address, readingTime: Int(readingTime)
    )
    .allSatisfy { thread.trace(.pokeText, address: base + $0.offset, data: $0.word) == 0 }
  }
}
#endif

#if os(Linux) && arch(arm64)
package import OrreryPlatform

/// `user_pt_regs`, and the number of the system call, which is a set of its own.
///
/// x0 is both a call's first argument and its result, and has whichever was assigned last.
package struct Registers: BitwiseCopyable {
  private var values: InlineArray<31, Int> = InlineArray(repeating: 0)
  /// The stack pointer, `sp`.
  package var stack: Int = 0
  /// The address of the next instruction, `pc`.
  package private(set) var instruction: Int = 0
  private var state: Int = 0
  private var firstArgument: Int = 0
  /// The number of the system call; the kernel skips it if that is -1.
  package var call: Int = 0

  /// The other sets that a copy of a thread needs, with their sizes: `NT_PRFPREG` and `NT_ARM_TLS`.
  package static let furtherSets: [(number: Int, size: Int)] = [(2, 528), (0x401, 8)]
  /// Whether Linux decides on restarting a call after the stop at a signal; on arm64 it has decided before.
  package static let restartsAfterSignalStop: Bool = false
  /// Whether all registers can be written at the stop that ends a call; on arm64 Linux uses x7 there, and then restores
  /// it.
  package static let areWholeAfterCall: Bool = false
  /// `NT_PRSTATUS` and `NT_ARM_SYSTEM_CALL`.
  private static let (generalSet, callSet): (Int, Int) = (1, 0x404)
  private static let generalSize: Int = 34 * 8
  /// The bits of the condition flags N, Z, C and V in `pstate`.
  private static let statusMask: Int = 0xf000_0000

  package init() {}

  package mutating func load(from thread: pid_t) {
    let (request, size): (TraceRequest, Int) = (.getRegisterSet, Self.generalSize)
    var number: Int32 = -1
    withUnsafeMutablePointer(to: &self) {
      _ = request.transfer(set: Self.generalSet, of: thread, at: $0, size: size)
    }
    withUnsafeMutablePointer(to: &number) {
      _ = request.transfer(set: Self.callSet, of: thread, at: $0, size: 4)
    }
    (firstArgument, call) = (values[0], Int(number))
  }

  package func store(in thread: pid_t) {
    let request: TraceRequest = .setRegisterSet
    withUnsafePointer(to: self) {
      _ = request.transfer(set: Self.generalSet, of: thread, at: $0, size: Self.generalSize)
    }
    withUnsafePointer(to: Int32(truncatingIfNeeded: call)) {
      _ = request.transfer(set: Self.callSet, of: thread, at: $0, size: 4)
    }
  }

  package func storeCall(in thread: pid_t) { store(in: thread) }

  /// The floating-point and vector registers of a stopped thread: `user_fpsimd_state` without its padding.
  package static func floatingValues(of thread: pid_t) -> [UInt8] {
    var bytes: [UInt8] = Array(repeating: 0, count: furtherSets[0].size)
    bytes.withUnsafeMutableBytes {
      _ = TraceRequest.getRegisterSet.transfer(
        set: furtherSets[0].number, of: thread, at: $0.baseAddress, size: $0.count)
    }
    return bytes.dropLast(8)
  }

  package var result: Int {
    get { values[0] }
    set { values[0] = newValue }
  }

  package var statusFlags: Int { state & Self.statusMask }

  /// The address of the running goroutine's `g` struct, which all versions of Go keep in x28.
  package var goroutine: Int { values[28] }
  package var goroutineSlot: Pointer<Int> { .null }
  /// The address of the breakpoint that the thread has hit; on arm64 it stops at `brk`, not behind it.
  package var breakpointAddress: Int { instruction }

  /// x0 to x30, and the stack pointer.
  package var general: [Int] { values.indices.map { values[$0] } + [stack] }

  /// The address to which a function returns, provided that the thread is at its first instruction.
  package func returnAddress(reading word: (Int) -> Int?) -> Int? { values[30] }

  package var framePointer: Int { values[29] }
  /// What `pthread_self` returns, which no register has on arm64.
  package var threadHandle: Int? { nil }

  /// The value of a register as an instruction's operand, where 31 is the zero register.
  func value(of number: Int) -> Int { number == 31 ? 0 : values[number] }

  mutating func set(_ number: Int, to value: Int) { if number != 31 { values[number] = value } }

  /// An argument of the system call, from zero.
  package subscript(argument: Int) -> Int {
    get { argument == 0 ? firstArgument : values[argument] }
    set {
      precondition(argument < 6, "a system call has six arguments")
      values[argument] = newValue
      if argument == 0 { firstArgument = newValue }
    }
  }

  /// Moves the thread back before its `svc` instruction, so that it makes the call again.
  package mutating func repeatCall() {
    (values[0], values[8]) = (firstArgument, call)
    instruction -= 4
  }

  /// Chooses the call that the next `svc` instruction makes.
  package mutating func select(_ next: RealCall) { (values[8], call) = (next.number, -1) }

  package mutating func jump(by distance: Int) { instruction += distance }

  package mutating func repeatBreakpoint() {}

  package mutating func identify(_ processor: VirtualProcessor, by read: Instruction) {
    finish(read, with: processor.answer(to: read.systemRegister))
  }

  package mutating func readTimeStamp(_ count: Int, by read: Instruction) {
    finish(read, with: count)
  }

  /// Emulates a successful read of `RNDR`, which clears all flags.
  package mutating func readRandom(_ bits: UInt64, by read: Instruction) {
    state &= ~Self.statusMask
    finish(read, with: Int(truncatingIfNeeded: bits))
  }

  private mutating func finish(_ read: Instruction, with value: Int) {
    set(read.target, to: value)
    instruction += 4
  }
}
#endif

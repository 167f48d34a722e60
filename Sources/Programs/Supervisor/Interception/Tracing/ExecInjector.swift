#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Makes a process execute system calls for the supervisor, between its exec and its first instruction.
///
/// Unlike the `Injector` of snapshots, it works during a run: the process may be interrupted or killed meanwhile.
final class ExecInjector {
  /// The most ptrace stops to wait through for one injected call: its entry, its seccomp stop, its exit, and some for
  /// SIGSTOP.
  private static let mostStops: Int = 8

  let thread: TracedThread
  /// The registers with which the program will start.
  var registers: Registers
  private let mask: UInt64
  private let firstCode: Int

  /// Prepares a process that has just called exec for injected system calls; nil if the process is dead.
  ///
  /// It blocks all signals, and puts a `syscall` instruction at the entry point. `isInExec` says that the thread has
  /// yet to return from exec.
  init?(_ thread: TracedThread, isInExec: Bool) {
    guard !isInExec || Self.finishCall(of: thread) else { return nil }
    thread.transferRegisters(.getRegisters)
    var code: Int = 0
    withUnsafeMutablePointer(to: &code) {
      _ = thread.trace(.peekText, address: thread.registers.instruction, data: Int(bitPattern: $0))
    }
    (self.thread, registers, mask, firstCode) = (thread, thread.registers, thread.signalMask, code)
    thread.signalMask = .max
    thread.trace(.pokeText, address: registers.instruction, data: Architecture.callInstruction)
  }

  /// Makes the process execute a system call, and returns the result or a negated errno.
  @discardableResult
  func callAsFunction(_ call: RealCall, _ arguments: Int...) -> Int {
    assert(arguments.count <= 6, "a system call has at most six arguments")
    thread.registers = registers
    for (index, value) in arguments.enumerated() { thread.registers[index] = value }
    thread.registers.select(call)
    thread.transferRegisters(.setRegisters)
    guard Self.finishCall(of: thread) else { return -Int(ESRCH) }
    thread.transferRegisters(.getRegisters)
    return thread.registers.result
  }

  func finish() {
    thread.trace(.pokeText, address: registers.instruction, data: firstCode)
    (thread.registers, thread.signalMask) = (registers, mask)
    thread.transferRegisters(.setRegisters)
  }

  /// Resumes a thread until it leaves its system call; false if it does not.
  ///
  /// It waits only for stops, so that a death is left for the tracer to reap.
  private static func finishCall(of thread: TracedThread) -> Bool {
    let options: Int = Int(WSTOPPED | Linux.allChildren)
    for _ in 0..<mostStops {
      guard thread.trace(.resumeToCall) == 0 else { return false }
      while RealCall.awaitChild(Int(Linux.oneChild), Int(thread.identifier), 0, options) == -Int(
        EINTR)
      {}
      if thread.isLeavingCall { return true }
    }
    return false
  }
}
#endif

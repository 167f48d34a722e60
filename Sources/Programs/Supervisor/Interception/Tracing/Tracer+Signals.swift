#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension Tracer {
  /// Delivers a signal that is meant for the program.
  func passOn(_ signal: Int32, to thread: TracedThread) {
    kernel.log?.noteSignal(signal, to: thread)
    var info = SignalInfo()
    withUnsafeMutablePointer(to: &info) { pointer in
      thread.trace(.getSignalInfo, data: Int(bitPattern: pointer))
      kernel.signals.disguise(&pointer.pointee, takenBy: thread.process)
      thread.trace(.setSignalInfo, data: Int(bitPattern: pointer))
    }
    guard !kernel.signals.isDropped(info, by: thread) else { return thread.proceed() }
    if let restart = thread.restart.take() {
      thread.transferRegisters(.getRegisters)
      if thread.registers.instruction == restart.instruction { thread.registers = restart }
      thread.transferRegisters(.setRegisters)
    }
    thread.proceed(with: signal)
  }
}
#endif

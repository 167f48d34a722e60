#if os(Linux)
package import OrreryPlatform

/// The requests of `ptrace`.
package enum TraceRequest: Int {
  case peekText = 1
  case pokeText = 4
  case resume = 7
  case step = 9
  case getRegisters = 12
  case setRegisters = 13
  case getFloatingRegisters = 14
  case attach = 16
  case detach = 17
  case resumeToCall = 24
  case setOptions = 0x4200
  case getEventMessage = 0x4201
  case getSignalInfo = 0x4202
  case setSignalInfo = 0x4203
  case getRegisterSet = 0x4204
  case setRegisterSet = 0x4205
  case peekSignalInfo = 0x4209
  case getSignalMask = 0x420a
  case setSignalMask = 0x420b
  case getCallInfo = 0x420e

  /// Reads or writes a set of registers; returns how many bytes that took, or nil if it failed.
  @discardableResult
  package func transfer(set: Int, of thread: pid_t, at bytes: UnsafeRawPointer?, size: Int) -> Int?
  {
    var vector: IOVector = IOVector(base: Pointer(Int(bitPattern: bytes)), length: size)
    let result: Int = withUnsafeMutablePointer(to: &vector) {
      RealCall.ptrace(rawValue, Int(thread), set, Int(bitPattern: $0))
    }
    return result < 0 ? nil : vector.length
  }
}

/// Why a tracee stopped, besides for a signal.
package enum PtraceEvent: Int32 {
  case fork = 1
  case vfork = 2
  case clone = 3
  case exec = 4
  case seccomp = 7

  /// The signal of a stop at the beginning or end of a call, under `PTRACE_O_TRACESYSGOOD`.
  package static let callSignal: Int32 = 0x85
  /// The ptrace options of every tracee: `PTRACE_O_TRACESYSGOOD`, all of these events, and `PTRACE_O_EXITKILL`.
  ///
  /// With the last, no tracee outlives its tracer.
  package static let options: Int = 1 | 1 << 1 | 1 << 2 | 1 << 3 | 1 << 4 | 1 << 7 | 1 << 20
}
#endif

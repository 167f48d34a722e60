#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Implements gdb's breakpoints and single steps, hidden from the tracer.
///
/// gdb's breakpoints are in memory only while a thread runs its own code: each stop and each system call lifts them. So
/// no fork inherits one, and the supervisor never reads or overwrites one. Where the supervisor has a breakpoint too,
/// that comes first, and gdb stops when the instruction is really about to run.
extension GDBStub {
  /// The breakpoints, watchpoints and single step that are set up for gdb in the running thread, until its next stop.
  struct Instrumentation {
    var planted: [(address: Int, code: BreakpointCode.Unit)] = []
    var watched: [Watchpoint] = []
    var isStep: Bool = false
    /// The thread's original signal mask, if SIGTRAP had to be unblocked for a single step.
    var mask: UInt64?
  }

  private func isShown(_ thread: TracedThread) -> Bool {
    thread.process.debugger != nil && order.shown?.contains(thread.virtualIdentifier) != false
  }

  private func isStepping(_ thread: TracedThread) -> Bool {
    order.step?.thread == thread.virtualIdentifier
  }

  /// Resumes a thread that gdb debugs, in place of `TracedThread.proceed`, with gdb's breakpoints or step set up.
  func resume(_ thread: TracedThread, with signal: Int32) {
    let isInCall: Bool = thread.isInCall
    if signal != 0 {
      let isPassed: Bool = passedSignals.contains(Self.number(ofSignal: signal))
      if isStepping(thread) || isShown(thread) && !isPassed { stop(thread, for: signal) }
    } else if isStepping(thread), !isInCall, order.step?.start != thread.programCounter {
      // A system call is over, or the supervisor has emulated the instruction.
      stop(thread, for: SIGTRAP)
    } else {
      attend(to: thread)
    }
    instrumentation = Instrumentation()
    guard thread.process.debugger != nil else { return thread.proceed(with: signal) }
    if !isInCall, isShown(thread) { prepare(thread, isSignalled: signal != 0) }
    thread.trace(instrumentation.isStep ? .step : .resumeToCall, data: Int(signal))
  }

  private func prepare(_ thread: TracedThread, isSignalled: Bool) {
    watch(thread)
    guard isStepping(thread) else { return plant(at: breakpoints.sorted(), in: thread) }
    // The trap flag of a step must reach neither the kernel nor the stack.
    let next: Instruction? = isSignalled ? nil : thread.instruction(at: thread.programCounter)
    if next?.movesFlags == true { return plant(at: [thread.programCounter + 1], in: thread) }
    instrumentation.isStep = next?.entersKernel != true
    let (mask, trap): (UInt64, UInt64) = (thread.signalMask, 1 << UInt64(SIGTRAP - 1))
    guard instrumentation.isStep, !isSignalled, mask & trap != 0 else { return }
    (instrumentation.mask, thread.signalMask) = (mask, mask & ~trap)
  }

  private func plant(at addresses: [Int], in thread: TracedThread) {
    for address in addresses {
      guard let code: BreakpointCode.Unit = thread.read(Pointer(address)),
        code != BreakpointCode.trap
      else {
        continue
      }
      thread.overwriteCode(with: BreakpointCode.trap, at: address)
      instrumentation.planted.append((address, code))
    }
  }

  private func watch(_ thread: TracedThread) {
    instrumentation.watched = watchpoints
    if !watchpoints.isEmpty { Watchpoint.arm(watchpoints, in: thread.identifier) }
  }

  /// Removes gdb's breakpoints and watchpoints from a stopped thread; returns the stop's reason if a watchpoint has
  /// trapped.
  private func lift(from thread: TracedThread) -> String? {
    defer { instrumentation = Instrumentation() }
    for (address, code) in instrumentation.planted
    where thread.read(Pointer(address)) == BreakpointCode.trap {
      thread.overwriteCode(with: code, at: address)
    }
    if let mask = instrumentation.mask { thread.signalMask = mask }
    guard !instrumentation.watched.isEmpty else { return nil }
    return Watchpoint.disarm(instrumentation.watched, in: thread.identifier).map {
      "watch:\(String($0.address, radix: 16));"
    }
  }

  /// Handles a stop of the running thread that was caused only for gdb, and resumes the thread; false for any other
  /// report.
  func takes(_ report: Reaper.Report, of thread: TracedThread) -> Bool {
    guard report.thread == thread.identifier, report.isStop else { return false }
    let before: Instrumentation = instrumentation
    let access: String? = lift(from: thread)
    guard report.event == nil else { return false }
    if report.signal == PtraceEvent.callSignal {
      guard thread.sequel == nil else { return false }
    } else if report.signal != SIGTRAP {
      return false
    } else if case let code = thread.signalCode, code != BreakpointCode.signalCode {
      guard code > 0, before.isStep || access != nil else { return false }
      stop(thread, for: SIGTRAP, access ?? "")
    } else {
      var registers: Registers = thread.realRegisters
      guard before.planted.contains(where: { $0.address == registers.breakpointAddress }) else {
        return false
      }
      registers.repeatBreakpoint()
      thread.realRegisters = registers
      stop(thread, for: SIGTRAP, isStepping(thread) ? "" : "swbreak:;")
    }
    thread.proceed()
    return true
  }

  /// Lets gdb's breakpoints and watchpoints act during a single step that the supervisor makes itself; call it before
  /// the step.
  func beginStep(of thread: TracedThread) {
    if isShown(thread), !isStepping(thread), !thread.isInCall,
      breakpoints.contains(thread.programCounter)
    {
      stop(thread, for: SIGTRAP, "swbreak:;")
    }
    instrumentation = Instrumentation()
    if isShown(thread) { watch(thread) }
  }

  func endStep(of thread: TracedThread, isDone: Bool) {
    let access: String? = lift(from: thread)
    if isDone, access != nil || isStepping(thread) { stop(thread, for: SIGTRAP, access ?? "") }
  }
}

extension TracedThread {
  /// The thread's actual registers, read and written directly through ptrace, so that the supervisor's own cached copy
  /// of them is left alone.
  fileprivate var realRegisters: Registers {
    get {
      var values: Registers = Registers()
      values.load(from: identifier)
      return values
    }
    set { newValue.store(in: identifier) }
  }

  /// The address of the thread's next instruction.
  var programCounter: Int { realRegisters.instruction }

  fileprivate var signalCode: Int32 {
    var info: SignalInfo = SignalInfo()
    withUnsafeMutablePointer(to: &info) { _ = trace(.getSignalInfo, data: Int(bitPattern: $0)) }
    return info.code
  }
}
#endif

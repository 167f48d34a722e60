#if os(Linux) && arch(x86_64)
import OrreryPlatform
import Synchronization

/// Leaving a program to a debugger; see `HandOver`.
extension SupervisedProgram {
  func handOver() {
    let living: [TracedProcess] = processes.filter { !$0.hasEnded }
    let size = { (process: TracedProcess) in self.threads.count { $0.process === process } }
    // The node is neither the wrapper script that started it nor the small helper of its runtime.
    guard let node = living.reversed().max(by: { size($0) < size($1) }) else { return }
    for process in living {
      process.files.close { _ in false }
      // Time stands almost still, so that no timeout expires while somebody steps through the code.
      let now: Int64 = clock.reading(of: .monotonic)
      if let address = process.clockAddress {
        thread(named: process.identifier)?
          .write([.max, now, clock.reading(of: .wall) - now], at: address)
      }
    }
    for thread in threads { rewind(thread) }
    // The others find the stop of their process pending when they are let go.
    Kernel.tkill(Int(node.identifier), Int(SIGSTOP))
    thread(named: node.identifier)?.trace(.detach)
    for _ in 0..<2_000 where !ProcessFile("stat", of: node.identifier).text.contains(") T ") {
      usleep(1_000)
    }
    for thread in threads { thread.trace(.detach) }
    let released = HandOver.Released(process: node.identifier, outputs: streams.outputs)
    HandOver.stage.withLock { $0 = .done(released) }
  }

  /// Switches the trap of `rdtsc` off in place of a held call, and sets the thread before that call again.
  private func rewind(_ thread: TracedThread) {
    guard let call = thread.call else { return }
    let (setMode, enabled, original) = (26, 1, thread.registers)
    thread.apply(.rewrite(call: Kernel.control.rawValue, arguments: [0: setMode, 1: enabled]))
    thread.proceed()
    _ = nextStop()
    (thread.sequel, thread.registers) = (nil, original)
    if let result = call.result {
      thread.registers.result = result
    } else {
      thread.registers.repeatCall()
    }
    thread.transferRegisters(.setRegisters)
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

extension HandOver {
  /// Detaches the supervisor from a program and leaves it stopped, so that a debugger can attach.
  func release(_ kernel: SimulatedKernel) {
    let (table, clock) = (kernel.table, kernel.clock)
    let living: [TracedProcess] = table.processes.filter { !$0.hasEnded }
    let size = { (process: TracedProcess) in table.threads.count { $0.process === process } }
    // The node is neither the wrapper script that started it nor the small helper of its runtime.
    guard let node = living.reversed().max(by: { size($0) < size($1) }) else { return }
    // Time stands almost still, so that no timeout expires while somebody steps through the code.
    let now: RawInstant = clock.reading(of: .monotonic)
    let words = ProgramImage.ClockWords(
      readingsLeft: .max, monotonic: now, wallOffset: clock.reading(of: .wall) - now)
    for process in living {
      process.files.close { process.files[$0]?.hasOwnState == false }
      table.thread(named: process.identifier)?.write(words, to: process.clockAddress ?? .null)
    }
    for thread in table.oneThreadOfEachProcess {
      let mappings: [Mapping] = ProcessFile("maps", of: thread.identifier).mappings(
        onlyShared: false)
      CodePatch.write(\.original, in: mappings, of: thread)
      for code in thread.process.code { code.removeAll(in: thread) }
    }
    for thread in table.threads { rewind(thread, with: Reaper(kernel: kernel)) }
    // The others find the stop of their process pending when they are let go.
    RealCall.tkill(Int(node.identifier), Int(SIGSTOP))
    table.thread(named: node.identifier)?.trace(.detach)
    for _ in 0..<2_000 where !ProcessFile("stat", of: node.identifier).text.contains(") T ") {
      usleep(1_000)
    }
    for thread in table.threads { thread.trace(.detach) }
    released = Released(process: node.identifier, outputs: kernel.streams.outputs)
    isDue = false
  }

  /// Prepares a thread that is stopped in a call for running untraced: stops trapping `rdtsc`, and rewinds it to before
  /// the call.
  private func rewind(_ thread: TracedThread, with reaper: Reaper) {
    guard let call = thread.call else { return }
    let original: Registers = thread.registers
    thread.apply(TimeStampTrap.removal)
    thread.proceed()
    _ = reaper.nextReport()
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

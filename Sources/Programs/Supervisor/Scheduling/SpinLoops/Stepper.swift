#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Runs a stopped thread one instruction at a time, in a way that the program cannot notice.
final class Stepper {
  /// The most instructions that `stepAtomically` executes to get from an arm64 load-exclusive to its store-exclusive.
  private static let longestExclusivePair: Int = 32

  /// The stop or death that the thread reported instead of finishing a single step; the tracer has to handle it.
  private(set) var unexpected: Reaper.Report?
  private(set) var steps: Int64 = 0

  let thread: TracedThread
  private let reaper: Reaper
  /// The instructions that have been decoded, by address; the dictionary is never iterated.
  private var decoded: [Int: Instruction] = [:]
  /// The address of the last arm64 load-exclusive whose store has yet to come; no other thread runs in between.
  private var monitored: Int?

  private init(_ thread: TracedThread, reaper: Reaper) {
    (self.thread, self.reaper) = (thread, reaper)
  }

  /// Lets `work` single-step a thread; returns the stop or death that came in place of a step's end, if any did.
  ///
  /// `work` is skipped for a thread that is returning from a system call, unless the caller knows that call to be over
  /// for good (`isAfterCall`). SIGTRAP is unblocked meanwhile: each step raises it, and Linux would reset its handler
  /// if it were blocked.
  static func stepping(
    _ thread: TracedThread, by reaper: Reaper, isAfterCall: Bool = false, work: (Stepper) -> Void
  )
    -> Reaper.Report?
  {
    thread.transferRegisters(.getRegisters)
    guard thread.registers.call < 0 || isAfterCall else { return nil }
    let (stepper, mask) = (Stepper(thread, reaper: reaper), thread.signalMask)
    thread.signalMask = mask & ~(1 << (SIGTRAP - 1))
    work(stepper)
    thread.signalMask = mask
    return stepper.unexpected
  }

  /// The thread's next instruction; nil if it must not be single-stepped, as a system call must not.
  var next: Instruction? {
    let address: Int = thread.registers.instruction
    guard unexpected == nil, let found = decoded[address] ?? thread.instruction(at: address) else {
      return nil
    }
    decoded[address] = found
    return found.entersKernel || found.movesFlags ? nil : found
  }

  var position: SpinLoop.Step? {
    next.map {
      SpinLoop.Step(
        address: thread.registers.instruction, condition: $0.condition(in: thread.registers))
    }
  }

  /// Executes the next instruction; returns false if it must not be single-stepped, or if the thread stops otherwise or
  /// dies.
  func step() -> Bool {
    guard let next else { return false }
    if let access = next.exclusiveAccess(with: thread.registers), emulate(access) { return true }
    steps += 1
    thread.process.debugger?.beginStep(of: thread)
    defer { thread.process.debugger?.endStep(of: thread, isDone: unexpected == nil) }
    guard let report = reportOfStep() else { return false }
    guard report.thread == thread.identifier, report.isStop, report.signal == SIGTRAP else {
      unexpected = report
      return false
    }
    thread.transferRegisters(.getRegisters)
    return true
  }

  /// Asks the kernel for one step; a pending interruption is dropped, since real time decides whether there is one.
  private func reportOfStep() -> Reaper.Report? {
    thread.trace(.step)
    // The death of a first thread is reported only after those of the others.
    let report: Reaper.Report? = reaper.nextReport()
    guard thread.awaitsInterruption, let report, report.thread == thread.identifier, report.isStop,
      report.signal == SIGSTOP
    else { return report }
    thread.awaitsInterruption = false
    return reportOfStep()
  }

  /// Single-steps the thread up to its next system call, but at most `limit` times; returns the number of steps.
  func stepToCall(atMost limit: Int) -> Int { (0..<limit).first { _ in !step() } ?? limit }

  /// Executes the next instruction, and if that is an arm64 load-exclusive, all instructions through its store.
  func stepAtomically() {
    _ = (0..<Self.longestExclusivePair).allSatisfy { _ in step() && monitored != nil }
  }

  /// Carries out an arm64 exclusive load or store in software, since a single step would make the store fail.
  ///
  /// Returns false if it is left to the processor, which then fails the store or raises a signal.
  private func emulate(_ access: ExclusiveAccess) -> Bool {
    let (pointer, before): (Pointer<UInt8>, Int?) = (Pointer(access.address), monitored.take())
    if let stored = access.stored {
      guard before == access.address, thread.write(all: stored, to: pointer) else { return false }
      access.finish(&thread.registers, [])
    } else {
      guard let loaded = thread.read(access.size, at: pointer) else { return false }
      monitored = access.address
      access.finish(&thread.registers, loaded)
    }
    thread.transferRegisters(.setRegisters)
    return true
  }

  /// Single-steps a thread from an instruction of a loop, and returns false as soon as it leaves the loop.
  func follow(_ loop: SpinLoop, from lapIndex: Int, steps: Int) -> Bool {
    (1..<steps + 1).allSatisfy { step() && position == loop.lap[(lapIndex + $0) % loop.lap.count] }
  }
}

extension TracedThread {
  var signalMask: UInt64 {
    get {
      var mask: UInt64 = 0
      withUnsafeMutablePointer(to: &mask) {
        _ = trace(.getSignalMask, address: 8, data: Int(bitPattern: $0))
      }
      return mask
    }
    set {
      withUnsafePointer(to: newValue) {
        _ = trace(.setSignalMask, address: 8, data: Int(bitPattern: $0))
      }
    }
  }
}
#endif

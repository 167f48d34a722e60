#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// Makes a thread that never waits spend virtual time between two of its calls, while other threads go on.
///
/// `ThreadLoad` works out how much time the thread owes.
struct Pacer {
  /// How long a busy goroutine is stalled so that Go preempts it.
  ///
  /// Go's monitor looks every 10 ms, and preempts a goroutine that it has seen running twice.
  private static let goroutineSlice: Nanoseconds = .milliseconds(20)
  /// The most single steps spent on getting from Go's scheduler into a goroutine; each costs about a system call.
  private static let mostStepsToGoroutine: Int = 3_000
  /// The number of failed attempts to single-step a Go thread into a goroutine after which the time between attempts
  /// doubles.
  private static let vainSearchesPerDoubling: Int = 8
  /// The most doublings of the wait between failed attempts to single-step a thread out of Go's runtime into a
  /// goroutine, which cap it at about 20 s.
  private static let mostDoublings: Int = 10
  /// An exclusive upper bound on system call numbers.
  private static let callNumberLimit: Int = 512
  private static let getCPU: Int? = (0..<callNumberLimit).first {
    CallTable.row(of: $0).name == "getcpu"
  }
  /// For each system call number, whether the call reads or writes data.
  private static let transfers: [Bool] = (0..<callNumberLimit).map { number in
    CallTable.readingAndWriting.rows.contains { $0.number == number }
      || ["send", "recv"].contains(where: CallTable.row(of: number).name.hasPrefix)
  }

  /// The results with which Linux has yet to restart a call, from `ERESTART_RESTARTBLOCK` to `ERESTARTSYS`.
  private static let restartResults: ClosedRange<Int> = -516 ... -512

  let kernel: SimulatedKernel
  let preemptor: Preemptor

  /// Charges a thread for the computing before a call, if that is an iteration of a `WorkLoop`.
  ///
  /// A call that `isImmediate` lets no other thread run, so its cost goes straight onto the clock.
  func chargeLoop(of thread: TracedThread, isImmediate: Bool) {
    guard !kernel.clock.isStopped, !thread.process.traits.isTool else { return }
    let cost: Nanoseconds = thread.load.loop.noteCall(in: thread.registers) {
      kernel.table.mayAct(besides: thread) || thread.hasReadClock
    }
    if isImmediate { kernel.clock.spend(cost) } else { thread.load.owe(cost) }
  }

  /// Has a thread stop again when its call returns, if its `WorkLoop` is being measured.
  func awaitReturn(of thread: TracedThread) {
    guard thread.load.loop.isMeasuring, thread.sequel == nil, thread.restart == nil,
      !thread.hasCalledExec
    else { return }
    thread.sequel = TracedThread.Sequel(original: nil) { $0 }
  }

  /// Single-steps a thread whose call has just returned, if its `WorkLoop` is being measured.
  func measureLoop(of thread: TracedThread) -> Preemptor.Outcome {
    let result: Int = thread.registers.result
    guard thread.load.loop.isMeasuring, result != -Int(EINTR), !Self.restartResults.contains(result)
    else { return .goesOn }
    return preemptor.stepping(thread, isAfterCall: true) { stepper in
      let steps: Int = stepper.stepToCall(atMost: thread.load.loop.stepsWanted)
      thread.load.loop.note(steps: steps)
      if kernel.stalls?.tests?.givesUpLoop(after: steps, of: thread, in: kernel) == true {
        thread.load.loop.end()
      }
      return .goesOn
    }
  }

  /// Adds the virtual-time cost of a system call to its thread's debt, and delays the thread before that call if the
  /// debt is large enough.
  func charge(_ thread: TracedThread, for row: SystemCall, isPolling: Bool) {
    let isBatch: Bool =
      isPolling && !thread.trapsEachReading(in: kernel) && thread.fastReadingsLeft < 0
    kernel.clock.spend(
      thread.load.speedCheck.noteCall(isGetCPU: row.number == Self.getCPU, isPolling: isPolling))
    guard kernel.clock.charge(isPolling: isPolling) else { return }
    let isTransfer: Bool = Self.transfers.indices.contains(row.number) && Self.transfers[row.number]
    if isPolling {
      thread.load.probe.patience = patience(with: thread)
      thread.load.probe.note(place: thread.registers.stack)
    }
    thread.load.noteCall(
      readings: isBatch ? thread.fastReadings + 1 : isPolling ? 1 : 0, isTransfer: isTransfer)
    if isTransfer { kernel.clock.noteOutput() }
    guard let debt = thread.load.takeDebt() else { return }
    thread.load.unseenTime = thread.load.unseenTime + debt
    stall(thread, for: kernel.clock.varying(debt))
  }

  /// How soon a thread is measured; never in a suite's compiler or launcher, which does not compute until a deadline.
  private func patience(with thread: TracedThread) -> ComputeProbe.Patience? {
    guard kernel.isUnderTest else { return .ofServer }
    if thread.process.traits.isTool { return nil }
    return kernel.stalls?.tests?.label == nil ? .ofLoading : .ofTest
  }

  /// Updates a thread's `ThreadLoad` from how its system call was handled: whether it blocks, has finished a wait, or
  /// has failed to reach a peer.
  func observe(_ treatment: Treatment, of thread: TracedThread) {
    let hasWaited: Bool = thread.call?.hasWaited == true
    switch treatment {
    case .hold:
      if !hasWaited { thread.load.beginWait(after: kernel.clock.pauses, at: kernel.clock.now) }
      return
    case .answer(-Int(ECONNRESET)), .answer(-Int(EPIPE)):
      // A retry gets the same descriptor again, unlike a server whose many clients have died.
      if thread.load.brokenConnection == thread.registers[0] { kernel.noteFailure(of: thread) }
      thread.load.brokenConnection = thread.registers[0]
    case .answer(let result) where result < 0 && RetryStreak.counts(0 &- result):
      kernel.noteFailure(of: thread)
    default: break
    }
    guard hasWaited, let call = thread.call else { return }
    thread.load.endWait(
      after: kernel.clock.pauses, at: kernel.clock.now, isAtFutex: call.row.name == "futex")
    let hasExpired: Bool = call.deadline ?? .never <= kernel.clock.now
    if call.isDozing {
      guard hasExpired else { return }
      thread.load.unseenTime = thread.load.unseenTime + VirtualClock.dozingTime
      if thread.load.hasFailed { kernel.retries.extend(by: VirtualClock.dozingTime) }
    } else {
      thread.load.unseenTime = .zero
      if hasExpired, thread.load.hasFailed { kernel.retries.notePause() }
    }
  }

  /// Begins the time slice of a thread whose system call the supervisor has answered.
  ///
  /// The thread is single-stepped if a `ComputeProbe` is measuring it, or if its busy goroutine is due to be delayed.
  func beginTurn(of thread: TracedThread) -> Preemptor.Outcome {
    guard !thread.load.probe.isActive else {
      return preemptor.stepping(thread) { stepper in
        let count: Int =
          kernel.stalls?.tests?.probe(by: stepper, in: kernel) ?? thread.load.probe.run(stepper)
        thread.load.probe.noteTurn(of: count)
        return .goesOn
      }
    }
    // A ticker keeps the scheduler busy although all goroutines are blocked, and each search takes many steps.
    let doublings: Int = min(
      thread.load.vainSearches / Self.vainSearchesPerDoubling, Self.mostDoublings)
    guard thread.load.unseenTime >= Self.goroutineSlice.doubled(times: UInt64(doublings))
    else { return .goesOn }
    thread.load.unseenTime = .zero
    guard thread.isInGoroutine == false, thread.catchesPreemptionSignal else { return .goesOn }
    return preemptor.stepping(thread, work: stallInGoroutine)
  }

  /// Single-steps a busy Go thread until it is in a goroutine, and delays it there so that Go's monitor thread preempts
  /// the goroutine.
  ///
  /// Go's scheduler and collector make their calls where the monitor sees no goroutine.
  private func stallInGoroutine(by stepper: Stepper) -> Preemptor.Outcome {
    stepper.thread.load.vainSearches += 1
    for _ in 0..<Self.mostStepsToGoroutine {
      guard stepper.step() else { break }
      guard stepper.thread.isInGoroutine == true else { continue }
      kernel.log?.notePreemption(of: stepper.thread, saying: "in a busy goroutine")
      stepper.thread.load.vainSearches = 0
      stall(stepper.thread, for: Self.goroutineSlice)
      return .isPreempted
    }
    return .goesOn
  }

  private func stall(_ thread: TracedThread, for time: Nanoseconds) {
    thread.stall(until: kernel.clock.now + time)
    kernel.clock.noteComputing(for: time)
    if thread.load.hasFailed { kernel.retries.extend(by: time) }
  }
}

extension TracedThread {
  /// Whether the thread runs a goroutine: false on a stack of Go's runtime, and nil if it is no thread of Go.
  ///
  /// `Actor` explains the fields that are read.
  fileprivate var isInGoroutine: Bool? {
    for case let record? in [read(registers.goroutineSlot), registers.goroutine] {
      guard let words: [Int] = read(4, at: Pointer(record)), words[0] < words[1] else { continue }
      if words[3] == -1 { return true }
      if (1..<4_096).contains(words[3] &- words[0]) { return false }
    }
    return nil
  }

  fileprivate var catchesPreemptionSignal: Bool {
    ProcessFile("status", of: identifier).signalSets(["SigCgt"])[0] >> (SIGURG - 1) & 1 == 1
  }
}
#endif

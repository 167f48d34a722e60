#if os(Linux)
import Determinism
import OrreryLinux

extension TracedThread {
  /// The most nanoseconds by which the virtual time that a process reads through its vDSO may lag.
  ///
  /// Allowing this lag saves a write to the process's memory at most system calls.
  private static let mostStaleness: RawDuration = 2_000
  private static let factorForGoTests: Int64 = 8

  /// How many clock readings the vDSO answers before one traps; Go's scheduler makes some for each goroutine of a test.
  var fastReadings: Int64 {
    ProgramImage.fastReadings * (process.code.first?.rivals == nil ? 1 : Self.factorForGoTests)
  }

  /// How many more clock readings the process's vDSO answers without a trap; negative once a reading has trapped.
  var fastReadingsLeft: Int64 { process.clockAddress.flatMap { read($0) }?.readingsLeft ?? 0 }

  /// Whether the process has read the clock through its vDSO since it was last given the time.
  var hasReadClock: Bool {
    process.clockAddress != nil && fastReadingsLeft != fastReadings
  }

  /// Whether each of the thread's readings of the clock must stop in the supervisor.
  func trapsEachReading(in kernel: SimulatedKernel) -> Bool {
    load.trapsEachReading || kernel.stalls?.tests?.watchesReadings == true
  }

  /// Advances the virtual clock for a trapped instruction such as `rdtsc`, after which the same thread keeps running.
  func chargeWithinTurn(by clock: VirtualClock, isPolling: Bool) {
    guard clock.charge(isPolling: isPolling) else { return }
    if isPolling { load.probe.note(place: registers.stack) }
    load.noteCall(readings: isPolling ? 1 : 0)
    if let debt = load.takeDebt() { clock.spend(clock.varying(debt)) }
  }

  /// Advances the clock past the readings that the vDSO has answered in a thread's turn, which has just ended.
  ///
  /// Otherwise the next reading, in this process or another, could be earlier. If the thread stands at a poll, that
  /// takes as long as such a reading.
  func collectTime(for kernel: SimulatedKernel, isPolling: Bool) {
    guard kernel.isUnderTest, !kernel.clock.isStopped,
      let latest = process.clockAddress.flatMap({ read($0) })?.monotonic
    else { return }
    let lead: RawDuration =
      latest &+ (isPolling ? kernel.readingTime : 0) &- kernel.clock.reading(of: .monotonic)
    // A program may have overwritten the word.
    let mostLead: RawDuration = (fastReadings + 1) * kernel.readingTime
    if lead > 0 { kernel.clock.spend(Nanoseconds(min(lead, mostLead))) }
  }

  /// Writes the virtual time into the process's memory for its vDSO to read, unless the value there is still recent
  /// enough.
  ///
  /// It is always written if `isPolling`.
  func publishTime(of kernel: SimulatedKernel, isPolling: Bool) {
    guard let address = process.clockAddress else { return }
    let now: RawInstant = kernel.clock.reading(of: .monotonic)
    let offset: RawDuration = kernel.clock.reading(of: .wall) - now
    if call?.hasWaited == false, !isPolling, kernel.table.processes.count == 1,
      !load.speedCheck.isActive, kernel.stalls?.tests?.watchesReadings != true,
      let last = process.publishedTime, now - last.now < Self.mostStaleness, offset == last.offset
    {
      return
    }
    process.publishedTime = (now, offset)
    var readings: Int64 = fastReadings
    if trapsEachReading(in: kernel) {
      readings = 0
    } else if load.countsFastReadings, case let left = fastReadingsLeft, left >= 0 {
      readings = left
    }
    write(
      ProgramImage.ClockWords(readingsLeft: readings, monotonic: now, wallOffset: offset),
      to: address)
  }
}
#endif

#if os(Linux)
import OrreryLinux

extension TracedThread {
  /// The time that the vDSO shows may be this far behind, which saves a write to the process at most calls.
  private static let mostStaleness: RawDuration = 2_000

  /// How often the thread's process can still read the clock in the vDSO; negative once a reading has trapped.
  var fastReadingsLeft: Int64 { process.clockAddress.flatMap { read($0) }?.readingsLeft ?? 0 }

  /// Advances the clock for a stop that is no system call and does not end the thread's turn, such as `rdtsc`.
  func chargeWithinTurn(by clock: VirtualClock, isPolling: Bool) {
    guard clock.charge(isPolling: isPolling) else { return }
    load.noteCall(readings: isPolling ? 1 : 0)
    if let debt = load.takeDebt() { clock.spend(clock.varying(debt)) }
  }

  /// Writes the time to where the vDSO reads it, unless the program could hardly tell that it is stale.
  func publishTime(of kernel: SimulatedKernel, isPolling: Bool) {
    guard let address = process.clockAddress else { return }
    let now: RawInstant = kernel.clock.reading(of: .monotonic)
    let offset: RawDuration = kernel.clock.reading(of: .wall) - now
    if call?.hasWaited == false, !isPolling, kernel.table.processes.count == 1,
      !load.speedCheck.isActive,
      let last = process.publishedTime, now - last.now < Self.mostStaleness, offset == last.offset
    {
      return
    }
    process.publishedTime = (now, offset)
    var readings: Int64 = ProgramImage.fastReadings
    if load.trapsEachReading {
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

import Determinism
import OrreryHooks

/// The random numbers of the current simulation, for code that is given its generator.
///
/// On Linux `SystemRandomNumberGenerator` is seeded too; this one is on every system. It traps outside a simulation.
public struct SimulatedGenerator: RandomNumberGenerator, Sendable {
  /// Creates the generator.
  public init() {}

  /// The next 64 random bits.
  public func next() -> UInt64 { Scheduler.required.drawBits() }
}

/// Adds a remark to the schedule or story of a finding, such as "becomes leader"; otherwise it does nothing.
public func note(_ text: @autoclosure () -> String) {
  guard let scheduler = Scheduler.current else { return }
  scheduler.noticeCurrentTask()
  scheduler.trace?.note(text())
  scheduler.narrate?(text)
}

/// Does work with real clocks, randomness and threads; nothing in the simulation may wait for it or depend on it.
public func outsideSimulation<Result, Failure>(
  _ work: () throws(Failure) -> Result
) throws(Failure) -> Result {
  let world: UnsafeMutablePointer<OrreryWorld>? = orrery_enter(nil)
  defer { orrery_enter(world) }
  return try work()
}

extension Scheduler {
  package static var required: Scheduler {
    guard let current else {
      preconditionFailure("this works only inside a simulation, such as the body of explore")
    }
    return current
  }
}

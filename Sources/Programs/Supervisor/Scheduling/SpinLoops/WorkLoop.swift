#if os(Linux)
import Determinism
import OrreryLinux

/// Recognises a thread that computes heavily in each iteration of a loop of system calls, and prices those iterations.
///
/// Such a loop makes too few calls for the counts of `ThreadLoad`, and may never read the clock. It shows as calls that
/// come from the same few places again and again, without a rest. The work between them is then measured once by single
/// steps, which unlike the processor time gives the same result on every machine.
struct WorkLoop {
  private struct Place {
    /// The call's number and the stack pointer, which tells apart the callers of one wrapper in libc.
    let key: SIMD2<Int>
    var count: Int
  }

  private enum Phase {
    case counting
    /// For one iteration, each call is asked whether anything waits for time to pass.
    case asking
    /// Single steps are counted: those since the loop's first place was last passed, and all so far.
    case measuring(inLap: Int, total: Int, lapsLeft: Int)
    case light
    case heavy(laps: Int64)
  }

  /// The most places from which one loop makes calls; a runtime that is starting has more.
  private static let mostPlaces: Int = 32
  /// The number of iterations after which a thread's first loop is measured; for each further loop it doubles.
  ///
  /// A measurement can take seconds of real time, which a short loop is not worth.
  private static let firstPatience: Int = 2_000
  /// The number of instructions in an iteration from which it counts as heavy; it natively takes 50 µs or more.
  private static let heavyInstructions: Int = 200_000
  /// How many iterations are measured, since a place may come several times in one, and the most steps for all.
  private static let (measuredLaps, mostSteps): (Int, Int) = (3, heavyInstructions * 5 / 4)
  /// How much more virtual time each heavy iteration costs than the last, so that 2,000 of them take two seconds.
  private static let growth: Nanoseconds = .microseconds(1)
  /// The most virtual time that one iteration costs: 40 times that of the lightest heavy one on a real machine.
  private static let highestCost: Nanoseconds = .milliseconds(2)

  private var places: [Place] = []
  /// The index of the place that marks the start of an iteration, once the loop has been recognised.
  private var marker: Int = 0
  private var phase: Phase = .counting
  private var patience: Int = firstPatience

  /// Whether the thread is to be single-stepped when its current call returns.
  var isMeasuring: Bool { if case .measuring = phase { true } else { false } }

  /// Notes a trapped call, and returns the virtual time that the work before it costs.
  ///
  /// The loop is only measured if time `matters` to the program; a lone thread that reads no clock cannot tell.
  mutating func noteCall(in registers: Registers, timeMatters matters: () -> Bool) -> Nanoseconds {
    let key: SIMD2<Int> = SIMD2(registers.call, registers.stack)
    guard let index = places.firstIndex(where: { $0.key == key }) else {
      if places.count == Self.mostPlaces { end() }
      places.append(Place(key: key, count: 1))
      return .zero
    }
    places[index].count += 1
    switch phase {
    case .counting where places[index].count >= patience:
      (marker, patience, phase) = (index, 2 * patience, .asking)
    case .asking where matters():
      (marker, phase) = (index, .measuring(inLap: 0, total: 0, lapsLeft: Self.measuredLaps))
    case .asking where index == marker: phase = .counting
    case .measuring(_, let total, let lapsLeft) where index == marker:
      phase = lapsLeft > 1 ? .measuring(inLap: 0, total: total, lapsLeft: lapsLeft - 1) : .light
    case .heavy(let laps) where index == marker:
      phase = .heavy(laps: laps + 1)
      return min(Self.growth * laps, Self.highestCost)
    default:
      // Another loop has followed the one that was measured.
      if index != marker, places[index].count >= places[marker].count + patience { end() }
    }
    return .zero
  }

  /// Forgets the loop, because the thread has rested or has begun something else.
  mutating func end() {
    places.removeAll(keepingCapacity: true)
    (marker, phase) = (0, .counting)
  }

  /// How many instructions the thread is to be single-stepped at most before its next call.
  var stepsWanted: Int {
    guard case .measuring(let inLap, let total, _) = phase else { return 0 }
    return min(Self.heavyInstructions - inLap, Self.mostSteps - total)
  }

  mutating func note(steps: Int) {
    guard case .measuring(let inLap, let total, let lapsLeft) = phase else { return }
    phase = .measuring(inLap: inLap + steps, total: total + steps, lapsLeft: lapsLeft)
    if stepsWanted == 0 {
      phase = inLap + steps >= Self.heavyInstructions ? .heavy(laps: 1) : .light
    }
  }
}
#endif

#if os(Linux)
import OrreryLinux

/// Finds out by single steps whether a thread is in a `SpinLoop`.
struct SpinSearch {
  /// A spin loop that was found, with the index of the thread's next instruction in it and the registers that it leaves
  /// unchanged.
  struct Sighting {
    let loop: SpinLoop
    let lapIndex: Int
    /// The general registers at the start of the loop, with nil for each one that changes between iterations.
    let steadyRegisters: [Int?]
  }

  /// The least numbers of instructions and of iterations that must repeat for a loop to count as spinning.
  ///
  /// Fewer could deceive, since the flags of a comparison may stay the same for some iterations.
  private static let (leastSteps, leastLaps): (Int, Int) = (128, 4)

  private let stepper: Stepper
  private var steps: Period<SpinLoop.Step> = Period()
  private var addresses: Period<Int> = Period()
  private var registers: [Registers] = []

  /// Single-steps a thread to find the spin loop that it is in; nil if there is none of at most `longestLap`
  /// instructions.
  static func run(_ stepper: Stepper, longestLap: Int) -> Sighting? {
    var search = SpinSearch(stepper: stepper)
    return search.recordLaps(ofAtMost: longestLap) ? search.sighting() : nil
  }

  private mutating func recordLaps(ofAtMost longest: Int) -> Bool {
    while let position = stepper.position, stepper.next?.countsDown == false {
      steps.append(position)
      addresses.append(position.address)
      registers.append(stepper.thread.registers)
      guard steps.length <= longest else { return false }
      if registers.count > max(Self.leastSteps, Self.leastLaps * steps.length) {
        // The parity of a counter repeats too, after 256 laps.
        return steps.length == addresses.length
      }
      guard stepper.step() else { return false }
    }
    return false
  }

  private func sighting() -> Sighting? {
    let length: Int = steps.length
    var isCounting: Bool = false
    for (earlier, later) in zip(registers, registers[length...]) {
      let changes: [Int] = zip(later.general, earlier.general).map(&-).filter { $0 != 0 }
      // A stride of whole pages would not show in the parity.
      guard changes.allSatisfy({ $0 & 0xff != 0 }) else { return nil }
      isCounting = isCounting || !changes.isEmpty || earlier.statusFlags != later.statusFlags
    }
    let first: Int = registers.count - 1 - length
    let (loop, lapIndex) = SpinLoop.from(
      lap: Array(steps.elements[first..<first + length]), isCounting: isCounting)
    let start: Int = first + (length - lapIndex) % length
    let steady: [Int?] = zip(registers[start].general, registers[start - length].general)
      .map { $0 == $1 ? $0 : nil }
    guard keepsFloatingRegisters(in: loop, from: lapIndex) else { return nil }
    return Sighting(loop: loop, lapIndex: lapIndex, steadyRegisters: steady)
  }

  /// Runs two more iterations, and returns whether the floating-point registers repeat too.
  ///
  /// A comparison of floating-point numbers sets the same flags until it ends its loop.
  private func keepsFloatingRegisters(in loop: SpinLoop, from lapIndex: Int) -> Bool {
    var states: [[UInt8]] = []
    for count in 0..<2 * loop.lap.count {
      guard stepper.follow(loop, from: lapIndex + count, steps: 1) else { return false }
      states.append(Registers.floatingValues(of: stepper.thread.identifier))
    }
    return states[..<loop.lap.count] == states[loop.lap.count...]
  }
}
#endif

#if os(Linux)
import Determinism

/// The seeded source of random numbers for one program, with an independent sequence for each purpose.
///
/// Each number is derived from its purpose and from how many numbers that purpose has used before.
final class ProgramRandomness {
  enum Purpose: UInt64, CaseIterable {
    case schedule, randomBytes, processIdentifier, callCost, preemption, hardware, breakpoint
    case layout
  }

  private var randomness: Randomness
  private var counts: [UInt64] = Purpose.allCases.map { _ in 0 }

  init(seed: UInt64) {
    randomness = Randomness(seed: seed)
  }

  func drawAnew(from seed: UInt64) { randomness = Randomness(seed: seed) }

  func draw(_ purpose: Purpose) -> Draw {
    counts[Int(purpose.rawValue)] += 1
    return randomness.draw(.nodeChoice, purpose.rawValue, counts[Int(purpose.rawValue)])
  }

  func bytes(count: Int) -> [UInt8] {
    let words: [UInt64] = (0..<(count + 7) / 8).map { _ in draw(.randomBytes).bits }
    return words.withUnsafeBytes { Array($0.prefix(count)) }
  }
}
#endif

#if os(Linux)
import Determinism

/// The seeded source of random numbers for one program, with an independent sequence for each purpose.
///
/// Each number is derived from its purpose and from how many numbers that purpose has used before.
final class ProgramRandomness {
  enum Purpose: UInt64, CaseIterable {
    case schedule, randomBytes, processIdentifier, callCost, preemption, hardware, breakpoint
    case layout, hashSeeds

    /// The variation that decides whether the numbers for this purpose differ between seeds.
    fileprivate var source: Variation {
      switch self {
      case .schedule, .processIdentifier, .callCost, .preemption, .breakpoint: .schedule
      case .randomBytes, .hardware: .randomBytes
      case .layout: .addresses
      case .hashSeeds: .hashSeeds
      }
    }
  }

  /// The sources of randomness that do not depend on the run's seed, with the seed that they have instead.
  struct Sources {
    let steady: [Variation]
    let steadySeed: UInt64
  }

  private var randomness: Randomness
  /// For each purpose, what takes the place of `randomness`.
  private let steady: [Randomness?]
  /// Whether hash seeds have a sequence of their own; without variations they are random bytes like any other.
  private let separatesHashSeeds: Bool
  private var counts: [UInt64] = Purpose.allCases.map { _ in 0 }

  init(seed: UInt64, sources: Sources? = nil) {
    (randomness, separatesHashSeeds) = (Randomness(seed: seed), sources != nil)
    steady = Purpose.allCases.map { purpose in
      sources.flatMap { $0.steady.contains(purpose.source) ? Randomness(seed: $0.steadySeed) : nil }
    }
  }

  func drawAnew(from seed: UInt64) { randomness = Randomness(seed: seed) }

  /// Goes on at another place of the sequences, so that later numbers do not depend on how many were used before.
  func restart(at place: UInt64) {
    for purpose in Purpose.allCases where purpose != .processIdentifier {
      counts[Int(purpose.rawValue)] = place / 2
    }
  }

  func draw(_ purpose: Purpose) -> Draw {
    let index: Int = Int(purpose.rawValue)
    counts[index] += 1
    return (steady[index] ?? randomness).draw(.nodeChoice, purpose.rawValue, counts[index])
  }

  func bytes(count: Int, isHashSeed: Bool = false) -> [UInt8] {
    let purpose: Purpose = isHashSeed && separatesHashSeeds ? .hashSeeds : .randomBytes
    let words: [UInt64] = (0..<(count + 7) / 8).map { _ in draw(purpose).bits }
    return words.withUnsafeBytes { Array($0.prefix(count)) }
  }
}
#endif

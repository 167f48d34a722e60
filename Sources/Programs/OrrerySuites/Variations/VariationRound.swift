import Determinism
import Supervisor

/// The place of a run in the fixed pattern by which consecutive seeds take turns at the variations.
///
/// Of every eight seeds the first has the usual machine. Each variation comes in several of the other seven, and no two
/// in the same ones.
package struct VariationRound: Sendable {
  /// The number of seeds after which the pattern begins again.
  package static let length: UInt64 = 8
  /// One seed in so many has no stalls either, so that its failures are the suite's own.
  private static let calmOneIn: UInt64 = 64
  /// A multiple of the period of calm runs for any `runs_per_boot` that is a power of two.
  private static let alignment: UInt64 = calmOneIn * 64

  /// Of so many rounds of `length` seeds, all but the first may be focused.
  private static let roundsPerCycle: UInt64 = 3
  /// The number of seeds within which the focused ones share a start.
  package static let cycle: UInt64 = length * roundsPerCycle

  /// The number of the run's boot, which is zero for seed 1.
  private let number: UInt64

  package init(of seed: UInt64, runsPerBoot: UInt64) {
    number = runsPerBoot > 1 ? seed / runsPerBoot : seed &- 1
  }

  /// A seed near another whose run is calm, and with which a campaign should therefore begin.
  package static func calmSeed(near seed: UInt64) -> UInt64 { seed - seed % alignment + 1 }

  /// Whether the run has the usual machine and no stalls.
  package var isCalm: Bool { number % Self.calmOneIn == 0 }
  /// Whether tests may be stalled for longer than the usual budget.
  package var isOverloaded: Bool { number % Self.length == Self.length - 1 }

  /// The calm seed with which a campaign that has this run usually begins; its run is the suite's survey.
  package var surveySeed: UInt64 { number - number % Self.alignment &+ 1 }

  /// The seed of the start that this run shares if it is focused; nil if it always has a start of its own.
  package var sharedSeed: UInt64? {
    let place: UInt64 = number % Self.alignment % Self.cycle
    return place < Self.length || isCalm || isOverloaded ? nil : number - place &+ Self.length &+ 1
  }

  /// The random value from which the details of a variation are drawn.
  func draw(for variation: Variation) -> Draw {
    Randomness(seed: number).draw(.swarm, Digest(of: Array(variation.rawValue.utf8)).value)
  }

  /// How many earlier runs have had a variation; nil if this run does not have it.
  func turn(of variation: Variation) -> UInt64? {
    guard !variation.isRandomSource else { return number }
    precondition(!variation.isOfCampaign, "the campaign decides on its focus and its laps")
    let (block, rows): (UInt64, UInt64) = (number / Self.length, Self.length - 1)
    guard number % Self.length > 0 else { return nil }
    // Each variation's pattern rotates at its own pace, so that later seeds have other combinations.
    let pace: UInt64 = UInt64(Variation.allCases.firstIndex(of: variation) ?? 0)
    let (pattern, shift): (UInt64, UInt64) = (variation.pattern, block % rows * pace % rows)
    let rotated: UInt64 = (pattern << shift | pattern >> (rows - shift)) & (1 << rows - 1)
    let row: UInt64 = number % Self.length - 1
    guard rotated >> row & 1 == 1 else { return nil }
    return block &* UInt64(pattern.nonzeroBitCount)
      &+ UInt64((rotated & (1 << row - 1)).nonzeroBitCount)
  }
}

extension Variation {
  /// A bit for each of the seeds 2 to 8, the lowest first, that is set if the seed has this variation.
  ///
  /// What Linux seldom does gets fewer seeds, since it may break many tests at once and so hide other failures.
  fileprivate var pattern: UInt64 {
    switch self {
    case .order: 0b1010101
    case .packages: 0b1100110
    case .listings: 0b0110011
    case .date: 0b0001111
    case .timeOfDay: 0b1011010
    case .timeZone: 0b0111100
    case .processors: 0b1101001
    case .ports: 0b0010110
    case .shortTransfers: 0b0100010
    case .speed: 0b0011001
    case .fileTimes: 0b1000011
    case .hashSeeds, .randomBytes, .addresses, .schedule, .focus, .laps: 0b1111111
    }
  }
}

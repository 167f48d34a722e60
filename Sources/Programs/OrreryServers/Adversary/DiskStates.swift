import Determinism
import Supervisor

/// The state of a server's disk right after a change or a sync, and how unusual that state is in this run.
struct DiskState {
  /// This is added to a state's occurrences, so that a plain new state is chosen one time in three, and a wait does not
  /// always end at the first new state.
  private static let priorOccurrences: UInt64 = 3
  /// Occurrences count only up to this number, so that the commonest states keep a chance.
  private static let mostCountedOccurrences: UInt64 = 40
  /// The chance of being chosen has doubled after this many states have been passed over, and keeps growing, so that a
  /// wait ends even among common states.
  private static let patience: UInt64 = 8

  /// A hash that is equal for states of the same kind.
  let signature: UInt64
  let isUnsynced: Bool
  /// Whether an unsynced write crosses a page boundary, so that a power loss can tear it.
  let crossesPage: Bool
  /// Whether the state is seldom seen, and so probably belongs to maintenance or recovery and not to an ordinary write.
  let isRare: Bool
  /// How many faults have been aimed at states of this kind.
  let faultCount: UInt64
  /// How often a state of this kind has occurred before.
  fileprivate let occurrences: UInt64
  /// How much a power loss could break in this state: 1, and more for each hazard.
  fileprivate let weight: UInt64

  /// Draws whether a fault is to hit this state, given how many other states the wait has passed over.
  ///
  /// The chance falls as a kind of state occurs more often, so that rare and common kinds get similar numbers of
  /// faults.
  func isChosen(afterPassing passed: Int, by draw: Draw) -> Bool {
    let frequency: UInt64 = Self.priorOccurrences + min(occurrences, Self.mostCountedOccurrences)
    return draw.below(Self.patience * frequency * (1 + faultCount)) < weight
      * (Self.patience + UInt64(passed))
  }
}

/// Counts the kinds of state that the disks of a run go through.
struct DiskStates {
  /// Signatures are reduced modulo this prime, which bounds the cost of counting; a collision only makes a state look
  /// common.
  private static let signatureCount: UInt64 = 8_191
  /// A state is rare while the commonest state has occurred at least this many times as often.
  ///
  /// The states of an ordinary write all occur about equally often, so they stay above this bound.
  private static let rarity: UInt64 = 6
  /// What a write across a page boundary adds to a state's weight.
  ///
  /// It counts more than the other hazards, since only such a write can be torn.
  private static let pageCrossingWeight: UInt64 = 3

  private var counts: SortedMap<UInt64, (occurrences: UInt64, faultCount: UInt64)> = SortedMap()
  /// How often the most frequent kind of state has occurred.
  private var commonest: UInt64 = 0

  /// Counts the state that a step has left the disk in, and returns it; nil if the step did not touch the disk.
  mutating func count(_ disk: DiskActivity) -> DiskState? {
    guard let signature = disk.signature.map({ $0 % Self.signatureCount }) else { return nil }
    let (occurrences, faultCount): (UInt64, UInt64) = counts[signature] ?? (0, 0)
    counts[signature] = (occurrences + 1, faultCount)
    commonest = max(commonest, occurrences + 1)
    let weights: [(applies: Bool, weight: UInt64)] = [
      (true, 1), (disk.crossesPage, Self.pageCrossingWeight), (disk.dirtyFiles > 1, 1),
      (disk.hasUncommittedName, 1),
    ]
    return DiskState(
      signature: signature, isUnsynced: disk.dirtyFiles > 0 || disk.hasUncommittedName,
      crossesPage: disk.crossesPage, isRare: (occurrences + 1) * Self.rarity <= commonest,
      faultCount: faultCount,
      occurrences: occurrences,
      weight: weights.filter(\.applies).map(\.weight).reduce(0, +))
  }

  /// Records that a fault is aimed at a state, which makes further faults at its kind less likely.
  mutating func noteFault(at state: DiskState) { counts[state.signature]?.faultCount += 1 }
}

import Determinism
import Supervisor

/// The state of a disk right after a change or a sync, and how unusual it is in this run.
struct DiskState {
  let signature: UInt64
  let isUnsynced: Bool
  let crossesPage: Bool
  /// Whether it belongs to maintenance or recovery rather than to an ordinary write.
  let isRare: Bool
  /// How often a fault has been aimed at such a state.
  let strikes: UInt64
  fileprivate let sightings: UInt64
  fileprivate let weight: UInt64

  /// Whether to strike now, after so many other states have been passed over.
  ///
  /// The chance falls with the sightings, so that each kind of state gets about its share however seldom it occurs.
  func isChosen(afterPassing passed: Int, by draw: Draw) -> Bool {
    draw.below(8 * (3 + min(sightings, 40)) * (1 + strikes)) < weight * (8 + UInt64(passed))
  }
}

/// Counts the kinds of state that the disks of a run go through.
struct DiskStates {
  private var counts: SortedMap<UInt64, (sightings: UInt64, strikes: UInt64)> = SortedMap()
  private var commonest: UInt64 = 0

  /// Nil if the step has left the disk alone.
  mutating func count(_ disk: DiskActivity) -> DiskState? {
    // A bounded number of keys bounds the cost; a collision only makes a state look common.
    guard let signature = disk.signature.map({ $0 % 8_191 }) else { return nil }
    let (sightings, strikes): (UInt64, UInt64) = counts[signature] ?? (0, 0)
    counts[signature] = (sightings + 1, strikes)
    commonest = max(commonest, sightings + 1)
    let weights: [(applies: Bool, weight: UInt64)] = [
      (true, 1), (disk.crossesPage, 3), (disk.dirtyFiles > 1, 1), (disk.hasUncommittedName, 1),
    ]
    return DiskState(
      signature: signature, isUnsynced: disk.dirtyFiles > 0 || disk.hasUncommittedName,
      crossesPage: disk.crossesPage, isRare: (sightings + 1) * 6 <= commonest, strikes: strikes,
      sightings: sightings,
      weight: weights.filter(\.applies).map(\.weight).reduce(0, +))
  }

  mutating func noteStrike(at state: DiskState) { counts[state.signature]?.strikes += 1 }
}

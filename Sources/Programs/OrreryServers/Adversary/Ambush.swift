import Determinism
import ProtocolKit

/// Catches a server in maintenance, such as a checkpoint or a log rotation, which does not wait for a combination.
struct Ambush {
  /// One in so many rare disk states is taken, and fewer of a kind that has been hit.
  private let odds: UInt64
  private var left: Int
  /// The server that has begun something rare, and how many more of its disk steps may pass.
  private var target: (server: NodeID, steps: Int)?
  /// The next one needs an acknowledged write after the last.
  private var acknowledgements: Int = 0
  /// How many states with an unsynced write across a page it has seen.
  private var crossings: Int = 0
  /// For how many disk steps in a row each server has had unsynced data.
  private var streaks: SortedMap<NodeID, Int> = SortedMap()

  init(by dice: Dice) {
    (odds, left) = (dice.pick(4, 8, 16), dice.pick(0, 4, 8, 12))
  }

  /// Takes in a sighting at a server; returns how that is to restart, if it is to now.
  mutating func blow(after sighting: Sighting, isReady: Bool, of lookout: Lookout, by dice: Dice)
    -> Combination.Blow?
  {
    guard left > 0, lookout.acknowledgements > acknowledgements,
      case .disk(let state) = sighting.kind
    else { return nil }
    if state.crossesPage { crossings += 1 }
    // Where records are small, a whole run has few writes that can be torn.
    let isScarce: Bool = state.crossesPage && crossings * 5 < lookout.acknowledgements
    let streak: Int = state.isUnsynced ? (streaks[sighting.server] ?? 0) + 1 : 0
    streaks[sighting.server] = streak
    // Maintenance that goes on while its data stays unsynced may have forgotten a sync.
    let isSuspect: Bool = isScarce || state.isRare && (6..<24).contains(streak)
    if isSuspect, dice.next().below(isScarce ? 2 : 3 * (1 + state.strikes)) == 0 {
      lookout.diskStates.noteStrike(at: state)
      target = (sighting.server, 0)
    } else if isReady, target?.server != sighting.server, state.isRare,
      dice.next().below(odds * (1 + state.strikes)) == 0
    {
      lookout.diskStates.noteStrike(at: state)
      target = (sighting.server, dice.pick(0, 0, 1, 2, 3, 5, 8))
    }
    guard let (server, steps) = target, server == sighting.server else { return nil }
    target = steps > 0 ? (server, steps - 1) : nil
    guard steps == 0 else { return nil }
    (left, acknowledgements) = (left - 1, lookout.acknowledgements)
    streaks[server] = 0
    return isSuspect ? .powerLoss : dice.restart
  }
}

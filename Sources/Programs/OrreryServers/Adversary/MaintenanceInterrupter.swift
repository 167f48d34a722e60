import Determinism
import ProtocolKit

/// Restarts a server in the middle of maintenance, such as a checkpoint or a log rotation.
///
/// Servers do such work when they choose to, so this runs beside the combinations. It recognises maintenance by disk
/// states that are rare in the run.
struct MaintenanceInterrupter {
  /// The values from which a run draws `odds`.
  ///
  /// Low odds spend the restarts on the first maintenance of a run, and high odds keep some for later.
  private static let oddsOfRuns: [UInt64] = [4, 8, 16]
  /// How many of these restarts a run may have.
  ///
  /// One run in four has none, so that its combinations are undisturbed.
  private static let restartBudgets: [Int] = [0, 4, 8, 12]
  /// How many disk steps may pass between a rare state and the restart.
  ///
  /// Maintenance is a sequence of writes, syncs and renames, and any gap in it may be unsafe. Small counts prevail,
  /// since a short sequence is over after a large one.
  private static let stepsBeforeRestart: [Int] = [0, 0, 1, 2, 3, 5, 8]
  /// The lengths of a streak of unsynced disk steps that suggest a forgotten sync.
  ///
  /// A shorter streak may be an ordinary write before its sync, and a longer one a file that the server never means to
  /// sync.
  private static let suspectStreaks: Range<Int> = 6..<24
  /// One in this many rare states within a suspect streak gets a power loss, so that the loss does not always come at
  /// the streak's first such state.
  private static let suspectStreakOdds: UInt64 = 3
  /// Writes across a page boundary are scarce while there is less than one for this many acknowledged writes.
  ///
  /// Where records are small, a whole run has few such writes, and only those can be torn.
  private static let writesPerScarceCrossing: Int = 5
  /// One in this many scarce writes across a page boundary gets a power loss; the odds are low because another chance
  /// may not come.
  private static let scarceCrossingOdds: UInt64 = 2

  /// One in this many rare disk states leads to a restart.
  private let odds: UInt64
  private var restartsLeft: Int
  /// The server that is to restart, and how many more of its disk steps pass before that.
  private var target: (server: NodeID, steps: Int)?
  /// The count of acknowledged writes at the last restart; the next restart waits until there are more.
  private var acknowledgements: Int = 0
  /// How many disk states have had an unsynced write across a page boundary.
  private var crossings: Int = 0
  /// For each server, for how many disk steps in a row it has had unsynced data.
  private var streaks: SortedMap<NodeID, Int> = SortedMap()

  init(by dice: Dice) {
    odds = dice.pick(from: Self.oddsOfRuns)
    restartsLeft = dice.pick(from: Self.restartBudgets)
  }

  /// Takes in an event at a server; returns the fault that restarts that server, or nil if it is to run on.
  mutating func restart(
    after event: ServerEvent, isReady: Bool, of monitor: ClusterMonitor, by dice: Dice
  )
    -> Combination.FaultTemplate?
  {
    guard restartsLeft > 0, monitor.acknowledgements > acknowledgements,
      case .disk(let state) = event.kind
    else { return nil }
    if state.crossesPage { crossings += 1 }
    let isScarce: Bool =
      state.crossesPage && crossings * Self.writesPerScarceCrossing < monitor.acknowledgements
    let streak: Int = state.isUnsynced ? (streaks[event.server] ?? 0) + 1 : 0
    streaks[event.server] = streak
    let isSuspect: Bool = isScarce || state.isRare && Self.suspectStreaks.contains(streak)
    // A kind of state that faults have already hit is chosen less often.
    let damping: UInt64 = 1 + state.faultCount
    if isSuspect,
      dice.next().below(isScarce ? Self.scarceCrossingOdds : Self.suspectStreakOdds * damping) == 0
    {
      monitor.diskStates.noteFault(at: state)
      target = (event.server, 0)
    } else if isReady, target?.server != event.server, state.isRare,
      dice.next().below(odds * damping) == 0
    {
      monitor.diskStates.noteFault(at: state)
      target = (event.server, dice.pick(from: Self.stepsBeforeRestart))
    }
    guard let (server, steps) = target, server == event.server else { return nil }
    target = steps > 0 ? (server, steps - 1) : nil
    guard steps == 0 else { return nil }
    (restartsLeft, acknowledgements) = (restartsLeft - 1, monitor.acknowledgements)
    streaks[server] = 0
    return isSuspect ? .powerLoss : dice.restart
  }
}

import Determinism
import ProtocolKit
import Simulation

/// The choices that one seed makes within its `FaultMix`: which kinds of fault it has, how often and when, and which
/// roles keep their processes.
struct RunMix {
  /// An intensity scales the rate of a kind.
  ///
  /// At `usual` the kind has the preset's rate, and `most` is three times that, for the mix `one-kind`.
  static let intensities: (usual: UInt64, most: UInt64) = (4, 12)
  /// The mixes from which a run with `mix: "any"` draws.
  ///
  /// `dependencies` and `restarts` are listed only once, since a campaign also chooses them directly.
  private static let drawnMixes: [FaultMix] = [
    .all, .all, .all, .dependencies, .restarts, .oneKind, .oneKind, .oneFault,
  ]
  /// A single fault or an outage begins between 1/20 and 1/3 of `timeScale`: after the programs have begun their work,
  /// and with time left to show the effect.
  private static let onsetDivisors: (earliest: Int64, latest: Int64) = (20, 3)
  /// In the mix `all`, restarts go on for at least 1/3 of the chaos phase before applications are spared.
  private static let sparingDivisor: Int64 = 3
  /// A swarm draws one of this many lots for each kind, which decides how often the run has that kind.
  private static let lots: UInt64 = 12
  /// How many lots switch a kind off.
  ///
  /// The kinds that mask other bugs are off more often, so that more runs can show other bugs.
  private static let lotsOff: (usual: UInt64, masking: UInt64) = (3, 5)
  /// How many lots double the rate of a kind, for the bugs that need several of its faults close together.
  private static let lotsDoubled: UInt64 = 2
  /// The factor on the rate of restarts in a run of the mix `restarts` that has other faults too.
  private static let restartBoost: (numerator: UInt64, denominator: UInt64) = (3, 2)
  /// The other kinds of such a run have 1/4 of their rates, so that they seldom hide what restarts lose.
  private static let otherKindsDivisor: UInt64 = 4
  /// One in this many runs of the mix `restarts` has other faults too, and restarts of dependencies.
  private static let mixedRestartOdds: UInt64 = 4

  let mix: FaultMix
  /// The time in which faults come at their rates; in the mix `outage`, the outage begins at its end.
  private(set) var period: Range<Instant>
  private let draw: Draw
  private let isSwarm: Bool
  /// The time from which applications are no longer restarted.
  private let sparesFrom: Instant
  /// In the mix `one-kind`, the kind of the run's first fault, which all later faults share.
  private var onlyKind: FaultKind?

  /// Draws the choices of a run.
  ///
  /// `timeScale` is one minute, or the chaos phase if that is shorter.
  init(within scope: PlacerScope, timeScale: Nanoseconds, by dice: Dice) {
    (draw, isSwarm) = (dice.next(), scope.profile.isSwarm)
    let drawn: FaultMix = dice.pick(from: Self.drawnMixes)
    mix = scope.profile.mix != .any ? scope.profile.mix : isSwarm ? drawn : .all
    let earliest: Nanoseconds = timeScale / Self.onsetDivisors.earliest
    let early: Instant =
      .start + dice.next().between(earliest, timeScale / Self.onsetDivisors.latest)
    switch mix {
    case .oneFault: period = early..<scope.healsAt
    case .oneKind: period = (.start + earliest)..<scope.healsAt
    case .outage: period = dice.pick(.start, early, early)..<early
    case .any, .all, .dependencies, .restarts: period = .start..<scope.healsAt
    }
    let midway: Instant = .start + dice.next().between(scope.span / Self.sparingDivisor, scope.span)
    sparesFrom =
      switch mix {
      case .dependencies, .outage: .start
      case .all where isSwarm: dice.pick(midway, midway, scope.healsAt)
      case .any, .all, .restarts, .oneKind, .oneFault: scope.healsAt
      }
  }

  /// The intensity of a kind in this run; zero switches it off.
  ///
  /// A swarm leaves out some kinds, and doubles others.
  func intensity(of kind: FaultKind, among targets: Targets) -> UInt64 {
    let usual: UInt64 = Self.intensities.usual
    if let onlyKind { return kind == onlyKind ? Self.intensities.most : 0 }
    let lot: UInt64 = draw.purpose(Digest(of: Array(kind.rawValue.utf8)).value).below(Self.lots)
    let isOff: Bool =
      isSwarm && lot < (kind.has(.masksOtherBugs) ? Self.lotsOff.masking : Self.lotsOff.usual)
    let isDoubled: Bool = isSwarm && lot >= Self.lots - Self.lotsDoubled
    let drawn: UInt64 = isOff ? 0 : isDoubled ? 2 * usual : usual
    guard mix == .restarts else { return drawn }
    if isOfApplications(among: targets) {
      return !kind.has(.endsProcesses) ? 0 : kind.has(.masksOtherBugs) ? drawn : usual
    }
    guard kind.has(.endsProcesses) else { return drawn / Self.otherKindsDivisor }
    return drawn * Self.restartBoost.numerator / Self.restartBoost.denominator
  }

  /// Whether this run only restarts applications, so that no stall or hang hides what those restarts lose.
  private func isOfApplications(among targets: Targets) -> Bool {
    mix == .restarts && isSwarm && draw.purpose(.max).below(Self.mixedRestartOdds) != 0
      && targets.cluster.servers.contains {
        !targets.isDependency($0) && targets.allows(.crash, at: $0)
      }
  }

  /// Whether a node is exempt from restarts now.
  ///
  /// An application that other servers call is exempt in only half of the runs.
  func spares(_ node: HostedNode, among targets: Targets, at now: Instant) -> Bool {
    guard !targets.isDependency(node) else { return isOfApplications(among: targets) }
    guard now >= sparesFrom else { return false }
    let isService: Bool = targets.activity.graph.links.contains { link in
      let caller: HostedNode = targets.cluster[link.caller]
      return targets.cluster[link.server].role == node.role && caller.role != node.role
        && !caller.isClient
    }
    return !isService || draw.purpose(UInt64(node.role)).below(2) == 0
  }

  /// Records a placed fault, which fixes the kind in the mix `one-kind` and ends the faults in the mix `one-fault`.
  mutating func noteFault(of kind: FaultKind) {
    if mix == .oneKind { onlyKind = kind }
    if mix == .oneFault { period = .start ..< .start }
  }
}

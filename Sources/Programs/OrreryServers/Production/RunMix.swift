import Determinism
import ProtocolKit
import Simulation

/// What one seed makes of its `FaultMix`: which kinds it has, how often, when, and which roles it spares.
struct RunMix {
  /// The intensity at which a kind has the rate of the preset, and the greatest.
  static let intensities: (usual: UInt64, most: UInt64) = (4, 12)
  /// Many programs have a known weakness to these, which would hide their other bugs.
  private static let masking: [FaultKind] = [
    .connectionDrop, .powerLoss, .clockStep, .fullDisk, .descriptorExhaustion,
  ]

  let mix: FaultMix
  /// When faults come at their rates; an outage follows.
  private(set) var period: Range<Instant>
  private let draw: Draw
  private let isSwarm: Bool
  /// From then on the spared roles keep their processes.
  private let sparesFrom: Instant
  /// That of the first fault, where the mix has only one.
  private var onlyKind: FaultKind?

  /// `minute` is shorter than one if the chaos phase is.
  init(within scope: PlacerScope, minute: Nanoseconds, by dice: Dice) {
    (draw, isSwarm) = (dice.next(), scope.profile.isSwarm)
    let drawn: FaultMix = dice.pick(
      .all, .all, .all, .dependencies, .restarts, .oneKind, .oneKind, .oneFault)
    mix = scope.profile.mix != .any ? scope.profile.mix : isSwarm ? drawn : .all
    let early: Instant = .start + dice.next().between(minute / 20, minute / 3)
    switch mix {
    case .oneFault: period = early..<scope.healsAt
    case .oneKind: period = (.start + minute / 20)..<scope.healsAt
    case .outage: period = dice.pick(.start, early, early)..<early
    case .any, .all, .dependencies, .restarts: period = .start..<scope.healsAt
    }
    let midway: Instant = .start + dice.next().between(scope.span / 3, scope.span)
    sparesFrom =
      switch mix {
      case .dependencies, .outage: .start
      case .all where isSwarm: dice.pick(midway, midway, scope.healsAt)
      case .any, .all, .restarts, .oneKind, .oneFault: scope.healsAt
      }
  }

  /// A swarm leaves out some kinds, and has others twice as often.
  func intensity(of kind: FaultKind, among targets: Targets) -> UInt64 {
    let usual: UInt64 = Self.intensities.usual
    if let onlyKind { return kind == onlyKind ? Self.intensities.most : 0 }
    let lot: UInt64 = draw.purpose(Digest(of: Array(kind.rawValue.utf8)).value).below(12)
    let isOff: Bool = isSwarm && lot < (Self.masking.contains(kind) ? 5 : 3)
    let drawn: UInt64 = isOff ? 0 : isSwarm && lot >= 10 ? 2 * usual : usual
    guard mix == .restarts else { return drawn }
    if isOfApplications(among: targets) {
      return !Targets.restarts.contains(kind) ? 0 : Self.masking.contains(kind) ? drawn : usual
    }
    return Targets.restarts.contains(kind) ? drawn * 3 / 2 : drawn / 4
  }

  /// Whether applications restart and nothing else happens, so that no stall or hang hides what that loses.
  private func isOfApplications(among targets: Targets) -> Bool {
    mix == .restarts && isSwarm && draw.purpose(.max).below(4) != 0
      && targets.cluster.servers.contains {
        !targets.isDependency($0) && targets.allows(.crash, at: $0)
      }
  }

  /// Whether a node must keep its processes; a service that other servers call is spared in half of the runs.
  func spares(_ node: HostedNode, among targets: Targets, at now: Instant) -> Bool {
    guard !targets.isDependency(node) else { return isOfApplications(among: targets) }
    guard now >= sparesFrom else { return false }
    let isService: Bool = targets.watch.graph.links.contains { link in
      let caller: HostedNode = targets.cluster[link.caller]
      return targets.cluster[link.server].role == node.role && caller.role != node.role
        && !caller.isClient
    }
    return !isService || draw.purpose(UInt64(node.role)).below(2) == 0
  }

  mutating func noteFault(of kind: FaultKind) {
    if mix == .oneKind { onlyKind = kind }
    if mix == .oneFault { period = .start ..< .start }
  }
}

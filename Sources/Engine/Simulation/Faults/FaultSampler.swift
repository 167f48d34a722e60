import Determinism
import ProtocolKit

/// Turns a profile and a seed into a plan.
struct FaultSampler {
  private let profile: FaultProfile
  private let cluster: ClusterShape
  private let span: Nanoseconds
  private let randomness: Randomness
  private let budgets: [DownBudget]
  /// Whether the budgets permit everything, so that downtimes need not be compared with each other.
  private let canLoseAll: Bool
  private var planned: [FaultPlan.Entry] = []
  private var downtimes: [Downtime] = []

  init(
    profile: FaultProfile, cluster: ClusterShape, span: Nanoseconds, randomness: Randomness
  ) {
    self.profile = profile
    self.cluster = cluster
    self.span = span
    self.randomness = randomness
    budgets = [profile.maxDown, profile.contract?.maxDown].compactMap { $0 }
    canLoseAll = budgets.allSatisfy { !cluster.exceeds($0, down: cluster.groups.flatMap(\.nodes)) }
  }

  mutating func plan() -> FaultPlan {
    // In the order of kinds, not of the scenario file: the order of a plan is part of its meaning.
    for kind in FaultKind.allCases {
      guard let entry = profile.entries.first(where: { $0.parameters.kind == kind }),
        isSwitchedOn(kind), !profile.isAdaptive(entry, in: cluster)
      else { continue }
      sample(entry, kind: kind)
    }
    return FaultPlan(planned)
  }

  /// In a swarm every kind is off in one run of three: always-on faults suppress bugs.
  private func isSwitchedOn(_ kind: FaultKind) -> Bool {
    !profile.isSwarm || !randomness.draw(.swarm, kind.key, 0).happens(Ratio(1, in: 3))
  }

  /// In a swarm a kind comes up to four times as rarely as configured, and half as often again.
  private func pace(of rhythm: FaultProfile.Rhythm, kind: FaultKind) -> Nanoseconds {
    guard profile.isSwarm else { return rhythm.every }
    let draw = randomness.draw(.swarm, kind.key, 1)
    return draw.between(rhythm.every * 2 / 3, rhythm.every * 4)
  }

  private mutating func sample(_ entry: FaultProfile.Entry, kind: FaultKind) {
    let every = pace(of: entry.rhythm, kind: kind)
    var begins = Instant.start
    for ordinal in UInt64(0)..<10_000 {
      let draw = randomness.draw(.faultPlan, kind.key, ordinal)
      let gap = draw.purpose(1)
      let first = ordinal == 0 ? entry.rhythm.first : nil
      begins = begins + (first.map { gap.between(.zero, $0) } ?? gap.exponential(mean: every))
      let end = Instant.start + span
      guard begins < end else { return }
      let bounds = entry.rhythm.shortest...entry.rhythm.longest
      let drawn = kind.isPermanent ? end - begins : draw.purpose(2).between(bounds)
      let time = FaultTime(begins: begins, drawn: drawn, end: end, bounds: bounds)
      let occasion = FaultOccasion(
        entry: entry, cluster: cluster, domains: profile.domains, time: time)
      plan(kind.type.draw(occasion, by: draw.purpose(3)))
    }
  }

  /// Plans an occurrence, unless the contract forbids it or too many servers would be down.
  private mutating func plan(_ occurrence: [FaultPlan.Entry]) {
    if let contract = profile.contract, !occurrence.allSatisfy({ contract.permits($0.fault) }) {
      return
    }
    guard occurrence.allSatisfy(leavesSurvivors) else { return }
    let added = occurrence.compactMap { $0.downtime(in: cluster, until: .start + span) }
    downtimes += added
    guard canLoseAll || added.allSatisfy(isBearable) else {
      return downtimes.removeLast(added.count)
    }
    planned += occurrence
  }

  /// Whether a majority of each group and half of the clients outlive an entry: the heal owes liveness.
  private func leavesSurvivors(_ entry: FaultPlan.Entry) -> Bool {
    guard entry.fault.kind.isPermanent else { return true }
    let earlier = planned.filter(\.fault.kind.isPermanent).flatMap(\.fault.victims)
    let dead = earlier + entry.fault.victims
    return !entry.fault.victims.contains(where: earlier.contains)
      && !cluster.exceeds(.minority, down: dead)
      && 2 * cluster.clients.count(where: dead.contains) <= cluster.clients.count
  }

  /// Whether no more servers are down at any time of a downtime than may be.
  private func isBearable(_ time: Downtime) -> Bool {
    let atOnce = downtimes.filter { $0.begins <= time.ends && time.begins <= $0.ends }
    return budgets.allSatisfy { !cluster.exceeds($0, down: atOnce.map(\.server)) }
  }
}

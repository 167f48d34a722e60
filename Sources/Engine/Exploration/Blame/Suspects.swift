import Determinism
import Simulation

/// What may be to blame for a violation, and the pairs of arms that put it to the test.
struct Suspects {
  typealias Arm = Laboratory.Arm

  private let plan: FaultPlan
  /// When the story begins, when the violation shows, and when the run would have ended.
  private let since: Instant
  private let end: Instant
  private let endOfRun: Instant
  /// The faults before the violation, the latest first.
  let all: [Int]
  /// The faults that are active during the story or have left something behind, the latest first.
  let recent: [Int]
  /// The other faults before the violation, the latest first.
  let earlier: [Int]
  /// The conditions of links and clocks that the run has.
  let troubles: [Trouble]
  /// Whether a run that is stopped some time after the violation still shows it.
  var canStopEarly: Bool

  init(_ record: RunRecord, since: Instant) {
    let end = record.evidence?.instant ?? record.world.endsAt
    (plan, self.since, self.end, endOfRun) = (record.plan, since, end, record.world.endsAt)
    let before = record.plan.happening.filter { $0.entry.begins <= end }
      .sorted { ($0.entry.begins, $0.number) > ($1.entry.begins, $1.number) }
    let recent = before.filter { _, entry in
      entry.begins + entry.lasts >= since || entry.fault.leavesTraces
    }.map(\.number)
    (all, self.recent) = (before.map(\.number), recent)
    earlier = before.map(\.number).filter { !recent.contains($0) }
    troubles = Trouble.allCases.filter { $0.isIn(record.world) }
    canStopEarly = record.evidence?.isAtEnd != true
  }

  /// The run without some faults and those after the violation, forked at an instant.
  ///
  /// It may take half as long again to fail, and at least a quarter of the time up to the violation.
  func arm(without faults: [Int], from fork: Instant) -> Arm {
    let later = plan.entries.indices.filter { plan.entries[$0].begins > end }
    let horizon = end + max((end - fork) / 2, (end - .start) / 4, .milliseconds(1))
    return Arm(
      faults: (faults + later).sorted(), fork: fork,
      horizon: canStopEarly && horizon < endOfRun ? horizon : nil)
  }

  /// The finding's own run without some faults, which has to fail at about the same time.
  func ownArm(without faults: [Int]) -> Arm { arm(without: faults, from: min(since, end)) }

  /// One fault of the reduced run.
  ///
  /// The arms fork where it begins: later, only the control would keep the luck of the finding's run.
  func comparison(ofFault number: Int, besides removed: [Int]) -> Comparison {
    let fork = plan.entries[number].begins
    return Comparison(
      .item(.fault(number)), with: arm(without: removed, from: fork),
      without: arm(without: removed + [number], from: fork))
  }

  /// The conditions of links in the reduced run, from the story's beginning and from its middle on:
  /// a rare race recurs far more often from there than from the start.
  func lateComparisons(besides removed: [Int]) -> [Comparison] {
    guard since < end else { return [] }
    let forks = [since, since + (end - since) / 2].filter { $0 > .start }
    return troubles.filter(\.isLinkFault).flatMap { trouble in
      forks.map { fork in
        let control = arm(without: removed, from: fork)
        var treated = control
        treated.troubles = [trouble]
        let scope = Ablation.Contrast.Scope.late(
          trouble, sinceNanoseconds: fork.nanosecondsSinceStart)
        return Comparison(.contrast(scope), with: control, without: treated)
      }
    }
  }

  /// The kinds of some faults, and the conditions.
  func groups(of faults: [Int]) -> [Ablation.Group] {
    let kinds = FaultKind.allCases.filter { kind in
      faults.contains { plan.entries[$0].fault.kind == kind }
    }
    return kinds.map { .kind($0.rawValue) } + troubles.map { .trouble($0) }
  }

  /// The whole run with and without a group.
  func comparison(of group: Ablation.Group) -> Comparison {
    switch group {
    case .kind(let name):
      Comparison(.contrast(.kind(name)), with: Arm(), without: Arm(faults: entries(of: group)))
    case .trouble(let trouble):
      Comparison(.item(.trouble(trouble)), with: Arm(), without: Arm(troubles: [trouble]))
    }
  }

  /// The run with no faults but those of a group, against the run with none.
  func comparison(ofOnly group: Ablation.Group) -> Comparison {
    var control = faultFree
    control.faults.removeAll(where: entries(of: group).contains)
    control.troubles.removeAll { group == .trouble($0) }
    return Comparison(.contrast(.only(group)), with: control, without: faultFree)
  }

  /// The run without any fault; latency jitter stays, since every network has it.
  var faultFree: Arm {
    Arm(faults: Array(plan.entries.indices), troubles: troubles.filter { $0 != .varyingDelay })
  }

  private func entries(of group: Ablation.Group) -> [Int] {
    plan.entries.indices.filter { group == .kind(plan.entries[$0].fault.kind.rawValue) }
  }

  /// When the first of some items begins.
  func beginning(of items: [Ablation.Item]) -> Instant {
    items.map { if case .fault(let number) = $0 { plan.entries[number].begins } else { since } }
      .reduce(min(since, end), min)
  }
}

extension Trouble {
  /// Whether it is a fault, and one that can be switched off in the middle of a run.
  fileprivate var isLinkFault: Bool {
    [.loss, .duplication, .reordering, .corruption].contains(self)
  }
}

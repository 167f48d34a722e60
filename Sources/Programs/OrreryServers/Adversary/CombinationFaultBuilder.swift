import Determinism
import ProtocolKit
import Simulation
import Supervisor

/// Turns the fault templates of a combination into entries of the plan, as far as the scenario allows them.
struct CombinationFaultBuilder {
  typealias FaultTemplate = Combination.FaultTemplate

  /// How long a fault is to last.
  enum Length: Equatable {
    /// A few milliseconds.
    case brief
    /// As long as it may, unless a step ends it.
    case held
    case fixed(Nanoseconds)
  }

  /// Whether an isolation also cuts the clients off, which one in five does.
  ///
  /// Clients that follow the leader move to the majority only if they lose the minority, but only clients that stay can
  /// see a deposed leader's stale answers.
  private static let isolatesFromClients: [Bool] = [true, false, false, false, false]
  /// The length of an operator action's plan entry.
  ///
  /// It hardly matters, since the command runs on after the entry has ended.
  private static let actionLength: Nanoseconds = .milliseconds(10)
  /// A brief fault lasts between the shortest length of its kind and this many times as long.
  ///
  /// With the preset's defaults that is 5 to 30 ms, too short for a failure detector.
  private static let briefSpread: Int64 = 6
  /// Whether a power loss that could tear a write does so.
  ///
  /// One in three does, since a torn write may stop the recovery and hide other bugs.
  private static let tearsWrite: [Bool] = [true, false, false]

  let cluster: Cluster
  let monitor: ClusterMonitor
  let scope: PlacerScope

  init(in cluster: Cluster, watchedBy monitor: ClusterMonitor, within scope: PlacerScope) {
    (self.cluster, self.monitor, self.scope) = (cluster, monitor, scope)
  }

  /// Whether the scenario permits a template's fault at one of these nodes at least.
  func allows(_ template: FaultTemplate, at nodes: [NodeID]) -> Bool {
    switch template {
    case .fault(let kind): scope.entry(of: kind)?.victims.contains(where: nodes.contains) == true
    case .isolate, .mute, .deafen, .delay, .delayOutput, .delayInput, .cutFromLeader,
      .cutFromClients:
      scope.entry(of: .cut) != nil || scope.entry(of: .clog) != nil
    case .action, .memberChange: nodes.contains { !actions(for: template, on: $0).isEmpty }
    }
  }

  /// The faults that a template stands for at some nodes.
  ///
  /// A server that is down gets none, unless `isForced` is set. With a `peer`, a fault of the network hits only the
  /// links to that server.
  func faults(
    _ template: FaultTemplate, at nodes: [NodeID], peer: NodeID?, leader: [NodeID], isForced: Bool,
    by dice: Dice
  ) -> [Fault] {
    let others: [NodeID] = peer.map { [$0] } ?? scope.cluster.servers.filter { !nodes.contains($0) }
    switch template {
    case .fault(let kind):
      return nodes.filter { isForced || cluster[$0].hasProgram || cluster[$0].faults.isStopping }
        .flatMap { faults(kind, at: $0, isForced: isForced, by: dice) }
    case .isolate:
      let clients: [NodeID] =
        peer == nil && dice.pick(from: Self.isolatesFromClients) ? scope.cluster.clients : []
      return separation(.cut, of: nodes, from: others + clients)
    case .mute: return separation(.cut, of: nodes, from: others, isOneWay: true)
    case .deafen: return separation(.cut, of: others, from: nodes, isOneWay: true)
    case .delay: return separation(.clog, of: nodes, from: others)
    case .delayOutput: return separation(.clog, of: nodes, from: others, isOneWay: true)
    case .delayInput: return separation(.clog, of: others, from: nodes, isOneWay: true)
    case .cutFromLeader: return separation(.cut, of: nodes, from: leader)
    case .cutFromClients:
      return separation(dice.pick(.cut, .clog), of: nodes, from: scope.cluster.clients)
    case .action, .memberChange:
      guard let node = dice.next().element(of: nodes.filter { cluster[$0].state == .ready }),
        let action = dice.next().element(of: actions(for: template, on: node))
      else { return [] }
      return [
        scope.fault(.command, with: [("node", .node(node)), ("command", .names(action.words))])
      ]
    }
  }

  /// Gives faults their times, and drops those that `max_down` or `assumes` forbids.
  ///
  /// The faults begin a nanosecond apart, in their order. Their kind's `lasts` bounds their length.
  func entries(
    of faults: [Fault], lasting length: Length, at now: Instant, in plan: FaultPlan, by dice: Dice
  )
    -> [FaultPlan.Entry]
  {
    let others: [FaultPlan.Entry] = plan.happening.map(\.entry)
    return faults.reduce(into: []) { entries, fault in
      let begins: Instant = (entries.last?.begins ?? now) + Placement.delay
      let rhythm: FaultProfile.Rhythm? = scope.entry(of: fault.kind)?.rhythm
      // An operator action has no rhythm.
      var lasts: Nanoseconds = min(rhythm?.longest ?? Self.actionLength, scope.healsAt - begins)
      if fault.kind == .tornWrite {
        // A torn write is meant only for the power loss that follows it.
        lasts = Placement.delay * 2
      } else if case .brief = length, let shortest = rhythm?.shortest {
        lasts = min(lasts, dice.next().between(shortest, shortest * Self.briefSpread))
      } else if case .fixed(let span) = length {
        lasts = min(lasts, max(span, rhythm?.shortest ?? span))
      }
      let entry: FaultPlan.Entry = FaultPlan.Entry(begins: begins, lasts: lasts, fault: fault)
      if scope.admits(entry, beside: others + entries, isExempt: scope.profile.restartsAll) {
        entries.append(entry)
      }
    }
  }

  /// The fault of one kind at one node, perhaps after a torn write.
  ///
  /// If the scenario lacks kills or power losses, the other of the two takes its place.
  private func faults(_ wanted: FaultKind, at node: NodeID, isForced: Bool, by dice: Dice)
    -> [Fault]
  {
    // After a kill, most servers serve unsynced records from the page cache until their next sync. No write that
    // they have acknowledged is at stake, so they keep their power until then.
    let isSpared: Bool =
      !isForced && monitor.killed.contains { $0.id == node && $0.state == .ready }
    let kinds: [FaultKind] =
      switch wanted {
      case _ where FaultKind.fullRestarts.contains(wanted):
        isSpared ? [.crash] : [wanted, .crash, .powerLoss]
      // A disk error needs the power loss that closes its combination.
      case _ where wanted.has(.damagesFiles):
        !isSpared && allows(.powerLoss, at: [node]) ? [wanted] : []
      default: [wanted]
      }
    let draw: Draw = dice.next()
    guard let fault = kinds.compactMap({ scope.fault($0, at: node, by: draw) }).first else {
      return []
    }
    if fault.stopsOnlyPrograms { monitor.killed.append(cluster[node]) }
    guard fault.kind == .powerLoss, monitor.disks[node.denseIndex]?.canTear == true,
      dice.pick(from: Self.tearsWrite), let tear = scope.fault(.tornWrite, at: node, by: draw)
    else { return [fault] }
    return [tear, fault]
  }

  /// The fault that separates a group from other nodes; empty if neither side lies within the scenario's `among`.
  ///
  /// If the scenario lacks partitions or clogs, the other of the two is used.
  private func separation(
    _ wanted: FaultKind, of group: [NodeID], from others: [NodeID], isOneWay: Bool = false
  ) -> [Fault] {
    guard let source = [wanted, .cut, .clog].compactMap(scope.entry).first, !group.isEmpty,
      !others.isEmpty
    else { return [] }
    for case ("among", .nodes(let among)) in source.parameters.values.said {
      guard group.allSatisfy(among.contains) || others.allSatisfy(among.contains) else { return [] }
    }
    var isOneWay: Bool = isOneWay
    for case ("shapes", .names(let shapes)) in source.parameters.values.said {
      isOneWay = shapes.contains("one-way") && (isOneWay || shapes.count == 1)
    }
    let kind: FaultKind = source.parameters.kind
    let direction: (name: String, value: ParameterValue) =
      kind == .clog
      ? ("one_way", .flag(isOneWay)) : ("shape", .text(isOneWay ? "one-way" : "split"))
    return [
      scope.fault(
        kind,
        with: [direction, ("group", .nodes(group.sorted())), ("others", .nodes(others.sorted()))])
    ]
  }

  /// The operator actions of a node that fit a template: those that change the membership, or all others.
  private func actions(for template: FaultTemplate, on node: NodeID) -> [OperatorAction] {
    guard scope.profile.contract?.kinds.contains(.command) ?? true else { return [] }
    return cluster.operatorActions(on: cluster[node]).filter {
      $0.changesMembers == (template == .memberChange)
    }
  }
}

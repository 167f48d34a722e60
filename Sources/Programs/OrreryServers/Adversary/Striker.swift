import Determinism
import ProtocolKit
import Simulation
import Supervisor

/// Turns blows into entries of the plan, as far as the scenario allows them.
struct Striker {
  typealias Blow = Combination.Blow

  let cluster: Cluster
  let lookout: Lookout
  let scope: PlacerScope

  init(in cluster: Cluster, watchedBy lookout: Lookout, within scope: PlacerScope) {
    (self.cluster, self.lookout, self.scope) = (cluster, lookout, scope)
  }

  func allows(_ blow: Blow, at nodes: [NodeID]) -> Bool {
    switch blow {
    case .fault(let kind): scope.entry(of: kind)?.victims.contains(where: nodes.contains) == true
    case .isolate, .mute, .deafen, .delay, .cutFromLeader, .cutFromClients:
      scope.entry(of: .cut) != nil || scope.entry(of: .clog) != nil
    case .action, .memberChange: nodes.contains { !actions(for: blow, on: $0).isEmpty }
    }
  }

  /// A fault is not spent on a server that is down, unless it `isForced`.
  func faults(
    _ blow: Blow, at nodes: [NodeID], leader: [NodeID], isForced: Bool, by dice: Dice
  ) -> [Fault] {
    let others: [NodeID] = scope.cluster.servers.filter { !nodes.contains($0) }
    switch blow {
    case .fault(let kind):
      return nodes.filter { isForced || cluster[$0].hasProgram || cluster[$0].faults.isStopping }
        .flatMap { faults(kind, at: $0, isForced: isForced, by: dice) }
    case .isolate:
      // Clients that follow the leader move to the majority only if they lose the minority.
      let clients: [NodeID] = dice.pick(scope.cluster.clients, [], [], [], [])
      return separation(.cut, of: nodes, from: others + clients)
    case .mute: return separation(.cut, of: nodes, from: others, isOneWay: true)
    case .deafen: return separation(.cut, of: others, from: nodes, isOneWay: true)
    case .delay: return separation(.clog, of: nodes, from: others)
    case .cutFromLeader: return separation(.cut, of: nodes, from: leader)
    case .cutFromClients:
      return separation(dice.pick(.cut, .clog), of: nodes, from: scope.cluster.clients)
    case .action, .memberChange:
      guard let node = dice.next().element(of: nodes.filter { cluster[$0].state == .ready }),
        let action = dice.next().element(of: actions(for: blow, on: node))
      else { return [] }
      return [
        scope.fault(.command, with: [("node", .node(node)), ("command", .names(action.words))])
      ]
    }
  }

  /// The faults begin a nanosecond apart, in their order, and last as long as `lasts` allows unless they are brief.
  func entries(
    of faults: [Fault], isBrief: Bool, at now: Instant, in plan: FaultPlan, by dice: Dice
  )
    -> [FaultPlan.Entry]
  {
    let others: [FaultPlan.Entry] = plan.happening.map(\.entry)
    return faults.reduce(into: []) { entries, fault in
      let begins: Instant = (entries.last?.begins ?? now) + Placement.delay
      let rhythm: FaultProfile.Rhythm? = scope.entry(of: fault.kind)?.rhythm
      // An action has no rhythm, and runs on after its fault has ended.
      var lasts: Nanoseconds = min(rhythm?.longest ?? .milliseconds(10), scope.healsAt - begins)
      if fault.kind == .tornWrite {
        // It is meant only for the power loss that follows it.
        lasts = Placement.delay * 2
      } else if isBrief, let shortest = rhythm?.shortest {
        lasts = min(lasts, dice.next().between(shortest, shortest * 6))
      }
      let entry: FaultPlan.Entry = FaultPlan.Entry(begins: begins, lasts: lasts, fault: fault)
      if scope.admits(entry, beside: others + entries, isExempt: scope.profile.restartsAll) {
        entries.append(entry)
      }
    }
  }

  /// A kill and a power loss stand in for each other.
  private func faults(_ wanted: FaultKind, at node: NodeID, isForced: Bool, by dice: Dice)
    -> [Fault]
  {
    // After a kill, most servers serve unsynced records from the page cache until their next sync. No write that
    // they have acknowledged is at stake, so they keep their power until then.
    let isSpared: Bool =
      !isForced && lookout.killed.contains { $0.id == node && $0.state == .ready }
    let kinds: [FaultKind] =
      switch wanted {
      case .crash, .powerLoss: isSpared ? [.crash] : [wanted, .crash, .powerLoss]
      // A disk error needs the power loss that closes its combination.
      case .syncError, .fullDisk: !isSpared && allows(.powerLoss, at: [node]) ? [wanted] : []
      default: [wanted]
      }
    let draw: Draw = dice.next()
    guard let fault = kinds.compactMap({ scope.fault($0, at: node, by: draw) }).first else {
      return []
    }
    if [.crash, .gracefulStop].contains(fault.kind) { lookout.killed.append(cluster[node]) }
    guard fault.kind == .powerLoss, lookout.disks[node.denseIndex]?.canTear == true,
      dice.pick(true, false, false), let tear = scope.fault(.tornWrite, at: node, by: draw)
    else { return [fault] }
    return [tear, fault]
  }

  /// A partition and a clog stand in for each other; one side must lie within `among`.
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

  private func actions(for blow: Blow, on node: NodeID) -> [OperatorAction] {
    guard scope.profile.contract?.kinds.contains(.command) ?? true else { return [] }
    return cluster.operatorActions(on: cluster[node]).filter {
      $0.changesMembers == (blow == .memberChange)
    }
  }
}

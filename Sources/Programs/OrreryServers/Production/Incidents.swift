import Determinism
import ProtocolKit
import Simulation

/// Makes the entries of the plan for a fault of the preset `production`, once its kind and its victim are chosen.
struct Incidents {
  private typealias Keys = [(name: String, value: ParameterValue)]

  /// These hit only new connections, which a program with a pool opens once it has lost one.
  private static let needingReconnect: [FaultKind] = [
    .dnsFailure, .connectionLimit, .descriptorExhaustion,
  ]
  /// A correct program may wait for a time that it stored while its clock was ahead.
  private static let smallStep: Nanoseconds = .seconds(10)

  let targets: Targets
  let dice: Dice

  private var scope: PlacerScope { targets.scope }

  /// `link` is that of the moment at which the fault is aimed, if any.
  func entries(
    of kind: FaultKind, at node: HostedNode, on link: CallGraph.Link?, from begins: Instant
  ) -> [FaultPlan.Entry] {
    guard let rhythm = scope.entry(of: kind)?.rhythm else { return [] }
    let lasts: Nanoseconds = min(
      logUniform(rhythm.shortest, rhythm.longest), scope.healsAt - begins)
    if kind == .cut, link != nil || dice.pick(true, true, false) {
      let group: [NodeID] = dice.pick([node.id], [node.id], members(of: node))
      let cut: Fault? = isolation(of: group, isOneWay: dice.pick(true, false, false, false))
      return cut.map { [FaultPlan.Entry(begins: begins, lasts: lasts, fault: $0)] } ?? []
    }
    return scope.occurrence(of: kind, at: node.id, from: begins, lasting: lasts, by: dice.next())
      .map { entry in
        let keys: Keys = keys(for: entry, at: node, on: link)
        guard !keys.isEmpty else { return entry }
        let others: Keys = entry.scripted.filter { old in !keys.contains { $0.name == old.name } }
        return FaultPlan.Entry(
          begins: entry.begins, lasts: entry.lasts, fault: scope.fault(kind, with: others + keys))
      }
  }

  /// The reset that makes a program meet a fault of new connections; empty for other kinds.
  func reconnect(after kind: FaultKind, at node: HostedNode, from begins: Instant)
    -> [FaultPlan.Entry]
  {
    let links: [CallGraph.Link] = targets.watch.graph.links.filter {
      node.id == (kind == .connectionLimit ? $0.server : $0.caller)
        && targets.allows(.connectionReset, at: targets.cluster[$0.server])
    }
    guard Self.needingReconnect.contains(kind), let link = dice.next().element(of: links) else {
      return []
    }
    return entries(of: .connectionReset, at: targets.cluster[link.server], on: link, from: begins)
  }

  /// A node that refuses connections or hangs, or a role that is unreachable; mostly it is a dependency.
  func outage(among kinds: [FaultKind]) -> Fault? {
    var options: [(fault: Fault, weight: UInt64)] = []
    for node in targets.cluster.servers {
      let isCalled: Bool = targets.isDependency(node) || targets.watch.graph.isCalled(node.id)
      let weight: UInt64 = targets.isDependency(node) ? 8 : 1
      let forms: [(FaultKind, UInt64)] = [
        (.crash, isCalled ? 5 : 0), (.cut, 3), (.processPause, 1),
      ]
      for (kind, share) in forms where kinds.contains(kind) && targets.allows(kind, at: node) {
        let group: [NodeID] = targets.isDependency(node) ? members(of: node) : [node.id]
        let fault: Fault? =
          kind == .cut
          ? isolation(of: group, isOneWay: false) : scope.fault(kind, at: node.id, by: dice.next())
        if let fault { options.append((fault, weight * share)) }
      }
    }
    return dice.next().weighted(options.map(\.weight)).map { options[$0].fault }
  }

  /// Steps last until the heal, and their sum must stay as small as one of them may be.
  static func keepsClockInBounds(_ entry: FaultPlan.Entry, after others: [FaultPlan.Entry]) -> Bool
  {
    guard let new = step(of: entry) else { return true }
    let earlier: [Nanoseconds] = others.filter { $0.fault.victims == entry.fault.victims }
      .compactMap(step(of:))
    let isSecondLeap: Bool = ([new] + earlier).count { $0 < .zero - smallStep } > 1
    return !isSecondLeap && (earlier.filter { $0 > .zero } + [new]).reduce(.zero, +) <= smallStep
  }

  private static func step(of entry: FaultPlan.Entry) -> Nanoseconds? {
    guard entry.fault.kind == .clockStep,
      case .duration(let step)? = entry.scripted.first(where: { $0.name == "step" })?.value
    else { return nil }
    return step
  }

  private func members(of node: HostedNode) -> [NodeID] {
    scope.cluster.roles[node.role].nodes.filter { targets.allows(.cut, at: targets.cluster[$0]) }
  }

  private func isolation(of group: [NodeID], isOneWay: Bool) -> Fault? {
    let others: [NodeID] = targets.cluster.nodes.map { $0.id }.filter { !group.contains($0) }
    guard !others.isEmpty else { return nil }
    let shape: ParameterValue = .text(isOneWay ? "one-way" : "split")
    return scope.fault(
      .cut, with: [("shape", shape), ("group", .nodes(group)), ("others", .nodes(others))])
  }

  /// What is to differ from a fault as the scenario would draw it.
  private func keys(for entry: FaultPlan.Entry, at node: HostedNode, on link: CallGraph.Link?)
    -> Keys
  {
    let kind: FaultKind = entry.fault.kind
    if let drawn = Self.step(of: entry) {
      return [("step", .duration(step(within: max(drawn, .zero - drawn), at: node)))]
    }
    if Targets.ofHTTP.contains(kind) {
      // Some errors last, and so meet the retries too.
      let share: Keys =
        kind == .httpError ? dice.pick([("share", .ratio(.percent(100)))], [], []) : []
      let callers: [NodeID] = targets.httpCallers(of: node)
      return share + (callers.isEmpty ? [] : [("peer", .nodes(callers))])
    }
    guard [.connectionReset, .connectionDrop].contains(kind), let link else { return [] }
    let peer: NodeID = link.server == node.id ? link.caller : link.server
    return [("peer", .nodes([peer])), ("port", .integer(Int64(link.port)))]
  }

  /// Only an application's clock goes far, and only back: the heal then leaves no stored time in the future.
  private func step(within most: Nanoseconds, at node: HostedNode) -> Nanoseconds {
    let small: Nanoseconds = dice.next().between(.zero, min(most, Self.smallStep))
    let back: Nanoseconds = targets.isDependency(node) ? small : most
    return dice.pick(small, .zero - small, .zero - back, .zero - back)
  }

  /// Most faults are short, so that programs are at work for most of the run.
  private func logUniform(_ shortest: Nanoseconds, _ longest: Nanoseconds) -> Nanoseconds {
    let octaves: Int = max(
      1, shortest.count.leadingZeroBitCount - longest.count.leadingZeroBitCount)
    let bound: Nanoseconds = longest / (1 << Int64(dice.next().below(UInt64(octaves))))
    return dice.next().between(max(shortest, bound / 2), bound)
  }
}

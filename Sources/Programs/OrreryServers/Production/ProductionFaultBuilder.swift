import Determinism
import ProtocolKit
import Simulation

/// Makes the plan entries for a fault of the preset `production`, once its kind and its victim are chosen.
struct ProductionFaultBuilder {
  private typealias Keys = [(name: String, value: ParameterValue)]

  /// The furthest that a clock may be stepped ahead.
  ///
  /// A correct program may wait for a time that it stored while its clock was ahead, so a larger step would look like a
  /// hang.
  private static let smallStep: Nanoseconds = .seconds(10)
  /// Whether a partition that is not aimed isolates its victim.
  ///
  /// Two in three do, and the rest keep the shapes that the scenario draws.
  private static let isolatesVictim: [Bool] = [true, true, false]
  /// Whether an isolation takes the victim's whole role with it.
  ///
  /// One in three does, so that callers have no replica to fail over to.
  private static let isolatesRole: [Bool] = [false, false, true]
  /// Whether an isolation drops traffic in one direction only.
  ///
  /// One in four does, so that plain partitions remain the usual case.
  private static let isolatesOneWay: [Bool] = [true, false, false, false]
  /// Whether an HTTP error hits every request while it lasts.
  ///
  /// One in three does, and so meets the retries too.
  private static let failsEveryRequest: [Bool] = [true, false, false]
  /// How many times likelier an outage is to hit a dependency than an application, since the bugs are sought in how
  /// applications survive it.
  private static let dependencyOutageWeight: UInt64 = 8
  /// The relative chances that an outage refuses connections, drops all traffic, or accepts connections and hangs.
  ///
  /// Each form meets other timeouts, so none is left out.
  private static let outageWeights: (crash: UInt64, cut: UInt64, pause: UInt64) = (5, 3, 1)

  let targets: Targets
  let dice: Dice
  /// The verb of the request that an aimed `lost-reply` or `late-request` is to hit, if it is known.
  var request: String?

  private var scope: PlacerScope { targets.scope }

  /// The entries for one fault at a node.
  ///
  /// `link` is the link of the injection point at which the fault is aimed, if it has one.
  func entries(
    of kind: FaultKind, at node: HostedNode, on link: CallGraph.Link?, from begins: Instant
  ) -> [FaultPlan.Entry] {
    guard let rhythm = scope.entry(of: kind)?.rhythm else { return [] }
    let lasts: Nanoseconds = min(
      logUniform(rhythm.shortest, rhythm.longest), scope.healsAt - begins)
    if kind == .cut, link != nil || dice.pick(from: Self.isolatesVictim) {
      let group: [NodeID] = dice.pick(from: Self.isolatesRole) ? members(of: node) : [node.id]
      let cut: Fault? = isolation(of: group, isOneWay: dice.pick(from: Self.isolatesOneWay))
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

  /// The connection reset that makes a program meet a fault of new connections; empty for other kinds of fault.
  func reconnect(after kind: FaultKind, at node: HostedNode, from begins: Instant)
    -> [FaultPlan.Entry]
  {
    let links: [CallGraph.Link] = targets.activity.graph.links.filter {
      node.id == (kind == .connectionLimit ? $0.server : $0.caller)
        && targets.allows(.connectionReset, at: targets.cluster[$0.server])
    }
    guard kind.has(.hitsNewConnections), let link = dice.next().element(of: links) else {
      return []
    }
    return entries(of: .connectionReset, at: targets.cluster[link.server], on: link, from: begins)
  }

  /// Draws the fault of a long outage: a node that refuses connections or hangs, or a role that is unreachable.
  func outage(among kinds: [FaultKind]) -> Fault? {
    var options: [(fault: Fault, weight: UInt64)] = []
    for node in targets.cluster.servers {
      let isCalled: Bool = targets.isDependency(node) || targets.activity.graph.isCalled(node.id)
      let weight: UInt64 = targets.isDependency(node) ? Self.dependencyOutageWeight : 1
      let forms: [(FaultKind, UInt64)] = [
        (.crash, isCalled ? Self.outageWeights.crash : 0), (.cut, Self.outageWeights.cut),
        (.processPause, Self.outageWeights.pause),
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

  /// Whether a node's clock stays within bounds if an entry is added; true for any entry but a clock step.
  ///
  /// Steps last until the heal, so the forward steps together must stay within `smallStep`. Only one step may go
  /// further back than that.
  static func keepsClockInBounds(_ entry: FaultPlan.Entry, after others: [FaultPlan.Entry]) -> Bool
  {
    guard let new = step(of: entry) else { return true }
    let earlier: [Nanoseconds] = others.filter { $0.fault.victims == entry.fault.victims }
      .compactMap(step(of:))
    let isSecondLeap: Bool = ([new] + earlier).count { $0 < .zero - smallStep } > 1
    return !isSecondLeap && (earlier.filter { $0 > .zero } + [new]).reduce(.zero, +) <= smallStep
  }

  /// The size of an entry's clock step; nil for any other fault.
  private static func step(of entry: FaultPlan.Entry) -> Nanoseconds? {
    guard entry.fault.kind == .clockStep,
      case .duration(let step)? = entry.scripted.first(where: { $0.name == "step" })?.value
    else { return nil }
    return step
  }

  /// The nodes of the same role that the scenario allows to be cut off.
  private func members(of node: HostedNode) -> [NodeID] {
    scope.cluster.roles[node.role].nodes.filter { targets.allows(.cut, at: targets.cluster[$0]) }
  }

  /// The partition between a group and all other nodes; nil if there are no others.
  private func isolation(of group: [NodeID], isOneWay: Bool) -> Fault? {
    let others: [NodeID] = targets.cluster.nodes.map { $0.id }.filter { !group.contains($0) }
    guard !others.isEmpty else { return nil }
    let shape: ParameterValue = .text(isOneWay ? "one-way" : "split")
    return scope.fault(
      .cut, with: [("shape", shape), ("group", .nodes(group)), ("others", .nodes(others))])
  }

  /// The parameters that the preset changes in a fault that was drawn with the scenario's parameters.
  private func keys(for entry: FaultPlan.Entry, at node: HostedNode, on link: CallGraph.Link?)
    -> Keys
  {
    let kind: FaultKind = entry.fault.kind
    if let drawn = Self.step(of: entry) {
      return [("step", .duration(step(within: max(drawn, .zero - drawn), at: node)))]
    }
    if kind.layer == .http {
      let isTotal: Bool = kind == .httpError && dice.pick(from: Self.failsEveryRequest)
      let share: Keys = isTotal ? [("share", .ratio(.percent(100)))] : []
      let callers: [NodeID] = targets.httpCallers(of: node)
      return share + (callers.isEmpty ? [] : [("peer", .nodes(callers))])
    }
    let isOfRequest: Bool = kind.layer == .requests
    guard kind.layer.picksConnections, let link else { return [] }
    let peer: NodeID = link.server == node.id ? link.caller : link.server
    let ends: Keys = [("peer", .nodes([peer])), ("port", .integer(Int64(link.port)))]
    // Without a pick, the first matching request is hit.
    return ends
      + (isOfRequest
        ? [("pick", .integer(0))] + (request.map { [("request", .text($0))] } ?? []) : [])
  }

  /// Draws a clock step.
  ///
  /// Only an application's clock is stepped far, and only backwards, so that no stored time lies in the future after
  /// the heal.
  private func step(within most: Nanoseconds, at node: HostedNode) -> Nanoseconds {
    let small: Nanoseconds = dice.next().between(.zero, min(most, Self.smallStep))
    let back: Nanoseconds = targets.isDependency(node) ? small : most
    return dice.pick(small, .zero - small, .zero - back, .zero - back)
  }

  /// Draws a length in which every doubling is equally likely.
  ///
  /// Most faults are thus short, and programs are at work for most of the run.
  private func logUniform(_ shortest: Nanoseconds, _ longest: Nanoseconds) -> Nanoseconds {
    let octaves: Int = max(
      1, shortest.count.leadingZeroBitCount - longest.count.leadingZeroBitCount)
    let bound: Nanoseconds = longest / (1 << Int64(dice.next().below(UInt64(octaves))))
    return dice.next().between(max(shortest, bound / 2), bound)
  }
}

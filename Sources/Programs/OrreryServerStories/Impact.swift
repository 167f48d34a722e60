import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// An injected fault in a run of real servers, with the connections, processes, files or clocks that it affected.
struct Impact {
  /// The slack in matching a recorded effect on a connection to the fault that caused it.
  ///
  /// The effect records how long its fault had been active. A fault may begin this much later than the time computed
  /// from that, and still match.
  private static let timingTolerance: Nanoseconds = .microseconds(1)

  /// One effect of a fault: when it occurred, on which connection if any, and the sentence that describes it.
  typealias Hit = (moment: Moment, flow: Int?, text: String?)

  /// The kinds of fault that strike single connections, and nothing else.
  private static let ofConnections: [FaultKind] = [
    .connectionReset, .connectionDrop, .lostReply, .lateRequest, .httpError, .httpDelay,
    .httpTruncation,
  ]
  /// The kinds of fault that have no effect unless a program runs into them while they last.
  private static let waiting: [FaultKind] =
    ofConnections + [
      .processKill, .deployment, .dnsFailure, .descriptorExhaustion, .connectionLimit,
      .datagramLoss, .fullDisk, .syncError,
    ]
  /// The kinds of fault that end processes.
  private static let stopping: [FaultKind] = [
    .crash, .crashLoop, .aimedCrash, .powerLoss, .death, .wipe, .gracefulStop, .processKill,
    .deployment, .rollingRestart, .rollingUpgrade,
  ]
  /// The kinds of fault that change a node's clock.
  private static let ofClocks: [FaultKind] = [
    .clock, .clockStep, .clockFreeze, .clockSlew, .leapSmear, .timeSyncFailure,
  ]

  /// The fault's record in the failure report's list of faults: what the simulation injected, with its planned
  /// beginning and end.
  let member: StoryFaults.Member
  /// When the fault began, as the start of the simulation event that injected it.
  let beginning: Moment
  /// The nodes that the fault is aimed at; empty for a fault of links.
  private(set) var nodes: [Int]
  private(set) var hits: [Hit] = []
  /// Whether the fault had any effect on the programs.
  private(set) var hasStruck: Bool = false

  var kind: FaultKind { member.fault.kind }
  /// The index of the fault in the fault plan.
  var entry: Int { member.entry }
  var isOfClock: Bool { Self.ofClocks.contains(kind) }
  var isOfConnections: Bool { Self.ofConnections.contains(kind) }
  /// Whether the fault acts in an instant, so that its duration is only how long it may wait for an opportunity.
  var isOfInstant: Bool {
    isOfConnections || kind.isAimed || kind == .clockStep
      || [.processKill, .command, .nameMove, .deployment].contains(kind)
  }

  /// Whether the fault has no effect unless a program runs into it.
  var waitsForChance: Bool { kind.isAimed || Self.waiting.contains(kind) }

  /// Whether the fault ends processes.
  var stops: Bool { Self.stopping.contains(kind) }

  /// When the fault first took effect.
  ///
  /// For a lasting fault that is its beginning, since some of its effects are recorded late.
  var moment: Moment { isOfInstant ? hits.first?.moment ?? beginning : beginning }

  /// The time from the fault's first effect until it stopped having any.
  var period: ClosedRange<Instant> {
    let isOver: Bool = isOfInstant && ![.deployment, .command].contains(kind)
    let end: Instant = isOver ? (hits.last?.moment ?? moment).instant : member.ends
    return moment.instant...max(moment.instant, end)
  }

  /// The fault's first recorded effect on the connection with a given number; nil if it had none.
  func hit(on flow: Int) -> Hit? { hits.first { $0.flow == flow } }

  /// Whether the fault's kind and nodes let it disturb a connection, regardless of when that connection was open.
  func bears(on flow: CapturedFlow) -> Bool {
    guard !isOfConnections else { return hit(on: flow.number) != nil }
    let (client, server): (NodeID, NodeID) = (NodeID(flow.key.client), NodeID(flow.key.server))
    let fault: Fault = member.fault
    if fault.obstructs(from: client, to: server) || fault.obstructs(from: server, to: client) {
      return true
    }
    return !isOfClock
      && (nodes.contains(flow.key.client) || kind != .dnsFailure && nodes.contains(flow.key.server))
  }

  /// Whether the fault affected a node, either directly or through one of the node's connections.
  func meets(_ node: Int, in run: CapturedRun) -> Bool {
    if !isOfConnections, nodes.contains(node) { return true }
    return run.capture.flows.contains { flow in
      (flow.key.client == node || flow.key.server == node && (isOfConnections || nodes.isEmpty))
        && bears(on: flow) && run.life(of: flow).overlaps(period)
    }
  }

  /// All faults of a run with their recorded effects, ordered by when each first took effect, or else began.
  static func all(in run: CapturedRun, of faults: StoryFaults) -> [Impact] {
    let beginnings: [TraceEvent] = run.events.filter { $0.kind == .faultBegins && $0.entry != nil }
    var all: [Impact] = zip(faults.members, beginnings).map {
      Impact(member: $0, beginning: $1.start, nodes: $0.fault.victims.map(\.denseIndex))
    }
    let ofFlows = run.capture.flows.flatMap { flow in flow.history.strikes.map { (flow, $0) } }
    for (flow, strike) in ofFlows.sorted(by: { $0.1.moment < $1.1.moment }) {
      let since: Instant =
        .start + Nanoseconds(max(0, strike.moment.time - strike.age)) + Self.timingTolerance
      let indices: [Int] = all.indices.reversed().filter {
        all[$0].member.begins <= since
          && all[$0].accounts(
            for: strike.effect, at: strike.moment, on: [flow.key.client, flow.key.server])
      }
      guard let index = indices.first(where: { all[$0].hits.isEmpty }) ?? indices.first else {
        continue
      }
      all[index].hits.append((strike.moment, flow.number, strike.text))
    }
    for strike in run.capture.strikes {
      let indices: [Int] = all.indices.filter {
        !all[$0].isOfConnections
          && all[$0].accounts(for: strike.effect, at: strike.moment, on: [strike.node])
      }
      guard let index = indices.first(where: { all[$0].hits.isEmpty }) ?? indices.last else {
        continue
      }
      all[index].hits.append((strike.moment, nil, strike.text))
    }
    for index in all.indices { all[index].settle(in: run) }
    return all.sorted { ($0.moment, $0.entry) < ($1.moment, $1.entry) }
  }

  /// Whether this fault can have caused a recorded effect, such as `connections-dropped`, that occurred at `moment` on
  /// one of the nodes in `ends`.
  private func accounts(for effect: String?, at moment: Moment, on ends: [Int]) -> Bool {
    guard kind.evidence == effect, member.begins <= moment.instant else { return false }
    // A moved name is resolved elsewhere and later, and datagrams are lost where they arrive.
    return kind == .nameMove
      ? hits.isEmpty
      : moment.instant <= member.ends
        && (kind == .datagramLoss || ends.contains(where: nodes.contains))
  }

  /// Decides whether the fault had any effect on the programs; call it once all recorded effects have been assigned to
  /// faults.
  private mutating func settle(in run: CapturedRun) {
    if kind.isAimed { findAim(in: run) }
    if kind == .nameMove { hits = hits.map { (beginning, nil, $0.text) } }
    let period: ClosedRange<Instant> = period
    if waitsForChance {
      hasStruck = !hits.isEmpty
    } else if kind == .tornWrite {
      hasStruck = nodes.flatMap { run.capture.disk(of: $0).powerLosses }
        .contains { period.contains($0.moment.instant) }
    } else if nodes.isEmpty {
      hasStruck = run.capture.flows.contains { bears(on: $0) && run.life(of: $0).overlaps(period) }
    } else {
      hasStruck = true
    }
  }

  /// Finds the node and moment of a crash or pause that waited for a trigger point, which only the event log records.
  private mutating func findAim(in run: CapturedRun) {
    for event in run.events where member.isActive(at: event.instant) && hits.isEmpty {
      if event.kind == .aimedCrash, kind == .aimedCrash {
        (nodes, hits) = ([event.node.denseIndex], [(event.start, nil, event.text)])
      }
      for case .stops(let node, let mark) in event.details where kind == .aimedPause {
        (nodes, hits) = (
          [node.denseIndex], [(event.end, nil, "\(node) pauses right after \(mark)")]
        )
      }
    }
  }
}

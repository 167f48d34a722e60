import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// A fault of a run of real servers, with the connections, processes, files or clocks that it struck.
struct Impact {
  typealias Hit = (moment: Moment, flow: Int?, text: String?)

  /// These strike connections, and nothing else.
  private static let ofConnections: [FaultKind] = [
    .connectionReset, .connectionDrop, .lostReply, .httpError, .httpDelay, .httpTruncation,
  ]
  /// These do nothing unless a program comes upon them.
  private static let waiting: [FaultKind] =
    ofConnections + [
      .processKill, .deployment, .dnsFailure, .descriptorExhaustion, .connectionLimit,
      .datagramLoss, .fullDisk, .syncError,
    ]
  private static let stopping: [FaultKind] = [
    .crash, .crashLoop, .aimedCrash, .powerLoss, .death, .wipe, .gracefulStop, .processKill,
    .deployment, .rollingRestart, .rollingUpgrade,
  ]
  private static let ofClocks: [FaultKind] = [
    .clock, .clockStep, .clockFreeze, .clockSlew, .leapSmear, .timeSyncFailure,
  ]

  let member: StoryFaults.Member
  let beginning: Moment
  private(set) var nodes: [Int]
  private(set) var hits: [Hit] = []
  private(set) var hasStruck: Bool = false

  var kind: FaultKind { member.fault.kind }
  var entry: Int { member.entry }
  var isOfClock: Bool { Self.ofClocks.contains(kind) }
  var isOfConnections: Bool { Self.ofConnections.contains(kind) }
  /// Whether its length is only how long it may wait for a chance.
  var isOfInstant: Bool {
    isOfConnections || kind.isAimed || kind == .clockStep
      || [.processKill, .command, .nameMove, .deployment].contains(kind)
  }

  /// Whether it ends processes.
  var stops: Bool { Self.stopping.contains(kind) }

  /// When it first struck; the errors of a disk are counted only later.
  var moment: Moment { isOfInstant ? hits.first?.moment ?? beginning : beginning }

  /// From then until it has stopped striking.
  var period: ClosedRange<Instant> {
    let isOver: Bool = isOfInstant && ![.deployment, .command].contains(kind)
    let end: Instant = isOver ? (hits.last?.moment ?? moment).instant : member.ends
    return moment.instant...max(moment.instant, end)
  }

  func hit(on flow: Int) -> Hit? { hits.first { $0.flow == flow } }

  /// Whether it is of a kind and in a place to disturb a connection, whenever that is open.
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

  /// Whether a node felt it, itself or through one of its connections.
  func meets(_ node: Int, in run: CapturedRun) -> Bool {
    if !isOfConnections, nodes.contains(node) { return true }
    return run.capture.flows.contains { flow in
      (flow.key.client == node || flow.key.server == node && (isOfConnections || nodes.isEmpty))
        && bears(on: flow) && run.life(of: flow).overlaps(period)
    }
  }

  /// All faults of a run, in the order in which they struck or else began.
  static func all(in run: CapturedRun, of faults: StoryFaults) -> [Impact] {
    let beginnings: [TraceEvent] = run.events.filter { $0.kind == .faultBegins && $0.entry != nil }
    var all: [Impact] = zip(faults.members, beginnings).map {
      Impact(member: $0, beginning: $1.start, nodes: $0.fault.victims.map(\.denseIndex))
    }
    let ofFlows = run.capture.flows.flatMap { flow in flow.history.strikes.map { (flow, $0) } }
    for (flow, strike) in ofFlows.sorted(by: { $0.1.moment < $1.1.moment }) {
      let since: Instant = .start + Nanoseconds(max(0, strike.moment.time - strike.age) + 1_000)
      let places: [Int] = all.indices.reversed().filter {
        all[$0].member.begins <= since
          && all[$0].accounts(
            for: strike.effect, at: strike.moment, on: [flow.key.client, flow.key.server])
      }
      guard let place = places.first(where: { all[$0].hits.isEmpty }) ?? places.first else {
        continue
      }
      all[place].hits.append((strike.moment, flow.number, strike.text))
    }
    for strike in run.capture.strikes {
      let places: [Int] = all.indices.filter {
        !all[$0].isOfConnections
          && all[$0].accounts(for: strike.effect, at: strike.moment, on: [strike.node])
      }
      guard let place = places.first(where: { all[$0].hits.isEmpty }) ?? places.last else {
        continue
      }
      all[place].hits.append((strike.moment, nil, strike.text))
    }
    for place in all.indices { all[place].settle(in: run) }
    return all.sorted { ($0.moment, $0.entry) < ($1.moment, $1.entry) }
  }

  private func accounts(for effect: String?, at moment: Moment, on ends: [Int]) -> Bool {
    guard kind.evidence == effect, member.begins <= moment.instant else { return false }
    // A moved name is resolved elsewhere and later, and datagrams are lost where they arrive.
    return kind == .nameMove
      ? hits.isEmpty
      : moment.instant <= member.ends
        && (kind == .datagramLoss || ends.contains(where: nodes.contains))
  }

  private mutating func settle(in run: CapturedRun) {
    if kind.isAimed { findAim(in: run) }
    if kind == .nameMove { hits = hits.map { (beginning, nil, $0.text) } }
    let period: ClosedRange<Instant> = period
    if kind.isAimed || Self.waiting.contains(kind) {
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

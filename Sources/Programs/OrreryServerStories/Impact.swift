import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// An injected fault in a run of real servers, with the connections, processes, files or clocks that it affected.
struct Impact {
  /// One effect of a fault: when it occurred, on which connection if any, and the sentence that describes it.
  typealias Hit = (moment: Moment, flow: Int?, text: String?)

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
  var isOfClock: Bool { kind.layer == .clock }
  var isOfConnections: Bool { kind.layer.picksConnections }
  /// Whether the fault acts in an instant, so that its duration is only how long it may wait for an opportunity.
  var isOfInstant: Bool { kind.isOfInstant }

  /// Whether the fault has no effect unless a program runs into it.
  var waitsForChance: Bool { kind.waitsForChance }

  /// Whether the fault ends processes.
  var stops: Bool { kind.has(.endsProcesses) }

  /// When the fault first took effect.
  ///
  /// For a lasting fault that is its beginning, since some of its effects are recorded late.
  var moment: Moment { isOfInstant ? hits.first?.moment ?? beginning : beginning }

  /// The time from the fault's first effect until it stopped having any.
  var period: ClosedRange<Instant> {
    let isOver: Bool = isOfInstant && !(kind.layer == .processes && kind.has(.hasSequel))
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

  /// All faults of a run with their recorded effects, ordered by when each first took effect, or else began.
  static func all(in run: CapturedRun, of faults: StoryFaults) -> [Impact] {
    let beginnings: [TraceEvent] = run.events.filter { $0.kind == .faultBegins && $0.entry != nil }
    var all: [Impact] = zip(faults.members, beginnings).map {
      Impact(member: $0, beginning: $1.start, nodes: $0.fault.victims.map(\.denseIndex))
    }
    let ofFlows: [(entry: Int, hit: Hit)] = run.capture.flows.flatMap { flow in
      flow.history.strikes.map { ($0.entry, ($0.moment, flow.number, $0.text)) }
    }.sorted { $0.hit.moment < $1.hit.moment }
    let ofNodes: [(entry: Int, hit: Hit)] = run.capture.strikes.map {
      ($0.entry, ($0.moment, nil, $0.text))
    }
    for index in all.indices {
      // The node's record of a strike on a connection says less than that of the connection.
      let strikes: [(entry: Int, hit: Hit)] = all[index].isOfConnections ? ofFlows : ofNodes
      let entry: Int = all[index].entry
      all[index].hits = strikes.filter { $0.entry == entry }.map(\.hit)
      all[index].settle(in: run)
    }
    return all.sorted { ($0.moment, $0.entry) < ($1.moment, $1.entry) }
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

  /// Takes the node and moment of the first crash or pause at a trigger point, which only the event log records.
  private mutating func findAim(in run: CapturedRun) {
    guard let strike = run.record.recorder.aimedStrikes.first(where: { $0.entry == entry }) else {
      return
    }
    let event: TraceEvent = run.events[strike.event]
    nodes = [strike.node.denseIndex]
    if stops { hits = [(event.start, nil, event.text)] }
    for case .stops(strike.node, let mark) in event.details where !stops {
      hits = [(event.end, nil, "\(strike.node) pauses right after \(mark)")]
    }
  }
}

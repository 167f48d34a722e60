import Checking
public import Determinism
public import Exploration
import Histories
package import OrreryCapture
import ProtocolKit
import Simulation

extension Story {
  /// Tells the story of a run that violates a property and was recorded event by event.
  ///
  /// `ablation` tests which troubles made the difference since an instant; nil leaves that open.
  /// Returns nil if nothing is violated.
  public init?(
    _ record: RunRecord, ablation: (_ since: Instant) -> Ablation? = { _ in nil }
  ) {
    self.init(record, capture: nil, ablation: ablation)
  }

  /// The same with what the programs of real servers sent, wrote and logged.
  package init?(
    _ record: RunRecord, capture: RunCapture?,
    ablation: (_ since: Instant) -> Ablation? = { _ in nil },
    checkingBy rerun: FaultCheck.Rerun? = nil
  ) {
    guard let finding = record.outcome.finding, record.evidence != nil,
      let teller = StoryTeller(record, capture: capture, checkingBy: rerun, ablation: ablation)
    else { return nil }
    self = teller.story(of: finding)
    var servers: ServerStory? = teller.servers
    servers?.retell(&self)
  }
}

/// Gathers what a story is made of.
struct StoryTeller {
  let record: RunRecord
  let slice: CausalSlice
  let toldOperations: [OperationID]
  let events: ChunkedLog<TraceEvent>
  let ablation: Ablation?
  /// The nodes with a lane, not in order yet.
  let nodes: [NodeID]
  let omittedNodes: [NodeID]
  /// The messages that events of the story sent in vain.
  let losses: [StoryLoss]
  private(set) var faults: StoryFaults
  /// Nil unless the run is one of real servers, and was captured.
  private(set) var servers: ServerStory?

  /// The most nodes that a diagram has room for.
  static let mostNodes = 8

  init?(
    _ record: RunRecord, capture: RunCapture? = nil, checkingBy rerun: FaultCheck.Rerun? = nil,
    ablation: (Instant) -> Ablation?
  ) {
    self.record = record
    servers = capture.map { ServerStory(of: CapturedRun(record, capture: $0)) }
    slice = CausalSlice(of: record, along: servers?.drawnPlaces)
    toldOperations = record.toldOperations
    events = record.recorder.events
    faults = StoryFaults(record)
    guard let first = slice.places.first, let last = slice.places.last else { return nil }
    let span = events[first].instant...events[last].instant
    // A fault that hit a node at the outset is tested like those that follow.
    let begin = slice.places.first { !record.recorder.events[$0].kind.isOfWorld } ?? first
    let isAboutAll = record.evidence?.instant == nil
    self.ablation = ablation(isAboutAll ? .start : events[begin].instant)
    servers?.nameFaults(given: self.ablation, checkingBy: rerun)
    let drawn: [NodeID] = Self.nodes(of: slice.places.map { record.recorder.events[$0] })
    let all: [NodeID] = drawn + (servers?.struckNodes ?? []).filter { !drawn.contains($0) }
    nodes = Array(all.prefix(Self.mostNodes))
    omittedNodes = Array(all.dropFirst(Self.mostNodes))
    losses = StoryLoss.all(sentBy: slice.places.map { record.recorder.events[$0].id }, in: events)
      .filter { [slice, events] in
        !record.world.hasHosts && !record.isUntimed
          && !slice.relevance.isOfOthers($0.message, sentBy: events[$0.sentBy.place])
      }
    guard record.world.hasHosts else {
      chooseFaults(within: span)
      return
    }
    faults.nameAll(within: span, and: self.ablation?.blamedEntries(of: record.plan) ?? [])
    faults = servers?.faults ?? faults
  }

  private mutating func chooseFaults(within span: ClosedRange<Instant>) {
    // A recovery that the story shows brings its fault along, whatever the blame table says.
    let shown = slice.highlights + (slice.idleEnd == nil ? [] : slice.roots)
    let cutShort = shown.compactMap { record.recorder.events[$0].entry }
    let between = faults.restarts(between: slice.places.map { record.recorder.events[$0] })
    // Without operations, nothing leads the slice back to the fault that began it all.
    let isFromStart = self.ablation != nil && record.history.operations.isEmpty
    faults.choose(
      within: isFromStart ? .start...span.upperBound : span,
      blamed: self.ablation?.blamedEntries(of: record.plan) ?? [],
      needed: self.ablation?.entriesToBlame.map { $0 + cutShort }, restarts: between,
      inSlice: slice.places.compactMap { record.recorder.events[$0].entry }, losses: losses,
      nodes: nodes)
  }

  /// The nodes that some events are about, those of the latest events first.
  private static func nodes(of events: [TraceEvent]) -> [NodeID] {
    events.reversed().flatMap(\.participants).reduce(into: []) { found, node in
      if !found.contains(node) { found.append(node) }
    }
  }

  func story(of finding: Finding) -> Story {
    let verdict = StoryVerdict(record)
    return Story(
      headline: namingClients(verdict.headline), property: finding.property, key: verdict.key,
      clients: observations, happened: steps,
      why: verdict.reasons.map(namingClients), needed: needed,
      faults: faults.named.map(faultLine), diagram: diagram, is_cut: slice.isCut,
      roles: roles, cycle: cycle)
  }

  private var roles: [Story.Role] {
    record.world.cluster.roles.filter { !$0.nodes.isEmpty }.map {
      Story.Role(name: $0.name, nodes: $0.nodes.map(\.description))
    }
  }

  private var cycle: [Story.Dependency]? {
    let (edges, observed): ([CycleEdge], [OperationID]) = (record.cycle, observedOperations)
    let cycle: [Story.Dependency] = edges.compactMap { edge in
      observed.firstIndex(of: edge.source).map {
        Story.Dependency(
          transaction: record.transactionName(of: edge.source), client: $0, kind: edge.kind,
          text: namingClients(edge.text))
      }
    }
    return cycle.isEmpty ? nil : cycle
  }

  private func faultLine(_ member: StoryFaults.Member) -> Story.FaultLine {
    Story.FaultLine(
      name: member.name, text: "\(member.fault)",
      begins_ns: member.begins.nanosecondsSinceStart,
      ends_ns: member.ends.nanosecondsSinceStart, entry: member.entry)
  }
}

extension TraceEvent {
  /// The nodes that take part: the one to which it happens, and who sent it a message.
  fileprivate var participants: [NodeID] {
    if kind.isOfWorld { return [] }
    return [node] + [sender].compactMap(\.self)
  }
}

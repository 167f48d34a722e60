import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// The steps of a story about real servers: the operations with their traffic, the faults that overlap them,
/// changes of leader, the way of the datum, and the few log lines that bear on those.
struct ServerStory {
  typealias Step = (moment: Moment, text: String)

  /// How much of a message is quoted.
  static let quote: Int = 90
  private static let mostRequests: Int = 8
  /// Without operations or a clue, a story begins so many faults before its end.
  private static let mostLastFaults: Int = 6

  let run: CapturedRun
  let calls: [CapturedRun.Call]
  let trail: DatumTrail?
  let clue: TestClue?
  /// The part of the run that it is about.
  let span: ClosedRange<Moment>
  var faults: StoryFaults
  /// That of the story which it retells.
  var scale: TimeScale = TimeScale(upTo: 0)

  init(of run: CapturedRun) {
    (self.run, faults, clue) = (run, StoryFaults(run.record), TestClue(in: run))
    let datum: Datum? = Datum(in: run)
    calls = Set(run.record.toldOperations + [datum?.call.id].compactMap(\.self)).sorted()
      .map { run.calls[$0.position] }
    let instant: Instant? = run.record.evidence?.instant
    let last: Moment =
      instant.flatMap { end in run.events.last { $0.instant <= end } }?.end ?? run.end
    // No operation marks the moment at which a job or a message turned out to be missing.
    let isOpen: Bool =
      calls.isEmpty
      || instant == nil
        && calls.allSatisfy { (Datum.adders + ["send", "start"]).contains($0.function) }
    let end: Moment = isOpen ? last : calls.map { $0.ends ?? last }.max() ?? last
    let recent: Moment? = run.events.filter { $0.kind == .faultBegins && $0.start < end }
      .dropLast(Self.mostLastFaults - 1).last?.start
    span = clue?.span ?? min(calls.first?.begins ?? recent ?? .boot, end)...end
    // What was not kept must not be told as something that did not happen.
    let isWhole: Bool = run.capture.overflow.map { end < $0 } ?? true
    trail = datum.flatMap { isWhole ? DatumTrail(of: $0, in: run, until: end) : nil }
  }

  func time(_ moment: Moment) -> String {
    scale.time(moment.instant.nanosecondsSinceStart)
  }

  /// The faults after a clue's last request that may have undone it: those that stop its nodes, or cause a failover.
  var laterFaults: [Int] {
    let nodes: [NodeID] = (clue?.requests ?? []).map { NodeID($0.recipient) }
    return faults.members.filter { member in
      let fault: Fault = member.fault
      let stops: Bool =
        fault.isDowntime || fault.kind.isPermanent
        || [.processKill, .deployment].contains(fault.kind)
      return member.begins > span.upperBound.instant
        && (stops && fault.victims.contains(where: nodes.contains)
          || [.cut, .nameMove].contains(fault.kind))
    }.map(\.entry)
  }

  /// One step for each event.
  var steps: [Story.Step] {
    let all: [Step] =
      faultSteps + leaderSteps + calls.flatMap(steps) + (trail.map(steps) ?? []) + clueSteps
      + endSteps + logSteps
    return all.filter { $0.moment.event > 0 }.sorted { $0.moment < $1.moment }
      .reduce(into: []) { steps, step in
        let (event, text): (UInt64, String) = (
          UInt64(step.moment.event), StoryWords.sentence(step.text)
        )
        guard steps.last?.event == event else {
          return steps.append(Story.Step(ns: UInt64(step.moment.time), event: event, text: text))
        }
        if !steps[steps.count - 1].text.contains(text) { steps[steps.count - 1].text += " " + text }
      }
  }

  private func steps(of call: CapturedRun.Call) -> [Step] {
    let node: NodeID = NodeID(call.node)
    guard !run.isServer(call.node) else {
      return [(call.ends ?? call.begins, call.report)]
    }
    var steps: [Step] = [(call.begins, "\(node) invokes \(call.request)")]
    var traffic: ArraySlice<CapturedMessage> = run.traffic(of: call)
    if let datum = trail?.datum, datum.call.id == call.id, !datum.isFaint {
      traffic = traffic.drop { !datum.isIn($0) }
    }
    let shown: [CapturedMessage] =
      traffic.dropLast(Self.mostRequests).filter { $0 === trail?.datum.carrier }
      + traffic.suffix(Self.mostRequests)
    steps += shown.map { ($0.sent, words(for: $0)) }
    for place in call.begins.event - 1..<(call.ends ?? run.end).event {
      let event: TraceEvent = run.events[place]
      guard event.node == node, !event.kind.isOfWorld else { continue }
      steps += event.remarks.map { (event.start, $0.text) }
    }
    guard let end = call.ends else { return steps }
    let isAcknowledgement: Bool = call.id == trail?.datum.call.id && call.hasSucceeded
    let result: String =
      isAcknowledgement
      ? "gets the acknowledgement of \(call.request)"
      : "completes \(call.request) -> \(call.answer)"
    return steps + [(end, "\(node) \(result)")]
  }

  func words(for request: CapturedMessage) -> String {
    "\(NodeID(request.sender)) sends \(request.address) \(request.exchange(to: Self.quote))"
  }

  private var clueSteps: [Step] { (clue?.requests ?? []).map { ($0.sent, words(for: $0)) } }

  /// The beginning and the end of each named fault, and what faults and programs' exits did in the span.
  private var faultSteps: [Step] {
    var steps: [Step] = []
    let named: [StoryFaults.Member] = faults.named
    for event in run.events {
      let member: StoryFaults.Member? = named.first { $0.entry == event.entry }
      if let member, event.kind == .faultBegins { steps.append((event.start, member.beginning)) }
      guard
        span.contains(event.end)
          || member != nil && (event.kind == .faultBegins || event.start < span.upperBound)
      else {
        continue
      }
      let ended: [StoryFaults.Member] = named.filter {
        $0.lasts && $0.ends == event.instant
          && (event.kind == .heal || event.kind == .faultEnds && $0.entry == event.entry)
      }
      steps += ended.map { member in
        let first: Moment? = run.events.first { $0.kind.isOfWorld && $0.instant == member.ends }?
          .start
        return (first ?? event.start, member.ending)
      }
      if event.kind == .aimedCrash { steps.append((event.start, event.text)) }
      for case .stops(let node, let mark) in event.details {
        steps.append((event.end, "\(node) pauses right after \(mark)"))
      }
      steps += event.remarks.filter { remark in
        // A trail names the files that have a part.
        guard !remark.subjects.contains(.unsyncedFiles) else { return trail == nil }
        return remark.subjects.contains(.destruction) || run.isServer(event.node.denseIndex)
      }.map { (event.end, $0.text) }
    }
    return steps
  }

  /// Who leads each role when the span begins, and every change in it.
  private var leaderSteps: [Step] {
    var (before, within): (SortedMap<String, Step>, [Step]) = (SortedMap(), [])
    for (moment, node) in run.leaderChanges where moment <= span.upperBound {
      let role: String = run.role(of: node)
      // The world hears at its first instant of what the boot has settled.
      let verb: String = moment.time < 1_000 ? "starts as" : "becomes"
      let step: Step = (moment, "\(NodeID(node)) \(verb) the leader of \(role)")
      if moment < span.lowerBound { before[role] = step } else { within.append(step) }
    }
    return before.values + within
  }

  /// Without operations, what the clients did last.
  private var endSteps: [Step] {
    guard calls.isEmpty else { return [] }
    let clients: [NodeID] = run.record.world.cluster.clients
    let named: [Substring] = (run.record.evidence?.detail.text ?? "").split(separator: " ")
    return clients.filter { named.contains("\($0)"[...]) }.prefix(2).flatMap { (client) -> [Step] in
      let last: TraceEvent? = run.events.last { $0.node == client && !$0.remarks.isEmpty }
      return run.requests[client.denseIndex].suffix(clue == nil ? 3 : 0).map {
        ($0.sent, words(for: $0))
      }
        + (last.map { event in event.remarks.map { (event.end, $0.text) } } ?? [])
    }
  }
}

extension StoryFaults.Member {
  /// Whether it strikes once, so that its length is only how long it may wait for a chance.
  private var waits: Bool {
    [.processKill, .command, .connectionReset, .connectionDrop, .lostReply, .nameMove].contains(
      fault.kind) || fault.kind == .deployment || fault.hitsOneRequest
  }

  fileprivate var lasts: Bool {
    ends > begins && !fault.kind.isPermanent && !fault.kind.isAimed && !waits
  }

  fileprivate var beginning: String {
    let sentence: String = fault.sentence(named: name)
    let kind: String = fault.kind == .cut && !sentence.contains("partition") ? " (a partition)" : ""
    let length: String = TimeScale.duration(UInt64(max(0, (ends - begins).count)))
    return sentence + kind
      + (lasts ? ", for \(length)" : waits ? ", at its first chance within \(length)" : "")
  }

  fileprivate var ending: String {
    let nodes: String = Sentence.list(fault.victims.map(\.description))
    return "\(name) ends" + (fault.isPause || fault.isDowntime ? " for \(nodes)" : "")
  }
}

import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// The steps of a story about real servers.
///
/// It begins at the failure, and follows that back through connections, processes and files to the faults whose
/// effects it met. Of all that bears on those, it keeps a few steps of each kind.
struct ServerStory {
  typealias Step = (moment: Moment, text: String)

  /// How much of a message is quoted.
  static let quote: Int = 90
  private static let mostRequests: Int = 8
  /// Only the named faults and the operations that show the violation may exceed it.
  private static let mostSteps: Int = 15

  @Boxed private(set) var run: CapturedRun
  let calls: [CapturedRun.Call]
  @Boxed private(set) var trail: DatumTrail?
  let clue: TestClue?
  /// When the violation showed.
  let end: Moment
  @Boxed private(set) var failure: Failure
  let impacts: [Impact]
  var faults: StoryFaults
  /// The faults that it names, the deciding one first.
  var named: [Suspect] = []
  @Boxed var check: FaultCheck?
  /// That of the story which it retells.
  var scale: TimeScale = TimeScale(upTo: 0)

  init(of run: CapturedRun) {
    (self.run, faults) = (run, StoryFaults(run.record))
    impacts = Impact.all(in: run, of: faults)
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
    let shown: Moment = isOpen ? last : calls.map { $0.ends ?? last }.max() ?? last
    let failure: Failure = Failure(in: run, shownBy: calls, until: shown)
    self.failure = failure
    end = failure.test?.span?.upperBound ?? shown
    clue = failure.test?.assertion.flatMap { TestClue(of: $0, in: run) }
    // What was not kept must not be told as something that did not happen.
    let isWhole: Bool = run.capture.overflow.map { shown < $0 } ?? true
    trail = datum.flatMap { isWhole ? DatumTrail(of: $0, in: run, until: shown) : nil }
  }

  /// The part of the run that it is about.
  var span: ClosedRange<Moment> {
    let starts: [Moment?] =
      [calls.first?.begins, clue?.span.lowerBound, failure.lastSuccess?.begins]
      + [failure.test?.span?.lowerBound] + named.map(\.impact.moment)
    return min(starts.compactMap(\.self).min() ?? .boot, end)...end
  }

  func time(_ moment: Moment) -> String {
    scale.time(moment.instant.nanosecondsSinceStart)
  }

  /// One step for each event.
  var steps: [Story.Step] {
    let way: [Step] = trail.map(steps) ?? []
    let clues: [Step] = (clue?.requests ?? []).map { ($0.sent, words(for: $0)) }
    let (errors, traffic): ([Step], [Step]) = (errorSteps, calls.flatMap(trafficSteps))
    // Each kind gets its share first, and those with more to say get what is left.
    let shares: [(steps: [Step], most: Int)] = [
      (waitSteps, 3), (failureSteps, 5), (way, failure.isSilence ? 0 : 5), (clues, 8),
      (datumLogSteps, clue == nil ? 0 : 2), (errors, 3),
      (exitSteps, 2), (fileSteps, 2), (traffic, failure.isSilence ? 1 : 3), (contextSteps, 4),
      (leaderSteps, 2),
      (datumLogSteps, 2), (way, failure.isSilence ? 2 : .max), (clues, .max), (errors, 5),
      (traffic, failure.isSilence ? 0 : .max), (leaderSteps, 4), (turnSteps, 2),
    ]
    var chosen: [Step] = (faultSteps + calls.flatMap(steps)).filter { $0.moment.event > 0 }
    var events: Set<Int> = Set(chosen.map(\.moment.event))
    for step in shares.flatMap({ $0.steps.filter { $0.moment.event > 0 }.prefix($0.most) })
    where events.count < Self.mostSteps || events.contains(step.moment.event) {
      chosen.append(step)
      events.insert(step.moment.event)
    }
    return chosen.sorted { $0.moment < $1.moment }.reduce(into: []) { steps, step in
      let (event, text): (UInt64, String) = (
        UInt64(step.moment.event), StoryWords.sentence(step.text)
      )
      guard steps.last?.event == event else {
        return steps.append(Story.Step(ns: UInt64(step.moment.time), event: event, text: text))
      }
      let isKnown: Bool = steps[steps.count - 1].text.contains(text.dropLast())
      if !isKnown { steps[steps.count - 1].text += " " + text }
    }
  }

  private func steps(of call: CapturedRun.Call) -> [Step] {
    let node: NodeID = NodeID(call.node)
    guard !run.isServer(call.node) else {
      return [(call.ends ?? call.begins, call.report)]
    }
    var steps: [Step] = [(call.begins, "\(node) invokes \(call.request)")]
    for place in call.begins.event - 1..<(call.ends ?? run.end).event {
      let event: TraceEvent = run.events[place]
      guard event.node == node, !event.kind.isOfWorld else { continue }
      steps += event.remarks.filter { !$0.subjects.contains(.destruction) }
        .map { (event.start, $0.text) }
    }
    guard let end = call.ends else { return steps }
    let isAcknowledgement: Bool = call.id == trail?.datum.call.id && call.hasSucceeded
    let result: String =
      isAcknowledgement
      ? "gets the acknowledgement of \(call.request)"
      : "completes \(call.request) -> \(call.answer)"
    return steps + [(end, "\(node) \(result)")]
  }

  /// The request with the datum and those that went wrong, and then the others from the last.
  private func trafficSteps(of call: CapturedRun.Call) -> [Step] {
    var traffic: ArraySlice<CapturedMessage> = run.traffic(of: call)
    if let datum = trail?.datum, datum.call.id == call.id, !datum.isFaint {
      traffic = traffic.drop { !datum.isIn($0) }
    }
    let telling: [CapturedMessage] =
      traffic.filter { $0 === trail?.datum.carrier }
      + traffic.suffix(Self.mostRequests).filter { Setback($0, in: run) != nil }
    var known: Set<Int> = []
    return (telling + traffic.suffix(Self.mostRequests).reversed())
      .filter { known.insert($0.sent.serial).inserted }.map { request in
        // Of a pipeline, the first that tells something and the last two.
        let batch: [CapturedMessage] = traffic.filter { $0.sent.serial == request.sent.serial }
        let shown: [CapturedMessage] = batch.dropLast(2).filter { $0 === request } + batch.suffix(2)
        let exchanges: [String] = shown.map { $0.exchange(to: Self.quote) }
        let sender: String = "\(NodeID(request.sender)) sends \(request.address)"
        return (request.sent, "\(sender) \(exchanges.joined(separator: ", then "))")
      }
  }

  func words(for request: CapturedMessage) -> String {
    "\(NodeID(request.sender)) sends \(request.address) \(request.exchange(to: Self.quote))"
  }

  /// Who leads each role when the span begins, and the changes in it; those after the deciding fault come first.
  private var leaderSteps: [Step] {
    let span: ClosedRange<Moment> = span
    var (before, within): (SortedMap<String, Step>, [Step]) = (SortedMap(), [])
    for (moment, node) in run.leaderChanges where moment <= span.upperBound {
      let role: String = run.role(of: node)
      // The world hears at its first instant of what the boot has settled.
      let verb: String = moment.time < 1_000 ? "starts as" : "becomes"
      let step: Step = (moment, "\(NodeID(node)) \(verb) the leader of \(role)")
      if moment < span.lowerBound { before[role] = step } else { within.append(step) }
    }
    let turn: Moment = named.first?.impact.moment ?? span.lowerBound
    var steps: [Step] = Array(before.values)
    steps += within.filter { turn <= $0.moment }.prefix(1)
    steps += within.filter { $0.moment < turn }.suffix(2)
    return steps
  }
}

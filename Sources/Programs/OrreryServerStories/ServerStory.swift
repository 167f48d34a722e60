import Reporting
import Checking
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// The analysis behind a story: the report that explains a failing run of real servers.
///
/// It yields the report's timeline (`steps`), its verdict on the faults (`cause`), and the observations that connect
/// fault and failure (`mechanism`). It begins at the failure, and follows that back through connections, processes and
/// files to the faults that affected them.
struct ServerStory {
  /// A leader that is reported within this time of the run's start counts as elected earlier, during the cluster's
  /// boot.
  private static let firstInstant: Nanoseconds = .microseconds(1)
  /// How many changes of leader before the main suspected fault are reported.
  private static let earlierLeaderChanges: Int = 2
  /// How many of the last requests of a pipelined batch the failure report quotes; they usually commit or acknowledge
  /// the batch.
  private static let pipelineEnd: Int = 2

  /// An entry of the report's timeline: a moment, and what happened then as a clause without a full stop.
  typealias Step = (moment: Moment, text: String)

  /// How many failed requests or connections are traced back to faults.
  ///
  /// Each takes a pass over all faults, and a retry loop has thousands.
  static let mostTracedExchanges: Int = 32
  /// How many of an operation's last requests may appear in the timeline.
  private static let mostRequests: Int = 8
  /// The most entries of the report's timeline, which keeps it to about a screen.
  ///
  /// Only the blamed or suspected faults and the operations that show the violation may exceed this limit.
  private static let mostSteps: Int = 15

  @Boxed private(set) var run: CapturedRun
  /// The operations that show the violation, in the order of the history.
  let calls: [CapturedRun.Call]
  /// The messages and disk writes that carried the value which the violation is about, such as a lost write.
  ///
  /// It is nil if there is no such value, or the recording of the run is incomplete.
  @Boxed private(set) var trail: DatumTrail?
  /// The item that a failed test's assertion names, such as `order 7`, with the requests that mention it; nil if none
  /// do.
  let clue: TestClue?
  /// The Kafka record that a failed test's assertion names; nil if no consumer has fetched one.
  let consumedRecord: ConsumedRecord?
  /// When the violation showed.
  let end: Moment
  @Boxed private(set) var failure: Failure
  /// All faults of the run, ordered by when they first took effect.
  let impacts: [Impact]
  /// The requests that a server read after their sender had given up, and that may bear on the failure.
  let lateRequests: [LateRequest]
  /// All faults of the run, with the labels, such as `F1`, that the failure report gives some of them.
  var faults: StoryFaults
  /// The faults that the report blames or suspects; the first is the main suspect, also called the deciding fault.
  var named: [Suspect] = []
  /// The result of the reruns that searched for the fault which caused the failure; nil if that search was not made.
  @Boxed var check: FaultCheck?
  /// Whether `run` is not the failing run itself, but its rerun with only the deciding fault.
  var isOfRerun: Bool = false
  /// The unit in which the failure report writes times; set it to that of the report's space-time diagram before asking
  /// for any text.
  var scale: TimeScale = TimeScale(upTo: 0)

  init(of run: CapturedRun) {
    (self.run, faults) = (run, StoryFaults(run.record))
    impacts = Impact.all(in: run, of: faults)
    let datum: Datum? = Datum(in: run)
    calls = Set(run.toldOperations + [datum?.call.id].compactMap(\.self)).sorted()
      .map { run.calls[$0.position] }
    let instant: Instant? = run.record.evidence?.instant
    let last: Moment =
      instant.flatMap { end in run.events.last { $0.instant <= end } }?.end ?? run.end
    // No operation marks the moment at which a job or a message turned out to be missing.
    let isOpen: Bool =
      calls.isEmpty
      || (instant == nil || run.isAboutTestHistory)
        && calls.allSatisfy {
          (Operation.addingFunctions + ["send", "start"]).contains($0.function)
        }
    let shown: Moment = isOpen ? last : calls.map { $0.ends ?? last }.max() ?? last
    let failure: Failure = Failure(in: run, shownBy: calls, until: shown)
    self.failure = failure
    end = failure.test?.span?.upperBound ?? shown
    clue = failure.test?.assertion.flatMap { TestClue(of: $0, in: run) }
    consumedRecord = failure.test?.assertion.flatMap { [clue, end] in
      ConsumedRecord(of: $0, or: clue, in: run, until: end)
    }
    lateRequests = LateRequest.all(in: run, during: calls, of: failure)
    // What was not kept must not be told as something that did not happen.
    let isWhole: Bool = run.capture.overflow.map { shown < $0 } ?? true
    trail = datum.flatMap { isWhole ? DatumTrail(of: $0, in: run, until: shown) : nil }
  }

  /// The part of the run that the failure report covers: from the first relevant operation, test or suspected fault
  /// until the violation showed.
  var span: ClosedRange<Moment> {
    let starts: [Moment?] =
      [calls.first?.begins, clue?.span.lowerBound, failure.lastSuccess?.begins]
      + [failure.test?.span?.lowerBound, failure.contradictingLines.first?.moment]
      + named.map(\.impact.moment)
    return min(starts.compactMap(\.self).min() ?? .boot, end)...end
  }

  func time(_ moment: Moment) -> String {
    scale.time(moment.instant.nanosecondsSinceStart)
  }

  /// The report's timeline in order of time; all that is told about one simulation event is merged into one entry.
  var steps: [Story.Step] {
    var chosen: [Step] = (faultSteps + calls.flatMap(steps) + statementSteps).filter {
      $0.moment.event > 0
    }
    var events: Set<Int> = Set(chosen.map(\.moment.event))
    for step in rankedSteps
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

  /// The timeline entries for an operation: its invocation, the simulator's notes on its client, and its completion.
  private func steps(of call: CapturedRun.Call) -> [Step] {
    let node: NodeID = NodeID(call.node)
    guard !run.isServer(call.node) else {
      return [(call.ends ?? call.begins, call.report)]
    }
    var steps: [Step] = [(call.begins, "\(node) invokes \(call.request)")]
    for index in call.begins.event - 1..<(call.ends ?? run.end).event {
      let event: TraceEvent = run.events[index]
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

  /// The timeline entries for an operation's requests, the most relevant first.
  ///
  /// The request with the value that the violation is about and the failed requests come first, then the others from
  /// the last backwards.
  func trafficSteps(of call: CapturedRun.Call) -> [Step] {
    var traffic: ArraySlice<CapturedMessage> = run.traffic(of: call)
    if let datum = trail?.datum, datum.call.id == call.id, !datum.hasOnlyDigits {
      traffic = traffic.drop { !datum.isIn($0) }
    }
    let telling: [CapturedMessage] =
      traffic.filter { $0 === trail?.datum.carrier }
      + traffic.suffix(Self.mostRequests).filter { FailedExchange($0, in: run) != nil }
    var known: Set<Int> = []
    return (telling + traffic.suffix(Self.mostRequests).reversed())
      .filter { known.insert($0.sent.serial).inserted }.map { request in
        // Requests that were sent in one write are a pipeline, which makes one step.
        let batch: [CapturedMessage] = traffic.filter { $0.sent.serial == request.sent.serial }
        let shown: [CapturedMessage] =
          batch.dropLast(Self.pipelineEnd).filter { $0 === request }
          + batch.suffix(Self.pipelineEnd)
        let exchanges: [String] = shown.map { $0.exchange(to: QuoteLength.full) }
        let sender: String = "\(NodeID(request.sender)) sends \(request.address)"
        return (request.sent, "\(sender) \(exchanges.joined(separator: ", then "))")
      }
  }

  /// A request and its reply as a clause.
  func words(for request: CapturedMessage) -> String {
    "\(NodeID(request.sender)) sends \(request.address) \(request.exchange(to: QuoteLength.full))"
  }

  /// The timeline entries about leadership.
  ///
  /// They say who leads each group of nodes when the reported period begins, then give the first change after the main
  /// suspected fault and the last changes before it.
  var leaderSteps: [Step] {
    let span: ClosedRange<Moment> = span
    var (before, within): (SortedMap<String, Step>, [Step]) = (SortedMap(), [])
    for (moment, node) in run.leaderChanges where moment <= span.upperBound {
      let role: String = run.role(of: node)
      // The world hears at its first instant of what the boot has settled.
      let verb: String = moment.time < Self.firstInstant.count ? "starts as" : "becomes"
      let step: Step = (moment, "\(NodeID(node)) \(verb) the leader of \(role)")
      if moment < span.lowerBound { before[role] = step } else { within.append(step) }
    }
    let turn: Moment = named.first?.impact.moment ?? span.lowerBound
    var steps: [Step] = Array(before.values)
    steps += within.filter { turn <= $0.moment }.prefix(1)
    steps += within.filter { $0.moment < turn }.suffix(Self.earlierLeaderChanges)
    return steps
  }
}

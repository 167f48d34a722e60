import Supervisor
import Checking
import Determinism
import Exploration
import Histories
import OrreryBase
import OrreryCapture
import ProtocolKit
import Reporting
import Simulation
import Terminal

/// The analysis behind a story: the report that explains a failing run of real servers.
///
/// It finds where and when the violation shows. `StepRecord` explains how the programs' part is told, and
/// `ServerStory+Faults.swift` how reruns test the faults.
struct ServerStory {
  /// An entry of the report's timeline: a moment, and what happened then as a clause without a full stop.
  typealias Step = (moment: Moment, text: String)

  /// What is reported within this time of the run's start, such as a leader, stems from the cluster's boot.
  static let firstInstant: Nanoseconds = .microseconds(1)
  /// How many failed requests or connections are traced back to faults.
  ///
  /// Each takes a pass over all faults, and a retry loop has thousands.
  static let mostTracedExchanges: Int = 32
  /// How many of an operation's last requests are followed.
  private static let mostRequests: Int = 8
  /// The most steps of programs that a terminal shows, which keeps them to a few screens.
  private static let mostShownSteps: Int = 24
  /// The most steps of programs on a page and in JSON; a bundle has all.
  private static let mostSteps: Int = 400
  private static let mostLeaderChanges: Int = 6
  /// How long before its first operation or fault a story begins, for what was under way then.
  private static let leadIn: Nanoseconds = .milliseconds(50)

  @Boxed private(set) var run: CapturedRun
  /// The operations that show the violation, and the write that it is about, in the order of the history.
  private(set) var calls: [CapturedRun.Call]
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
  /// All faults of the run, with the labels, such as `F1`, that the failure report gives some of them.
  var faults: StoryFaults
  /// The faults that the report shows; if reruns have found the deciding one, that is the first.
  var named: [Impact] = []
  /// The faults of the failing run that this one lacks.
  var omitted: [Int] = []
  /// Nil unless a twin run has been made.
  @Boxed var marks: DyeMarks?
  /// What the scenario's own decoder has made of the messages that Orrery cannot read; only looked up.
  var decoded: [ObjectIdentifier: String] = [:]
  /// The unit in which the failure report writes times; set it to that of the report's space-time diagram before asking
  /// for any text.
  var scale: TimeScale = TimeScale(upTo: 0)

  init(of run: CapturedRun) {
    (self.run, faults) = (run, StoryFaults(run.record))
    impacts = Impact.all(in: run, of: faults)
    let calls: [CapturedRun.Call] = Set(run.toldOperations).sorted().map { run.calls[$0.position] }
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
    (self.calls, self.failure) = (calls, failure)
    end = failure.test?.span?.upperBound ?? shown
    clue = failure.test?.assertion.flatMap { TestClue(of: $0, in: run) }
    consumedRecord = failure.test?.assertion.flatMap { [clue, end] in
      ConsumedRecord(of: $0, or: clue, in: run, until: end)
    }
  }

  mutating func include(_ write: CapturedRun.Call) {
    calls = (calls.filter { $0.id != write.id } + [write]).sorted { $0.id < $1.id }
  }

  /// When the first operation, test or line began that shows the violation.
  var start: Moment? {
    let starts: [Moment?] =
      [calls.first?.begins, clue?.span.lowerBound, failure.lastSuccess?.begins]
      + [failure.test?.span?.lowerBound, failure.contradictingLines.first?.moment]
    return starts.compactMap(\.self).min()
  }

  /// The part of the run that the failure report covers: from that or the first named fault until the violation showed.
  var span: ClosedRange<Moment> {
    let first: Moment = min((named.map(\.moment) + [start].compactMap(\.self)).min() ?? .boot, end)
    let earlier: TraceEvent? = run.events.prefix(first.event).last {
      $0.instant + Self.leadIn < first.instant
    }
    return (earlier?.end ?? .boot)...end
  }

  /// An operation's last requests; a final read enters the history only with its answer, and has the request for that.
  func requests(of call: CapturedRun.Call) -> [CapturedMessage] {
    let own: ArraySlice<CapturedMessage> = run.traffic(of: call)
    guard own.isEmpty, let end = call.ends, !run.isServer(call.node) else {
      return own.suffix(Self.mostRequests)
    }
    return run.requests[call.node].filter { $0.reply?.received?.event == end.event }
  }

  /// The replies with which the operations have ended.
  var answers: [CapturedMessage] {
    calls.suffix(1).compactMap { requests(of: $0).last { $0.reply != nil }?.reply }
  }

  /// A test's runner repeats its errors in the headline, so its lines count only if they name what the assertion does.
  func isWorthShowing(_ line: RunCapture.Line) -> Bool {
    !line.isFrame && (line.node != failure.test?.node || clue?.name.isIn(line.text) == true)
  }

  func time(_ moment: Moment) -> String {
    scale.time(moment.instant.nanosecondsSinceStart)
  }

  /// The report's timeline in order of time, and how many of the chosen steps it has no room for.
  func timeline(of record: StepRecord, chosenBy choice: StepChoice) -> (
    steps: [Story.Step], omitted: Int
  ) {
    let words: StepWords = StepWords(of: record, in: self)
    let key: [Int] = choice.key(by: words)
    let ranked: [Int] = (key + choice.ranked).withoutRepeats
    let minor: Set<Int> = Set(ranked.dropFirst(Self.mostShownSteps))
    let ofPrograms: [(entry: Step, place: Int?)] = ranked.prefix(Self.mostSteps).map {
      ((record.steps[$0].moment, words.sentence(for: record.steps[$0])), $0)
    }
    let others: [Step] = faultSteps + calls.flatMap(steps) + failureSteps + waitSteps + leaderSteps
    let all: [(entry: Step, place: Int?)] = others.map { ($0, nil) } + ofPrograms
    let steps: [Story.Step] = all.filter { $0.entry.moment.event > 0 }.sorted {
      $0.entry.moment < $1.entry.moment
    }
    .map { entry, place -> Story.Step in
      Story.Step(
        ns: UInt64(entry.moment.time), event: UInt64(entry.moment.event),
        text: StoryWords.sentence(entry.text),
        step: place,
        weight: place.flatMap { key.contains($0) ? .key : minor.contains($0) ? .minor : nil })
    }
    return (steps, ranked.count - ofPrograms.count)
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
    return steps
      + [call.ends.map { ($0, "\(node) completes \(call.request) -> \(call.answer)") }].compactMap(
        \.self)
  }

  /// Who leads each role when the reported period begins, and each change within it.
  private var leaderSteps: [Step] {
    let span: ClosedRange<Moment> = span
    var (before, within): (SortedMap<String, Step>, [Step]) = (SortedMap(), [])
    for (moment, node) in run.leaderChanges where moment <= span.upperBound {
      let role: String = run.role(of: node)
      // The world hears at its first instant of what the boot has settled.
      let verb: String = moment.time < Self.firstInstant.count ? "starts as" : "becomes"
      let step: Step = (moment, "\(NodeID(node)) \(verb) the leader of \(role)")
      if moment < span.lowerBound { before[role] = step } else { within.append(step) }
    }
    return Array(before.values) + within.suffix(Self.mostLeaderChanges)
  }

  /// What a reader must know about the timeline.
  func remarks(omitting unshown: Int) -> [String] {
    let overflow: String? = run.capture.overflow.flatMap {
      $0 < end
        ? "Traffic and writes after \(time($0)) are missing here, since they exceed 256 MiB." : nil
    }
    let untimed: String =
      "The steps lack the operations, whose times are unknown. Write each line of the history as it happens, or "
      + "give it a time in nanoseconds of the monotonic clock."
    let dye: String? = marks.flatMap { marks in
      guard !marks.isEmpty else { return nil }
      let change: String =
        switch marks.dye {
        case .value(let number, let other): "\(other) for the value \(number)"
        case .amounts(let places):
          "one more in the transfer invoked at \(time(run.calls[places[0]].begins))"
        }
      let reach: String =
        marks.parting.flatMap { $0 < end ? "only until \(time($0))" : nil } ?? "up to the violation"
      return
        "A * marks bytes that differ in a rerun with \(change); "
        + "both runs make the same calls \(reach)."
        + (marks.otherTotal.map { " The total is then \($0)." } ?? "")
    }
    let rest: String =
      "Not shown: \(StoryWords.count(unshown, noun: "further step")) that replay --bundle marks."
    return [
      overflow, run.isAboutTestHistory && run.calls.isEmpty ? untimed : nil, dye,
      unshown > 0 ? rest : nil,
    ]
    .compactMap(\.self)
  }
}

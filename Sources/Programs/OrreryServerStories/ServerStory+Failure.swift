import OrreryBase
import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// The timeline entries about the failure itself: the last success, failed requests, exits, and what is left waiting.
extension ServerStory {
  /// How many of the last requests of a hung operation or a failed test are shown.
  private static let lastRequests: Int = 2
  /// How soon after a blamed or suspected fault a program must exit for the exit to be attributed to that fault.
  private static let exitDelay: Nanoseconds = .seconds(5)
  /// How many stuck connections of a node get a sentence of their own.
  private static let mostStuckConnections: Int = 2
  /// How many different system calls are listed for a node's waiting threads.
  private static let mostWaitKinds: Int = 6
  /// How often a server must have sent a kind of request for it to count as routine.
  private static let fewestRoutineRequests: Int = 3
  /// How long before the failure's period or the main suspected fault began a server may have last sent a recurring
  /// request, for that request to count as still in use then.
  private static let routineInterval: Nanoseconds = .seconds(2)
  /// A routine request counts as abandoned if it was not sent for this long before the run ended.
  private static let abandonedAfter: Nanoseconds = .seconds(10)

  /// The failed request to report: one that the main suspected fault caused, or else the nearest to the failure.
  var mainFailedExchange: FailedExchange? {
    let (all, earlier): ([FailedExchange], [Impact]) = (failure.failedExchanges, earlier)
    let nearest: FailedExchange? = failure.isLiveness ? all.first : all.last
    let impact: Impact? = named.first?.impact
    let own: FailedExchange? = all.lazy.filter {
      impact?.moment.instant ?? .start <= $0.period.upperBound
    }
    .prefix(Self.mostTracedExchanges).first {
      impact != nil && $0.culprit(among: earlier)?.entry == impact?.entry
    }
    return own ?? (calls.isEmpty && !(failure.isLiveness && !named.isEmpty) ? nearest : nil)
  }

  /// The timeline entries for the main failed request, the last success, a hung operation, and a failed test's course.
  var failureSteps: [Step] {
    var steps: [Step] = []
    if let failedExchange = mainFailedExchange {
      let alike: [FailedExchange] = failure.failedExchanges.filter {
        $0.shape == failedExchange.shape
          && $0.request?.reply?.text == failedExchange.request?.reply?.text
      }
      let isSame: Bool = alike.allSatisfy { $0.request?.text == failedExchange.request?.text }
      let count: String = repeats(alike.map(\.moment), as: isSame ? "times" : "such requests")
      steps.append((failedExchange.moment, failedExchange.words(to: QuoteLength.full) + count))
    }
    if let call = failure.lastSuccess, !calls.contains(where: { $0.id == call.id }) {
      let action: String =
        run.isServer(call.node) ? call.report : "\(NodeID(call.node)) completes \(call.request)"
      steps.append((call.ends ?? call.begins, "\(action), its last success before the failure"))
    }
    if let call = failure.hungCall {
      steps.append((call.begins, "\(NodeID(call.node)) invokes \(call.request), which hangs"))
      steps += run.traffic(of: call).suffix(Self.lastRequests).reversed().map {
        ($0.sent, words(for: $0))
      }
    }
    return steps + testSteps + laterFailures
  }

  /// The timeline entries for the request of an application that the fault made fail, and for the deepest failed one.
  var stepsBehind: [Step] {
    [struckExchange, failure.exchangesBehind.first].compactMap(\.self).filter {
      run.isServer($0.flow.key.client)
    }
    .map { ($0.moment, $0.words(to: QuoteLength.full)) }
  }

  /// The timeline entries for when a failed test began and ended, and for its last requests.
  private var testSteps: [Step] {
    guard calls.isEmpty, let node = failure.nodes.first, !run.isServer(node),
      run.record.outcome.finding?.property == Finding.testProperty
    else { return [] }
    // The step in which a test ends may begin the next one.
    let own: [CapturedMessage] = run.requests[node].filter {
      failure.period.contains($0.sent.instant)
        && $0.sent.event != failure.test?.span?.upperBound.event
    }
    let requests: [Step] = own.suffix(clue == nil ? Self.lastRequests : 0).reversed().map {
      ($0.sent, words(for: $0))
    }
    guard let test = failure.test, let span = test.span else { return requests }
    let fails: String = test.fixturePhase.map { "fails in the \($0) of a fixture" } ?? "fails"
    let status: TestResult.Status? = run.record.outcome.finding?.subject?.test?.status
    let ending: String =
      status == .unfinished
      ? "does not end" : fails + (status == .passedOnRetry ? ", and passes on a retry" : "")
    return [
      (
        span.upperBound,
        "The test `\(test.name)`, which began on \(NodeID(node)) no earlier than "
          + "\(time(span.lowerBound)), \(ending)"
      )
    ] + requests
  }

  /// One timeline entry which says that a client failed all operations after its last success; empty if it did not.
  private var laterFailures: [Step] {
    guard failure.isLiveness, failure.hungCall == nil, let node = failure.nodes.first,
      !run.isServer(node)
    else { return [] }
    let later: [CapturedRun.Call] = run.calls.filter {
      $0.node == node && failure.period.lowerBound < $0.begins.instant
    }
    guard later.count > 1, !later.contains(where: \.hasSucceeded), let first = later.first else {
      return []
    }
    let sent: Int = run.requests[node].count { first.ends ?? end < $0.sent }
    let requests: String =
      sent == 0 ? "no further request" : StoryWords.count(sent, noun: "further request")
    return [
      (
        first.ends ?? first.begins,
        "\(NodeID(node)) fails this and all its \(later.count - 1) later operations, for which it sends \(requests)"
      )
    ]
  }

  /// A remark in parentheses that says how often and when something recurred; empty if it occurred only once.
  ///
  /// It lets a loop take a single timeline entry.
  func repeats(_ moments: [Moment], as noun: String = "times") -> String {
    guard moments.count > 1, let first = moments.min(), let last = moments.max() else { return "" }
    return " (\(moments.count) \(noun) from \(time(first)) to \(time(last)))"
  }

  /// The timeline entries for programs that exited, deadlocked or timed out, each message once and failing nodes first.
  var exitSteps: [Step] {
    let since: Moment = named.map(\.impact.moment).min() ?? span.lowerBound
    // A process that has hung may die of the request for its traceback.
    let end: Moment = failure.waits.map(\.survey.moment).reduce(end, min)
    var exits: [(node: Int, text: String, moments: [Moment])] = []
    for (node, moment, text) in run.capture.exits where moment.event > 0 {
      // That is the end of the suite's first pass.
      if node == failure.test?.node, moment < failure.test?.span?.lowerBound ?? .boot { continue }
      let event: TraceEvent = run.events[moment.event - 1]
      guard !event.kind.isOfWorld, since <= event.end, event.start <= end else { continue }
      if let index = exits.firstIndex(where: { $0.text == text }) {
        exits[index].moments.append(event.end)
      } else {
        exits.append((node, text, [event.end]))
      }
    }
    let soon: Instant =
      named.map { $0.impact.period.upperBound + Self.exitDelay }.max() ?? end.instant
    let (own, others) = (
      exits.filter {
        failure.nodes.contains($0.node) && (calls.isEmpty || $0.moments[0].instant <= soon)
      },
      exits.filter { !failure.nodes.contains($0.node) && $0.moments[0].instant <= soon }
    )
    return (own + others).map { ($0.moments[0], $0.text + repeats($0.moments)) }
  }

  /// The timeline entries for where the threads of a stuck node are blocked, and which request it has stopped sending.
  var waitSteps: [Step] {
    // A driver that answers with errors is only waiting for its next operation.
    failure.waits.filter { !$0.stuckConnections.isEmpty || laterFailures.isEmpty }.flatMap {
      survey, stuckConnections -> [Step] in
      let connections: [Step] = stuckConnections.prefix(Self.mostStuckConnections).map {
        (survey.moment, words(for: $0, in: survey))
      }
      let rest: [String] = survey.threads.filter { thread in
        !stuckConnections.prefix(Self.mostStuckConnections).contains {
          $0.flow.number == thread.flow
        }
      }
      .map { $0.call + ($0.hasTimeout ? "" : " without a timeout") }
      let kinds: [String] = rest.withoutRepeats
      let counted: [String] = kinds.prefix(Self.mostWaitKinds).map { kind in
        let count: Int = rest.count { $0 == kind }
        return count == 1 ? kind : "\(kind) (\(count) threads)"
      }
      let whose: String = rest.count < survey.threads.count ? "the other threads" : "the threads"
      let threads: String = "\(whose) of \(NodeID(survey.node)) wait in \(Sentence.list(counted))"
      return connections + (rest.isEmpty ? [] : [(survey.moment, threads)])
        + (stuckConnections.isEmpty ? abandonedRequest(of: survey.node) : [])
    }
  }

  /// A sentence about a stuck connection: who waits on it, since when, which fault dropped it, and when TCP gives up.
  private func words(for stuck: Failure.StuckConnection, in survey: CapturedWaits) -> String {
    let key: CapturedFlow.Key = stuck.flow.key
    let peer: String =
      key.client == survey.node
      ? "to \(NodeID(key.server)):\(key.ports[1])" : "from \(NodeID(key.client))"
    let thread: CapturedWaits.Wait? = survey.threads.first { $0.flow == stuck.flow.number }
    let verb: String =
      thread.map { "still waits in \($0.call)\($0.hasTimeout ? "" : " without a timeout") on" }
      ?? "still has"
    let request: String? = stuck.failedExchange?.request.map {
      ", with no reply to \($0.quoted(to: QuoteLength.inSentence)) since \(time($0.sent))"
    }
    let drop: Impact? = impacts.last {
      $0.kind == .connectionDrop && $0.hit(on: stuck.flow.number) != nil
    }
    let fate: String? = drop.map {
      "; \(name(of: $0) ?? "a fault") dropped it silently at \(time($0.moment))"
    }
    let patience: String =
      stuck.patience.map {
        "TCP would give up on a silent peer in \(TimeScale.duration(UInt64($0)))"
      }
      ?? "TCP never gives up on it, since it has nothing to retransmit and no keep-alive"
    return
      "\(NodeID(survey.node)) \(verb) its connection \(peer)\(request ?? "")\(fate ?? ""). \(patience)"
  }

  /// A timeline entry for the commonest request that a server sent until the failure and never again; empty if none.
  private func abandonedRequest(of node: Int) -> [Step] {
    guard run.isServer(node) else { return [] }
    var kinds: [String: (count: Int, last: CapturedMessage)] = [:]
    for request in run.requests[node] where request.role == .ordinary {
      let verb: String = Highlights.template(
        of: [request.operation, request.key].compactMap(\.self).joined(separator: " "))
      kinds[verb] = ((kinds[verb]?.count ?? 0) + 1, request)
    }
    let start: Instant = min(
      failure.period.lowerBound, named.first?.impact.moment.instant ?? end.instant)
    let given = kinds.values.filter {
      $0.count >= Self.fewestRoutineRequests && start <= $0.last.sent.instant + Self.routineInterval
        && $0.last.sent.instant + Self.abandonedAfter < run.end.instant
    }
    guard let (count, last) = given.max(by: { ($0.count, $0.last.sent) < ($1.count, $1.last.sent) })
    else { return [] }
    return [
      (
        last.sent,
        "\(words(for: last)). That is the last of \(count) such requests; it never sends another"
      )
    ]
  }
}

extension FailedExchange {
  /// The description of the failed request without numbers, which all retries of the request share.
  fileprivate var shape: String { Highlights.template(of: words(to: QuoteLength.brief)) }
}

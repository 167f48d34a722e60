import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// The steps about the failure itself: the last success, the failed requests, exits, and what is left waiting.
extension ServerStory {
  /// The failed request that the story is about: one of the deciding fault, or else the nearest to the failure.
  var mainSetback: Setback? {
    let (all, earlier): ([Setback], [Impact]) = (failure.setbacks, earlier)
    let nearest: Setback? = failure.isSilence ? all.first : all.last
    let impact: Impact? = named.first?.impact
    let own: Setback? = all.lazy.filter { impact?.moment.instant ?? .start <= $0.period.upperBound }
      .prefix(32).first { impact != nil && $0.culprit(among: earlier)?.entry == impact?.entry }
    return own ?? (calls.isEmpty && !(failure.isSilence && !named.isEmpty) ? nearest : nil)
  }

  var failureSteps: [Step] {
    var steps: [Step] = []
    if let setback = mainSetback {
      let alike: [Setback] = failure.setbacks.filter {
        $0.shape == setback.shape && $0.request?.reply?.text == setback.request?.reply?.text
      }
      let isSame: Bool = alike.allSatisfy { $0.request?.text == setback.request?.text }
      let count: String = repeats(alike.map(\.moment), as: isSame ? "times" : "such requests")
      steps.append((setback.moment, setback.words(to: Self.quote) + count))
    }
    if let call = failure.lastSuccess, !calls.contains(where: { $0.id == call.id }) {
      let deed: String =
        run.isServer(call.node) ? call.report : "\(NodeID(call.node)) completes \(call.request)"
      steps.append((call.ends ?? call.begins, "\(deed), its last success before the failure"))
    }
    if let call = failure.hungCall {
      steps.append((call.begins, "\(NodeID(call.node)) invokes \(call.request), which hangs"))
      steps += run.traffic(of: call).suffix(2).reversed().map { ($0.sent, words(for: $0)) }
    }
    return steps + testSteps + laterFailures
  }

  /// The bounds of a failed test, and its last requests.
  private var testSteps: [Step] {
    guard calls.isEmpty, let node = failure.nodes.first, !run.isServer(node),
      run.record.outcome.finding?.property == "test-passes"
    else { return [] }
    // The step in which a test ends may begin the next one.
    let own: [CapturedMessage] = run.requests[node].filter {
      failure.period.contains($0.sent.instant)
        && $0.sent.event != failure.test?.span?.upperBound.event
    }
    let requests: [Step] = own.suffix(clue == nil ? 2 : 0).reversed().map {
      ($0.sent, words(for: $0))
    }
    guard let test = failure.test, let span = test.span else { return requests }
    let ending: String = test.fixturePhase.map { "fails in the \($0) of a fixture" } ?? "fails"
    return [
      (
        span.upperBound,
        "\(NodeID(node)) ran \(test.name) since \(time(span.lowerBound)), which \(ending)"
      )
    ] + requests
  }

  /// How the operations of a client that was not served again ended, in one step.
  private var laterFailures: [Step] {
    guard failure.isSilence, failure.hungCall == nil, let node = failure.nodes.first,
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

  /// A loop is one step.
  func repeats(_ moments: [Moment], as noun: String = "times") -> String {
    guard moments.count > 1, let first = moments.min(), let last = moments.max() else { return "" }
    return " (\(moments.count) \(noun) from \(time(first)) to \(time(last)))"
  }

  /// The programs that ended by themselves, each way once; the failing nodes come first.
  var exitSteps: [Step] {
    let since: Moment = named.map(\.impact.moment).min() ?? span.lowerBound
    // A process that has hung may die of the request for its traceback.
    let end: Moment = failure.waits.map(\.survey.moment).reduce(end, min)
    var exits: [(node: Int, text: String, moments: [Moment])] = []
    for event in run.events where !event.kind.isOfWorld && since <= event.end && event.start <= end
    {
      let head: String = "\(event.node) "
      for remark in event.remarks
      where !remark.subjects.contains(.destruction)
        && ["exited", "died", "was killed", "has run out", "is in a deadlock"].contains(where: {
          remark.text.hasPrefix(head + $0)
        })
      {
        if let place = exits.firstIndex(where: { $0.text == remark.text }) {
          exits[place].moments.append(event.end)
        } else {
          exits.append((event.node.denseIndex, remark.text, [event.end]))
        }
      }
    }
    let soon: Instant = named.map { $0.impact.period.upperBound + .seconds(5) }.max() ?? end.instant
    let (own, others) = (
      exits.filter {
        failure.nodes.contains($0.node) && (calls.isEmpty || $0.moments[0].instant <= soon)
      },
      exits.filter { !failure.nodes.contains($0.node) && $0.moments[0].instant <= soon }
    )
    return (own + others).map { ($0.moments[0], $0.text + repeats($0.moments)) }
  }

  /// Where the threads of a stalled node wait, and what it has stopped sending.
  var waitSteps: [Step] {
    // A driver that answers with errors is only waiting for its next operation.
    failure.waits.filter { !$0.stalls.isEmpty || laterFailures.isEmpty }.flatMap {
      survey, stalls -> [Step] in
      let connections: [Step] = stalls.prefix(2).map { (survey.moment, words(for: $0, in: survey)) }
      let rest: [String] = survey.threads.filter { thread in
        !stalls.prefix(2).contains { $0.flow.number == thread.flow }
      }
      .map { $0.call + ($0.hasTimeout ? "" : " without a timeout") }
      let kinds: [String] = rest.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
      let counted: [String] = kinds.prefix(6).map { kind in
        let count: Int = rest.count { $0 == kind }
        return count == 1 ? kind : "\(kind) (\(count) threads)"
      }
      let whose: String = rest.count < survey.threads.count ? "the other threads" : "the threads"
      let threads: String = "\(whose) of \(NodeID(survey.node)) wait in \(Sentence.list(counted))"
      return connections + (rest.isEmpty ? [] : [(survey.moment, threads)])
        + (stalls.isEmpty ? abandonedRequest(of: survey.node) : [])
    }
  }

  private func words(for stall: Failure.Stall, in survey: CapturedWaits) -> String {
    let key: CapturedFlow.Key = stall.flow.key
    let peer: String =
      key.client == survey.node
      ? "to \(NodeID(key.server)):\(key.ports[1])" : "from \(NodeID(key.client))"
    let thread: CapturedWaits.Wait? = survey.threads.first { $0.flow == stall.flow.number }
    let verb: String =
      thread.map { "still waits in \($0.call)\($0.hasTimeout ? "" : " without a timeout") on" }
      ?? "still has"
    let request: String? = stall.setback?.request.map {
      ", with no reply to \($0.quoted(to: 60)) since \(time($0.sent))"
    }
    let drop: Impact? = impacts.last {
      $0.kind == .connectionDrop && $0.hit(on: stall.flow.number) != nil
    }
    let fate: String? = drop.map {
      "; \(name(of: $0) ?? "a fault") dropped it silently at \(time($0.moment))"
    }
    let patience: String =
      stall.patience.map {
        "TCP would give up on a silent peer in \(TimeScale.duration(UInt64($0)))"
      }
      ?? "TCP never gives up on it, since it has nothing to retransmit and no keep-alive"
    return
      "\(NodeID(survey.node)) \(verb) its connection \(peer)\(request ?? "")\(fate ?? ""). \(patience)"
  }

  /// The commonest request that a server sent until the failure, and never again.
  private func abandonedRequest(of node: Int) -> [Step] {
    guard run.isServer(node) else { return [] }
    var kinds: [String: (count: Int, last: CapturedMessage)] = [:]
    for request in run.requests[node] where request.role == .ordinary {
      let verb: String = Highlights.template(
        of: request.text.split(separator: " ").prefix(2).joined(separator: " "))
      kinds[verb] = ((kinds[verb]?.count ?? 0) + 1, request)
    }
    let start: Instant = min(
      failure.period.lowerBound, named.first?.impact.moment.instant ?? end.instant)
    let given = kinds.values.filter {
      $0.count > 2 && start <= $0.last.sent.instant + .seconds(2)
        && $0.last.sent.instant + .seconds(10) < run.end.instant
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

extension Setback {
  /// The same for the tries of one request.
  fileprivate var shape: String { Highlights.template(of: words(to: 40)) }
}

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
  /// How many stuck connections of a node get a sentence of their own.
  private static let mostStuckConnections: Int = 2
  /// How many different system calls are listed for a node's waiting threads.
  private static let mostWaitKinds: Int = 6
  /// How often a server must have sent a kind of request for it to count as routine.
  private static let fewestRoutineRequests: Int = 3
  /// How long before the failure's period or the first named fault began a server may have last sent a recurring
  /// request, for that request to count as still in use then.
  private static let routineInterval: Nanoseconds = .seconds(2)
  /// A routine request counts as abandoned if it was not sent for this long before the run ended.
  private static let abandonedAfter: Nanoseconds = .seconds(10)

  /// The failed request to report: one that the first named fault caused, or else the nearest to the failure.
  var mainFailedExchange: FailedExchange? {
    let (all, earlier): ([FailedExchange], [Impact]) = (failure.failedExchanges, earlier)
    let nearest: FailedExchange? = failure.isLiveness ? all.first : all.last
    let impact: Impact? = named.first
    let own: FailedExchange? = all.lazy.filter {
      impact?.moment.instant ?? .start <= $0.period.upperBound
    }
    .prefix(Self.mostTracedExchanges).first {
      impact != nil && $0.culprit(among: earlier)?.entry == impact?.entry
    }
    return own ?? (calls.isEmpty && !(failure.isLiveness && !named.isEmpty) ? nearest : nil)
  }

  /// The first request or connection of an application that the deciding fault has made fail; nil if there is none.
  var struckExchange: FailedExchange? {
    guard let impact = named.first, impact.moment <= end else { return nil }
    let earlier: [Impact] = earlier
    for node in run.applications + [failure.test?.node ?? testNode].compactMap(\.self) {
      let own: [FailedExchange] = FailedExchange.all(
        of: node, in: run, within: impact.moment.instant...end.instant)
      let struck: FailedExchange? = own.prefix(Self.mostTracedExchanges).first {
        run.isCall($0.flow) && !$0.hasGoodReply && $0.culprit(among: earlier)?.entry == impact.entry
      }
      if let struck { return struck }
    }
    return nil
  }

  /// The requests and connections that went wrong: the main one, that which the fault has struck, and the deepest.
  private var tellingExchanges: [FailedExchange] {
    [mainFailedExchange, struckExchange, failure.exchangesBehind.first].compactMap(\.self)
  }

  /// The requests whose steps show the failure of a test or a hang: those that went wrong, that name what an assertion
  /// names, or that came last.
  var tellingRequests: [CapturedMessage] {
    var last: [CapturedMessage] = failure.hungCall.map { Array(run.traffic(of: $0)) } ?? []
    if let node = testNode, clue == nil {
      // The step in which a test ends may begin the next one.
      last += run.requests[node].filter {
        failure.period.contains($0.sent.instant)
          && $0.sent.event != failure.test?.span?.upperBound.event
      }
    }
    return tellingExchanges.compactMap(\.request) + (clue?.requests ?? [])
      + last.suffix(Self.lastRequests)
  }

  /// The last operation that a stalled client has failed, whose steps show the lasting trouble; empty if there is none.
  var lastFailedCall: [CapturedRun.Call] {
    guard failure.isLiveness else { return [] }
    return run.calls.filter {
      $0.node == failure.nodes.first && !$0.hasSucceeded && $0.ends ?? run.end <= end
    }.suffix(1)
  }

  private var testNode: Int? {
    guard calls.isEmpty, run.record.outcome.finding?.property == Finding.testProperty else {
      return nil
    }
    return failure.nodes.first.flatMap { run.isServer($0) ? nil : $0 }
  }

  /// The timeline entries for failed connections, the last success, a hung operation, and a failed test's end.
  var failureSteps: [Step] {
    var steps: [Step] = tellingExchanges.filter { $0.request == nil }.grouped(by: \.shape).map {
      same in
      let alike: [Moment] = failure.failedExchanges.filter { $0.shape == same[0].shape }.map(
        \.moment)
      return (same[0].moment, same[0].words(to: QuoteLength.full) + repeats(alike))
    }
    if let call = failure.lastSuccess, !calls.contains(where: { $0.id == call.id }) {
      let action: String =
        run.isServer(call.node) ? call.report : "\(NodeID(call.node)) completes \(call.request)"
      steps.append((call.ends ?? call.begins, "\(action), its last success before the failure"))
    }
    if let call = failure.hungCall {
      steps.append((call.begins, "\(NodeID(call.node)) invokes \(call.request), which hangs"))
    }
    return steps + testSteps + laterFailures + connectionCount + refusals
  }

  /// One timeline entry that counts the connections which a failing node has opened since the deciding fault.
  ///
  /// Connecting is no act of a step, so nothing else would show that a client has stopped trying.
  private var connectionCount: [Step] {
    let isLeak: Bool = run.record.outcome.finding?.property == "no-leak"
    let struck: FailedExchange? = calls.isEmpty ? struckExchange : nil
    guard run.capture.overflow == nil, let fault = named.first,
      let node = failure.isLiveness || isLeak ? failure.nodes.first : struck?.flow.key.client,
      failure.isLiveness || isLeak
        || struck?.flow.history.end != nil && node != failure.test?.node ?? testNode
    else { return [] }
    let last: Moment = failure.waits.first?.survey.moment ?? end
    let all: [CapturedFlow] = run.capture.flows.filter {
      $0.key.client == node && $0.key.token != nil && $0.history.opened < last
    }
    guard !all.isEmpty, fault.moment < last else { return [] }
    let new: [CapturedFlow] = all.filter { isLeak || fault.moment < $0.history.opened }
    let vain: Int = new.count { !$0.history.isEstablished && $0.history.end != nil }
    let tries: String =
      new.last.map {
        "has opened \(StoryWords.count(new.count, noun: "connection")) to other nodes"
          + (vain == 0 ? "" : ", \(vain) in vain") + ", the last at \(time($0.history.opened))"
      } ?? "has opened no connection to another node"
    return [
      (
        last,
        "\(isLeak ? "in this run" : "since \(name(of: fault) ?? "the fault")"), \(NodeID(node)) \(tries)"
      )
    ]
  }

  /// One timeline entry for each port to which the last connections from or to a stalled node have failed.
  private var refusals: [Step] {
    guard failure.isLiveness else { return [] }
    let told: [String] = tellingExchanges.map(\.shape)
    let flows: [CapturedFlow] = run.capture.flows.filter {
      [$0.key.server, $0.key.client].contains(where: failure.nodes.contains) && $0.key.token != nil
        && $0.history.opened < end
    }
    return flows.grouped { [$0.key.client, $0.key.server, Int($0.key.ports[1])] }.compactMap {
      all in
      let last: [FailedExchange] = all.reversed().prefix { !$0.history.isEstablished }
        .compactMap { FailedExchange(of: $0, in: run) }
      guard let shape = last.first?.shape, !told.contains(shape) else { return nil }
      let alike: [FailedExchange] = last.filter { $0.shape == shape }
      return (alike[0].moment, alike[0].words(to: QuoteLength.full) + repeats(alike.map(\.moment)))
    }.grouped { Highlights.template(of: $0.text) }.map { $0[0] }
  }

  /// The timeline entry for when a failed test began and ended.
  private var testSteps: [Step] {
    guard let node = testNode, let test = failure.test, let span = test.span else { return [] }
    let fails: String = test.fixturePhase.map { "fails in the \($0) of a fixture" } ?? "fails"
    let status: TestResult.Status? = run.record.outcome.finding?.subject?.test?.status
    let ending: String =
      status == .unfinished
      ? "does not end" : fails + (status == .passedOnRetry ? ", and passes on a retry" : "")
    return [
      (
        span.upperBound,
        "The test `\(test.name)`, which began\(run.isAlone ? "" : " on \(NodeID(node))") no earlier than "
          + "\(time(span.lowerBound)), \(ending)"
      )
    ]
  }

  /// One timeline entry which says that a client failed all operations after its last success; empty if it did not.
  private var laterFailures: [Step] {
    guard failure.isLiveness, failure.hungCall == nil, let node = failure.nodes.first,
      !run.isServer(node), run.capture.overflow == nil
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
      let threads: String =
        "\(whose) of \(run.title(of: survey.node)) wait in \(Sentence.list(counted))"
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
      "\(run.title(of: survey.node)) \(verb) its connection \(peer)\(request ?? "")\(fate ?? ""). \(patience)"
  }

  /// A timeline entry for the commonest request that a server sent until the failure and never again; empty if none.
  private func abandonedRequest(of node: Int) -> [Step] {
    guard run.isServer(node), run.capture.overflow == nil else { return [] }
    let kinds: [(count: Int, last: CapturedMessage)] = run.requests[node].filter {
      $0.role == .ordinary
    }
    .grouped {
      Highlights.template(of: [$0.operation, $0.key].compactMap(\.self).joined(separator: " "))
    }
    .map { ($0.count, $0[$0.count - 1]) }
    let start: Instant = min(
      failure.period.lowerBound, named.first?.moment.instant ?? end.instant)
    let given = kinds.filter {
      $0.count >= Self.fewestRoutineRequests && start <= $0.last.sent.instant + Self.routineInterval
        && $0.last.sent.instant + Self.abandonedAfter < run.end.instant
    }
    guard let (count, last) = given.max(by: { ($0.count, $0.last.sent) < ($1.count, $1.last.sent) })
    else { return [] }
    return [
      (
        last.sent,
        "\(NodeID(node)) sends \(last.address) \(last.exchange(to: QuoteLength.full)). "
          + "That is the last of \(count) such requests; it never sends another"
      )
    ]
  }
}

extension FailedExchange {
  /// Whether the sender got its answer all the same, late or just before the connection broke.
  fileprivate var hasGoodReply: Bool {
    request?.reply.map { $0.received != nil && !$0.isError } == true
  }

  /// What all retries of the request share: its two ends, and its description without numbers.
  fileprivate var shape: String {
    "\(flow.key.client) \(flow.key.server) \(flow.key.ports[1]) "
      + Highlights.template(of: words(to: QuoteLength.brief))
  }
}

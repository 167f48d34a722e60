import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// Reports what a failing node does with its connections after the fault, and what it stops doing.
struct ClientConduct: Mechanism {
  /// For how many failing servers the last requests are listed.
  private static let mostNodes: Int = 2
  /// How many requests are listed as evidence below one observation.
  private static let mostExamples: Int = 3
  /// How many different replies to a reconnecting client are listed.
  private static let mostGreetings: Int = 2
  /// How often a refusal or a request must occur to count as a pattern, and not as an accident.
  private static let fewestRepeats: Int = 3
  /// How many of the last connections or requests are examined, which bounds the work for a long retry loop.
  private static let mostExamined: Int = 200
  /// Linux's number for `ECONNREFUSED`.
  private static let connectionRefused: Int32 = 111

  let story: ServerStory

  var links: [Story.Link] {
    let nodes: [Int] = story.failure.nodes
    guard run.record.outcome.finding?.property != "no-leak" else {
      return nodes.prefix(1).compactMap(breakages)
    }
    guard story.failure.isLiveness else {
      let isAboutServers: Bool =
        story.clue == nil && nodes.allSatisfy(run.isServer)
      return isAboutServers ? nodes.prefix(Self.mostNodes).compactMap(lastExchanges) : []
    }
    let lost: [Story.Link] = run.requests.indices.compactMap {
      lostSubscription(of: $0) ?? closedPort(of: $0)
    }
    // The steps tell of the request on which a driver hangs, and its later traffic is a stand-in's.
    let isTold: Bool =
      story.failure.hungCall != nil
      && story.failure.waits.first?.stuckConnections.first?.failedExchange != nil
    guard !isTold else { return Array(lost.prefix(1)) }
    return lost.prefix(1)
      + nodes.prefix(1).flatMap { [connections(of: $0), routine(of: $0) ?? lastExchanges(of: $0)] }
      .compactMap(\.self)
  }

  /// When the trouble began: at the first named fault, or else at the last successful operation.
  private var onset: Moment {
    story.named.first?.moment ?? story.failure.lastSuccess?.begins ?? .boot
  }

  /// The last moment at which the failing process is known to have been alive.
  private var end: Moment { story.failure.waits.first?.survey.moment ?? story.end }

  /// The TCP connections that a node opened before the last moment at which the failing process is known to have been
  /// alive.
  private func flows(of node: Int) -> [CapturedFlow] {
    run.capture.flows.filter {
      $0.key.client == node && $0.key.token != nil && $0.history.opened < end
    }
  }

  /// Whether a connection was still open at the last moment at which the failing process is known to have been alive.
  private func isOpen(_ flow: CapturedFlow) -> Bool {
    flow.history.end?.moment ?? end >= end && end.instant <= run.life(of: flow).upperBound
  }

  /// The observation that a node subscribed on a connection that has since ended, and never subscribed again.
  private func lostSubscription(of node: Int) -> Story.Link? {
    let all: [CapturedMessage] = run.requests[node].filter { request in
      request.sent < end && request.meaning.effect == .subscribes
    }
    guard let last = all.last, !all.contains(where: { isOpen(run.capture.flows[$0.flow]) }),
      let close = run.capture.flows[last.flow].history.end?.moment
    else { return nil }
    let later: [CapturedFlow] = flows(of: node).filter {
      close < $0.history.opened && $0.key.server == last.recipient && !run.messages(on: $0).isEmpty
    }
    // The reply to a greeting may say that the server has forgotten the session.
    let greetings: [Step] = later.compactMap {
      run.messages(on: $0).first { $0.reply?.received != nil }
    }
    .filter { $0.role == .ordinary }.grouped { $0.reply?.text }.prefix(Self.mostGreetings)
    .map { ($0[0].sent, "connects anew, with \($0[0].exchange(to: QuoteLength.full))") }
    let count: String = StoryWords.count(later.count, noun: "later connection")
    return link(
      "\(NodeID(node)) never renews its subscription"
        + (later.isEmpty ? "" : ", on any of \(count)"),
      events: [
        (last.sent, "sends \(last.quoted(to: QuoteLength.inSentence)) for the last time"),
        (close, "that connection ends"),
      ] + greetings)
  }

  /// The observation that a running server refuses the last connections to a port that it once served.
  private func closedPort(of node: Int) -> Story.Link? {
    guard let state = run.capture.states.last(where: { $0.node == node && $0.moment < end }),
      state.state == .ready
    else { return nil }
    let all: [CapturedFlow] = run.capture.flows.filter {
      $0.key.server == node && $0.key.token != nil
    }
    for flows in all.grouped(by: { $0.key.ports[1] }) {
      guard
        let served = flows.lastIndex(where: { run.messages(on: $0).contains { $0.received != nil } }
        )
      else { continue }
      let refused: [Moment] = flows[served...].filter {
        $0.history.end?.error == Self.connectionRefused
      }.map(
        \.history.opened
      )
      .filter { state.moment < $0 }
      guard refused.count >= Self.fewestRepeats, flows.last?.history.isEstablished == false else {
        continue
      }
      return link(
        "\(NodeID(node)) runs, but the last connections to its port \(flows[0].key.ports[1]) get "
          + "ECONNREFUSED\(story.repeats(refused))")
    }
    return nil
  }

  /// An observation on whether a node reconnects after the fault, with the last requests on its connections.
  private func connections(of node: Int) -> Story.Link? {
    let all: [CapturedFlow] = flows(of: node)
    guard let newest = all.last else { return nil }
    let attempts: [CapturedFlow] = all.filter { onset < $0.history.opened }
    let since: String = story.named.first.map { title(of: $0) } ?? time(onset)
    let ready: String? = run.capture.states.last { $0.node == newest.key.server && $0.moment < end }
      .flatMap {
        $0.state == .ready && onset < $0.moment
          ? " (\(NodeID($0.node)) is ready in the end)" : nil
      }
    let before: Int = all.count { run.life(of: $0).contains(onset.instant) }
    let isShort: Bool = all.count(where: isOpen) < max(before, 1)
    let tries: String =
      attempts.isEmpty
      ? "never tries to connect again"
      : "\(words(forAttempts: attempts)), \(isShort ? "and never after" : "last at") \(time(newest.history.opened))"
    let used: [CapturedFlow] = all.filter { onset.instant <= run.life(of: $0).upperBound }
    let lines: [Step] = used.compactMap(lastWords).sorted { $0.moment < $1.moment }
      .grouped { Highlights.template(of: $0.text) }
      .map {
        (
          $0[$0.count - 1].moment,
          $0[$0.count - 1].text + ($0.count > 1 ? " (\($0.count) alike)" : "")
        )
      }
    return link(
      "after \(since), \(NodeID(node)) \(tries)\(isShort ? ready ?? "" : ""). "
        + "It had \(StoryWords.count(before, noun: "connection")) open "
        + "at \(time(onset)), and has \(all.count(where: isOpen)) at \(time(end))"
        + (lines.isEmpty ? "" : ". Their last requests"),
      events: lines.sorted { $0.moment < $1.moment }.suffix(Self.mostExamples))
  }

  /// A phrase to follow a node's name, such as `tries to connect 5 times, 3 in vain`, which also counts the connections
  /// that got no successful reply.
  private func words(forAttempts attempts: [CapturedFlow]) -> String {
    let failed: Int = attempts.count { !$0.history.isEstablished }
    let unanswered: Int = attempts.count { flow in
      flow.history.isEstablished
        && !run.messages(on: flow).contains { $0.received != nil && !$0.isRequest && !$0.isError }
    }
    let times: String = StoryWords.count(attempts.count, noun: "time")
    return (failed == 0 ? "connects \(times)" : "tries to connect \(times), \(failed) in vain")
      + (unanswered == 0
        ? "" : " (\(StoryWords.count(unanswered, noun: "connection")) without a successful reply)")
  }

  /// A timeline entry for the last request on a connection, and for what became of that connection.
  private func lastWords(on flow: CapturedFlow) -> Step? {
    guard
      let last = run.messages(on: flow).last(where: {
        $0.isRequest && $0.role != .handshake && $0.sent < end
      })
    else { return nil }
    let fate: String =
      isOpen(flow)
      ? "it stays open" + (flow.isDropped ? ", though it was dropped" : "")
      : flow.history.end.map {
        "it \($0.error == 0 ? "is closed" : "breaks") at \(time($0.moment))"
      } ?? "its process ends"
    return (last.sent, "\(last.exchange(to: QuoteLength.inSentence)); \(fate)")
  }

  /// For a leak of sockets, an observation on how many of a node's connections each kind of fault broke.
  ///
  /// A leak adds up over many faults, of which the blamed one only crosses the threshold.
  private func breakages(of node: Int) -> Story.Link? {
    let earlier: [Impact] = story.earlier
    let causes: [[Impact]] = story.failure.failedExchanges.grouped { $0.flow.number }.suffix(
      Self.mostExamined
    )
    .compactMap { $0.last?.culprit(among: earlier) }.grouped { "\($0.kind)" }
    guard !causes.isEmpty else { return nil }
    let counts: [String] = causes.map { "\($0.count) by \($0[0].kind)" }
    return link(
      "\(NodeID(node)) opens \(StoryWords.count(flows(of: node).count, noun: "connection")), and faults make "
        + "them fail: \(Sentence.list(counts)). The leak adds up over those; no single fault makes it"
    )
  }

  /// The observation that a node keeps repeating some requests once all faults are over.
  private func routine(of node: Int) -> Story.Link? {
    let calm: Instant = story.earlier.map(\.period.upperBound).filter { $0 < end.instant }
      .reduce(story.failure.period.lowerBound, max)
    let loops: [[CapturedMessage]] = run.requests[node].filter {
      calm < $0.sent.instant && $0.sent < end
    }
    .grouped { "\($0.shape) \($0.reply?.shape ?? "")" }.filter { loop in
      // A loop that has been silent for longer than it has run is over.
      let (first, last): (Instant, Instant) = (
        loop[0].sent.instant, loop[loop.count - 1].sent.instant
      )
      return loop.count >= Self.fewestRepeats && end.instant - last <= last - first
    }
    guard !loops.isEmpty else { return nil }
    return link(
      "after the last fault, \(NodeID(node)) keeps repeating",
      events: loops.sorted { $0.count > $1.count }.prefix(Self.mostExamples).map {
        ($0[0].sent, $0[0].exchange(to: QuoteLength.listed) + story.repeats($0.map(\.sent)))
      })
  }

  /// An observation that lists a server's last distinct requests before it exited or acted wrongly, with their replies.
  private func lastExchanges(of node: Int) -> Story.Link? {
    let end: Moment =
      story.failure.isLiveness ? end : story.calls.last { $0.node == node }?.begins ?? story.end
    let recent: [CapturedMessage] = run.requests[node].filter {
      $0.sent < end && $0.role == .ordinary
    }.suffix(Self.mostExamined)
    let last: [CapturedMessage] = recent.reversed().grouped {
      "\($0.shape) \($0.reply?.shape ?? "")"
    }.prefix(Self.mostExamples).map { $0[0] }
    guard !last.isEmpty else { return nil }
    return link(
      "the last distinct requests of \(NodeID(node)) before \(time(end))",
      events: last.map { ($0.sent, $0.exchange(to: QuoteLength.full)) })
  }
}

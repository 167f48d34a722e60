import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// Finds how a client mishandled a request that went wrong: it read the reply too late, or it sent the request again.
struct RequestMishaps: Mechanism {
  /// How many other client operations must have their written values as text in their requests before the report points
  /// out that the request for a lost value lacks it.
  private static let comparedData: Int = 3
  /// How many of a test's last requests before the end of the fault may still have been under way.
  private static let recentRequests: Int = 16
  /// How many requests to other servers the failure report lists for a server that handled a client's retried request.
  private static let mostWork: Int = 6
  /// How many of the last statements of a repeated transaction the report lists, with its commit.
  private static let mostStatements: Int = 4

  let story: ServerStory

  var links: [Story.Link] {
    [staleReply, repeatedWrite ?? retry ?? emptyRequest].compactMap(\.self)
  }

  /// Whether a request went wrong, and if faults are named, through one of those or through none.
  private func isTouched(_ request: CapturedMessage) -> Bool {
    guard let exchange = FailedExchange(request, in: run) else { return false }
    let named: [Impact] = story.named.map(\.impact)
    return named.isEmpty || exchange.culprit(among: named) != nil
      || exchange.culprit(among: story.earlier) == nil
  }

  /// The observation that a client gave up on a request, and read its reply during the next operation on that
  /// connection.
  private var staleReply: Story.Link? {
    for node in story.failure.nodes where !run.isServer(node) {
      let calls: [CapturedRun.Call] = run.calls.filter { $0.node == node && $0.begins <= story.end }
      for (call, next) in zip(calls, calls.dropFirst()) where !call.hasSucceeded {
        guard let request = run.traffic(of: call).last, let reply = request.reply,
          reply.role == .ordinary,
          FailedExchange(request, in: run) == nil || isTouched(request),
          let read = reply.received, let end = call.ends, end < read,
          let successor = run.traffic(of: next).first(where: { $0.flow == request.flow }),
          next.hasSucceeded || next.id == calls.last?.id, let finish = next.ends, read < finish,
          finish < successor.reply?.received ?? run.end
            || successor.reply?.received?.event == read.event
        else { continue }
        return link(
          "\(NodeID(node)) gives up on a request, but keeps its connection, so the next meets the old reply",
          events: [
            (request.sent, "sends \(request.quoted(to: QuoteLength.inSentence))"),
            (end, "ends that operation without the reply"),
            (
              successor.sent,
              "sends \(successor.quoted(to: QuoteLength.inSentence)) on the same connection"
            ),
            (read, "reads \(reply.quoted(to: QuoteLength.inSentence)), the reply to the first"),
          ])
      }
    }
    return nil
  }

  /// The observation that the acknowledged request for a lost value lacks that value, while other requests have theirs.
  private var emptyRequest: Story.Link? {
    guard let datum = story.trail?.datum, !datum.isSpelled else { return nil }
    let others: [Datum] = run.calls.filter {
      $0.function == datum.call.function && $0.hasSucceeded && $0.id != datum.call.id
    }.prefix(Self.comparedData).compactMap { Datum(writtenBy: $0, in: run) }
    guard others.count == Self.comparedData, others.allSatisfy(\.isSpelled) else { return nil }
    let failed: Int = run.capture.flows.count {
      $0.key.client == datum.call.node && $0.key.token != nil && $0.number != datum.carrier.flow
        && (datum.call.begins...datum.carrier.sent).contains($0.history.opened)
    }
    return link(
      "the request that is acknowledged does not contain \(datum.name), unlike those of other operations"
        + (failed == 0
          ? "" : ". It follows \(StoryWords.count(failed, noun: "other attempt")) to connect"))
  }

  /// The observation that a retry made a server write twice.
  ///
  /// Of several such cases it reports the first whose second write followed the main suspected fault.
  private var repeatedWrite: Story.Link? {
    let start: Moment = story.named.first?.impact.moment ?? .boot
    guard let found = RepeatedWrite.all(in: story).first(where: { start < $0.write.sent })
    else { return nil }
    let first: CapturedMessage = found.tries[0]
    return link(
      "\(NodeID(first.sender)) retries a request, and \(NodeID(first.recipient)) sends "
        + "\(found.write.quoted(to: QuoteLength.inSentence)) twice",
      events: (found.tries + found.work).map { ($0.sent, story.words(for: $0)) })
  }

  /// All attempts of each request that a failed test had under way when the main suspected fault took effect.
  private var triesOfTest: [[CapturedMessage]] {
    guard story.calls.isEmpty, !story.failure.isLiveness, let node = story.failure.nodes.first,
      !run.isServer(node),
      let period = story.named.first?.impact.period
    else { return [] }
    let all: [CapturedMessage] = run.requests[node].filter { $0.received != nil }
    return all.prefix { $0.sent.instant <= period.upperBound }.suffix(Self.recentRequests)
      .filter { FailedExchange($0, in: run)?.period.overlaps(period) == true }
      .map { first in all.filter { first.sent <= $0.sent && $0.text == first.text } }
  }

  /// The timeline entries for what the server of a retried request sent to other servers about the ID in that request.
  private func work(on first: CapturedMessage, and second: CapturedMessage) -> [Step] {
    guard story.clue == nil, first.text == second.text, let start = first.received,
      let number = first.lastNumber
    else { return [] }
    return run.requests[first.recipient].lazy.filter {
      start < $0.sent && $0.role == .ordinary
        && ArraySlice($0.text.utf8).index(ofNumber: number) != nil
    }.prefix(Self.mostWork).map { ($0.sent, story.words(for: $0)) }
  }

  /// The requests of the transaction that a commit ends, without its bounds.
  private func statements(before commit: CapturedMessage) -> [CapturedMessage] {
    run.requests[commit.sender].filter { $0.flow == commit.flow && $0.sent < commit.sent }
      .reversed().prefix { !$0.beginsTransaction && !$0.isCommit }.reversed()
  }

  /// The observation that a client ran a transaction again whose commit the server had read; nil if the statements of
  /// the second transaction are of other kinds.
  private func repeatedTransaction(endedBy first: CapturedMessage, and second: CapturedMessage)
    -> Story.Link?
  {
    let (old, new): ([CapturedMessage], [CapturedMessage]) = (
      statements(before: first), statements(before: second)
    )
    guard !old.isEmpty, old.map(\.shape) == new.map(\.shape) else { return nil }
    let shown: [CapturedMessage] = [old + [first], new + [second]].flatMap {
      Array($0.suffix(Self.mostStatements))
    }
    return link(
      "\(NodeID(first.sender)) sends the same kinds of statement in a new transaction, although "
        + "\(NodeID(first.recipient)) has read the commit of the first",
      events: shown.map { ($0.sent, $0.exchange(to: QuoteLength.full)) })
  }

  /// The observation that a client resent a request although the server had read it, or resent it with other content.
  private var retry: Story.Link? {
    let sets: [[CapturedMessage]] =
      story.calls.map { Array(run.traffic(of: $0)) } + [story.clue?.requests ?? []] + triesOfTest
    for tries in sets.flatMap({ $0.grouped { "\($0.sender) \($0.shape)" } }) {
      for (first, second) in zip(tries, tries.dropFirst())
      where second.received != nil && first.sent < second.sent
        && isTouched(first)
        && (first.flow != second.flow || first.reply?.isError == true)
      {
        let isSame: Bool = first.bytes == second.bytes || first.text == second.text
        guard !isSame || first.received != nil && first.reply?.isError != true else { continue }
        if first.isCommit {
          // All commits look alike, so only the statements before them can show a retry.
          guard let link = repeatedTransaction(endedBy: first, and: second) else { continue }
          return link
        }
        let verdict: String =
          isSame
          ? "although \(NodeID(first.recipient)) has read it, so it arrives twice"
          : "but with other content: \(second.bytes.count) bytes, where the first had \(first.bytes.count)"
        return link(
          "\(NodeID(first.sender)) retries a request, \(verdict)",
          events: [first, second].map { ($0.sent, $0.exchange(to: QuoteLength.full)) }
            + work(on: first, and: second))
      }
    }
    return nil
  }
}

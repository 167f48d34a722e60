import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// Finds a request that went wrong, and that its client sent again.
struct RequestMishaps: Mechanism {
  /// How many of a test's last requests before the end of the fault may still have been under way.
  private static let recentRequests: Int = 16
  /// How many requests to other servers the failure report lists for a server that handled a client's retried request.
  private static let mostWork: Int = 6
  /// How many of the last statements of a repeated transaction the report lists, with its commit.
  private static let mostStatements: Int = 4

  let story: ServerStory

  var links: [Story.Link] {
    [repeatedWrite ?? retry].compactMap(\.self)
  }

  /// Whether a request went wrong, and if faults are named, through one of those or through none.
  private func isTouched(_ request: CapturedMessage) -> Bool {
    guard let exchange = FailedExchange(request, in: run) else { return false }
    let named: [Impact] = story.named
    return named.isEmpty || exchange.culprit(among: named) != nil
      || exchange.culprit(among: story.earlier) == nil
  }

  /// The observation that a retry made a server write twice.
  ///
  /// Of several such cases it reports the first whose second write followed the first named fault.
  private var repeatedWrite: Story.Link? {
    let start: Moment = story.named.first?.moment ?? .boot
    guard let found = RepeatedWrite.all(in: story).first(where: { start < $0.write.sent })
    else { return nil }
    let first: CapturedMessage = found.tries[0]
    return link(
      "\(NodeID(first.sender)) retries a request, and \(NodeID(first.recipient)) sends "
        + "\(found.write.quoted(to: QuoteLength.inSentence)) twice",
      events: (found.tries + found.work).map { ($0.sent, story.words(for: $0)) })
  }

  /// All attempts of each request that a failed test had under way when the first named fault took effect.
  private var triesOfTest: [[CapturedMessage]] {
    guard story.calls.isEmpty, !story.failure.isLiveness, let node = story.failure.nodes.first,
      !run.isServer(node),
      let period = story.named.first?.period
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

  /// The observation that a client resent a request although the server had read it.
  private var retry: Story.Link? {
    let sets: [[CapturedMessage]] =
      story.calls.map { Array(run.traffic(of: $0)) } + [story.clue?.requests ?? []] + triesOfTest
    for tries in sets.flatMap({ $0.grouped { "\($0.sender) \($0.shape)" } }) {
      for (first, second) in zip(tries, tries.dropFirst())
      where second.received != nil && first.sent < second.sent
        && isTouched(first)
        && (first.flow != second.flow || first.reply?.isError == true)
      {
        guard first.bytes == second.bytes || first.text == second.text, first.received != nil,
          first.reply?.isError != true
        else { continue }
        if first.isCommit {
          // All commits look alike, so only the statements before them can show a retry.
          guard let link = repeatedTransaction(endedBy: first, and: second) else { continue }
          return link
        }
        return link(
          "\(NodeID(first.sender)) retries a request, although \(NodeID(first.recipient)) has read it, so it "
            + "arrives twice",
          events: [first, second].map { ($0.sent, $0.exchange(to: QuoteLength.full)) }
            + work(on: first, and: second))
      }
    }
    return nil
  }
}

import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// A request that a test retried, and for which its server made the same write twice.
///
/// It points to the cause when a test fails at its final check, with an assertion that names no particular data.
struct RepeatedWrite {
  /// How many retried requests are examined; each takes a pass over the requests of its server.
  private static let mostRetried: Int = 64
  /// How many of a test's attempts at a retried request are shown from before its server first made the duplicated
  /// write.
  private static let attemptsShown: Int = 3
  /// How many of a server's requests to other servers are shown up to the first of its two duplicate writes.
  ///
  /// They include the check that should prevent a duplicate.
  private static let workBeforeFirst: Int = 4
  /// How many of a server's last requests to other servers are shown up to the second of its two duplicate writes.
  private static let workBeforeSecond: Int = 2

  /// A test's last attempts at a retried request before each of the two duplicate writes that its server made for it.
  let tries: [CapturedMessage]
  /// The requests that a server sent to other servers, such as its database, around the two duplicate writes that it
  /// made for a test's retried request.
  let work: [CapturedMessage]
  /// The two identical write requests, such as an `INSERT`, that a server sent because a test retried.
  let writes: [CapturedMessage]

  /// The repeated writes of a failed test; none if its last request failed, since that is then the likelier cause.
  static func all(in story: ServerStory) -> [RepeatedWrite] {
    let run: CapturedRun = story.run
    guard story.calls.isEmpty, story.clue == nil, !story.failure.isLiveness,
      let node = story.failure.nodes.first, !run.isServer(node)
    else { return [] }
    let own: [CapturedMessage] = run.requests[node].filter {
      story.failure.period.contains($0.sent.instant)
    }
    guard let last = own.last, FailedExchange(last, in: run) == nil else { return [] }
    return own.filter { $0.received != nil }.grouped { "\($0.recipient) \($0.text)" }
      .filter { $0.count > 1 }.prefix(Self.mostRetried).compactMap {
        RepeatedWrite(among: $0, in: run)
      }
  }

  /// Examines equal requests of a test; returns nil unless their server made one write twice for them.
  private init?(among all: [CapturedMessage], in run: CapturedRun) {
    guard let number = all[0].lastNumber else { return nil }
    // What follows a success is a new request.
    let retried: ArraySlice<CapturedMessage> = all.prefix(
      all.prefix { FailedExchange($0, in: run) != nil }.count + 1)
    // Tries may be served at once, so a request of their server belongs to no single one.
    let start: Moment = retried.compactMap(\.received).min() ?? run.end
    let end: Moment = retried.compactMap { $0.reply?.sent }.max() ?? start
    let asked: [CapturedMessage] = run.requests[all[0].recipient].filter {
      start < $0.sent && $0.sent < end && ArraySlice($0.text.utf8).index(ofNumber: number) != nil
    }
    guard
      let same = asked.filter({ Self.hasWritten($0, in: run) }).grouped(by: \.text)
        .first(where: { $0.count > 1 })
    else { return nil }
    let (first, second): (Moment, Moment) = (same[0].sent, same[1].sent)
    let read: [CapturedMessage] = retried.filter { $0.received ?? second < second }
    let early: [CapturedMessage] = read.filter { $0.received ?? first < first }
    guard read.count > 1 else { return nil }
    let between: [CapturedMessage] = asked.filter { first < $0.sent && $0.sent <= second }
    (tries, writes) = (
      early.suffix(Self.attemptsShown) + read.dropFirst(early.count).suffix(1), [same[0], same[1]]
    )
    work =
      asked.filter { $0.sent <= first }.suffix(Self.workBeforeFirst) + between.prefix(1)
      + between.dropFirst().suffix(Self.workBeforeSecond)
  }

  /// Whether a request is a write that took effect: it was read and not refused, and any transaction of it committed.
  private static func hasWritten(_ request: CapturedMessage, in run: CapturedRun) -> Bool {
    request.meaning.effect == .accumulates && run.completion(of: request) != nil
  }
}

extension CapturedRun {
  /// The request that made a write take effect: itself, or the commit of its transaction; nil if it had no effect.
  func completion(of request: CapturedMessage) -> CapturedMessage? {
    guard request.received != nil, request.reply?.isError != true else { return nil }
    let bounds: [CapturedMessage] = messages(on: capture.flows[request.flow]).filter {
      $0.meaning.bound != nil
    }
    guard bounds.last(where: { $0.sent <= request.sent })?.beginsTransaction == true else {
      return request
    }
    let end: CapturedMessage? = bounds.first { request.sent < $0.sent }
    return end?.isCommit == true && end?.received != nil ? end : nil
  }
}

extension CapturedMessage {
  /// The last run of digits in the message, which is usually the ID of what the message is about.
  var lastNumber: [UInt8]? {
    text.utf8.split { !$0.isDigit }.last.map(Array.init)
  }

  var beginsTransaction: Bool { meaning.bound == .begins }
  var isCommit: Bool { meaning.bound == .commits }
}

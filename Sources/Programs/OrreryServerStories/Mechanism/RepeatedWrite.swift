import Determinism
import OrreryCapture
import ProtocolKit

/// A request that a test has retried, and for which its server has made the same write twice.
///
/// It leads to the cause if a test fails at its final check, with an assertion that names nothing.
struct RepeatedWrite {
  /// Requests that have another effect each time.
  private static let verbs: [Substring] = [
    "INSERT", "POST", "RPUSH", "LPUSH", "INCR", "INCRBY", "XADD", "APPEND",
  ]

  /// The last tries before each of the two writes.
  let tries: [CapturedMessage]
  /// What their server asked of others around those writes.
  let work: [CapturedMessage]
  /// The second.
  let write: CapturedMessage

  /// None if the test's last request has failed, which then is the likelier cause.
  static func all(in story: ServerStory) -> [RepeatedWrite] {
    let run: CapturedRun = story.run
    guard story.calls.isEmpty, story.clue == nil, !story.failure.isSilence,
      let node = story.failure.nodes.first, !run.isServer(node)
    else { return [] }
    let own: [CapturedMessage] = run.requests[node].filter {
      story.failure.period.contains($0.sent.instant)
    }
    guard let last = own.last, Setback(last, in: run) == nil else { return [] }
    return own.filter { $0.received != nil }.grouped { "\($0.recipient) \($0.text)" }
      .filter { $0.count > 1 }.prefix(64).compactMap { RepeatedWrite(among: $0, in: run) }
  }

  private init?(among all: [CapturedMessage], in run: CapturedRun) {
    guard let number = all[0].lastNumber else { return nil }
    // What follows a success is a new request.
    let retried: ArraySlice<CapturedMessage> = all.prefix(
      all.prefix { Setback($0, in: run) != nil }.count + 1)
    // Tries may be served at once, so a request of their server belongs to no single one.
    let start: Moment = retried.compactMap(\.received).min() ?? run.end
    let end: Moment = retried.compactMap { $0.reply?.sent }.max() ?? start
    let asked: [CapturedMessage] = run.requests[all[0].recipient].filter {
      start < $0.sent && $0.sent < end && ArraySlice($0.text.utf8).place(ofNumber: number) != nil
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
    (tries, write) = (early.suffix(3) + read.dropFirst(early.count).suffix(1), same[1])
    work =
      asked.filter { $0.sent <= first }.suffix(4) + between.prefix(1)
      + between.dropFirst().suffix(2)
  }

  /// Whether it was read and not refused, and its transaction, if it has one, was committed.
  private static func hasWritten(_ request: CapturedMessage, in run: CapturedRun) -> Bool {
    guard verbs.contains(request.verb), request.received != nil, request.reply?.isError != true
    else { return false }
    let bounds: [CapturedMessage] = run.messages(on: run.capture.flows[request.flow]).filter {
      $0.isRequest && ["BEGIN", "MULTI", "COMMIT", "EXEC", "ROLLBACK", "DISCARD"].contains($0.verb)
    }
    guard ["BEGIN", "MULTI"].contains(bounds.last { $0.sent <= request.sent }?.verb) else {
      return true
    }
    let end: CapturedMessage? = bounds.first { request.sent < $0.sent }
    return ["COMMIT", "EXEC"].contains(end?.verb) && end?.received != nil
  }
}

extension CapturedMessage {
  /// Its last digits, which are usually the ID of what it is about.
  var lastNumber: [UInt8]? {
    text.utf8.split { !(48...57).contains($0) }.last.map(Array.init)
  }

  fileprivate var verb: Substring { text.prefix(16).uppercased().prefix(while: \.isLetter) }
}

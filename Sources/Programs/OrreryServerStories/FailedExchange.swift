import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// A request or a connection that went wrong: unread, unanswered, refused, slow, or answered with an error.
struct FailedExchange {
  /// How long an unused connection must last for a close without an error to count as a connect timeout.
  ///
  /// A port probe closes sooner.
  private static let longestConnect: Nanoseconds = .seconds(1)
  /// How many of a connection's last requests are checked for failure.
  ///
  /// Of its earlier requests that got error replies, as many of the first and of the last are checked too.
  private static let examined: Int = 4
  /// An exchange that takes longer than this counts as failed, since clients commonly time out after a few seconds.
  private static let slow: Nanoseconds = .seconds(2)

  let flow: CapturedFlow
  /// The request that went wrong; nil if the connection failed while no request was under way.
  let request: CapturedMessage?
  /// When the request was sent, or when the connection was opened or found broken.
  let moment: Moment
  /// The time from when the request was sent, or the connection was opened or found broken, until the sender knew the
  /// outcome or the run ended.
  let period: ClosedRange<Instant>
  /// The last time at which the connection worked before this request or connection failed.
  private let since: Instant

  /// Examines the request and reply that a message belongs to; returns nil if nothing was wrong with them.
  init?(_ message: CapturedMessage, in run: CapturedRun) {
    let first: CapturedMessage = message.request ?? message
    let last: CapturedMessage = first.reply ?? first
    flow = run.capture.flows[first.flow]
    let awaitsReply: Bool = first.isRequest && first.reply == nil && first.role != .oneWay
    let later: [CapturedMessage] = run.messages(on: flow)
    // Without a decoder, a request that others follow need not have a reply.
    let isUnanswered: Bool = awaitsReply && (first.role != .opaque || later.last === first)
    let end: Instant =
      (isUnanswered ? nil : last.received?.instant) ?? run.life(of: flow).upperBound
    (request, moment) = (first, first.sent)
    period = moment.instant...max(moment.instant, end)
    let isStruck: Bool = flow.history.strikes.contains { [period] in
      period.contains($0.moment.instant)
    }
    guard
      isUnanswered || last.received == nil || last.isError || isStruck
        || end - moment.instant > Self.slow
    else { return nil }
    since =
      (later.last { $0.received ?? first.sent < first.sent }?.sent ?? flow.history.opened).instant
  }

  /// Examines a connection; returns nil unless it broke between requests, or never carried a byte.
  init?(of flow: CapturedFlow, in run: CapturedRun) {
    let life: ClosedRange<Instant> = run.life(of: flow)
    guard let end = flow.history.end else { return nil }
    (self.flow, request) = (flow, nil)
    if let last = run.messages(on: flow).last {
      guard let reported = flow.history.reported, !last.isRequest, last.received != nil else {
        return nil
      }
      (moment, period, since) = (reported, reported.instant...reported.instant, last.sent.instant)
    } else {
      guard end.error != 0 || life.upperBound - life.lowerBound > Self.longestConnect else {
        return nil
      }
      // A connection that has been made, as for a pool, fails only when it is used.
      let use: Moment? = flow.history.isEstablished ? flow.history.reported : nil
      (moment, period, since) = (use ?? flow.history.opened, life, life.lowerBound)
    }
  }

  /// The failed exchanges on the connections that a node opened, within a period of the run and in order.
  static func all(of node: Int, in run: CapturedRun, within span: ClosedRange<Instant>)
    -> [FailedExchange]
  {
    let own: [CapturedFlow] = run.capture.flows.filter {
      $0.key.client == node && $0.key.token != nil && run.life(of: $0).overlaps(span)
    }
    return own.flatMap { flow -> [FailedExchange?] in
      // What breaks a connection shows in its last requests, and an error may come at any time.
      let requests: [CapturedMessage] = run.messages(on: flow).filter(\.isRequest)
      let odd: [CapturedMessage] = requests.dropLast(Self.examined).filter {
        $0.reply?.isError == true && span.contains($0.sent.instant)
      }
      return [FailedExchange(of: flow, in: run)]
        + (odd.prefix(Self.examined) + odd.dropFirst(Self.examined).suffix(Self.examined)
        + requests.suffix(Self.examined)).map {
          FailedExchange($0, in: run)
        }
    }.compactMap(\.self).filter { $0.moment.event > 0 && $0.period.overlaps(span) }
      .sorted { $0.moment < $1.moment }
  }

  /// The fault that most likely made this exchange fail.
  ///
  /// The first choice is a fault that struck the connection. The second is one that ended a process at either end since
  /// the connection last worked, and the third is one that was in effect at the time.
  func culprit(among impacts: [Impact]) -> Impact? {
    let near: [Impact] = impacts.filter {
      $0.bears(on: flow) && $0.period.lowerBound <= period.upperBound
    }
    let struck: Impact? = near.last { impact in
      impact.hits.contains {
        $0.flow == flow.number && (since...period.upperBound).contains($0.moment.instant)
      }
    }
    let others: [Impact] = near.filter { !$0.isOfConnections }
    return struck ?? others.first { $0.stops && since <= $0.period.upperBound }
      ?? others.first { $0.period.overlaps(period) }
      // A server needs a while to start.
      ?? others.last { $0.stops && request == nil }
  }

  /// The failed exchange as a clause, with quotes of at most `length` characters.
  func words(to length: Int) -> String {
    let (client, server): (NodeID, NodeID) = (NodeID(flow.key.client), NodeID(flow.key.server))
    let errors: [(number: Int32, name: String)] = [
      (32, "EPIPE"), (104, "ECONNRESET"), (110, "ETIMEDOUT"), (111, "ECONNREFUSED"),
    ]
    let error: String? = errors.first { $0.number == flow.history.end?.error }?.name
    guard let request else {
      let verb: String = moment == flow.history.opened ? "connects" : "uses its connection"
      let end: String =
        flow.history.isEstablished ? "neither side sends anything on that connection" : "gives up"
      return "\(client) \(verb) to \(server):\(flow.key.ports[1]), and "
        + (error.map { "gets \($0)" } ?? end)
    }
    let ending: String? = request.reply?.received == nil ? error : nil
    return "\(NodeID(request.sender)) sends \(request.address) \(request.exchange(to: length))"
      + (ending.map { "; the connection ends with \($0)" } ?? "")
  }
}

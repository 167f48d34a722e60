import Determinism
import OrreryCapture
import ProtocolKit
import Reporting

/// Reports what an application did once the deciding fault had made one of its own requests fail.
///
/// The application is a server that calls another role, or a test program that contains it.
struct ApplicationConduct: Mechanism {
  /// A node that stays away from a server for less than this may only not have needed it yet.
  private static let leastSilence: Nanoseconds = .milliseconds(100)

  let story: ServerStory

  var links: [Story.Link] {
    guard let exchange = story.struckExchange else { return [] }
    return [
      repeatedWrite(after: exchange) ?? hiddenError(of: exchange), abandonment(after: exchange),
    ].compactMap(\.self)
  }

  /// The requests that the node of a failed exchange sent to the same server until the failure showed.
  private func requests(beside exchange: FailedExchange) -> [CapturedMessage] {
    run.requests[exchange.flow.key.client].filter {
      $0.recipient == exchange.flow.key.server && $0.sent <= story.end
    }
  }

  private func step(_ request: CapturedMessage) -> Step {
    (request.sent, story.words(for: request))
  }

  private func step(_ exchange: FailedExchange) -> Step {
    (exchange.moment, exchange.words(to: QuoteLength.full))
  }

  /// The observation that a write took effect, its reply was lost, and the next write is the same one again.
  private func repeatedWrite(after exchange: FailedExchange) -> Story.Link? {
    guard let failed = exchange.request, failed.reply?.isError == false else { return nil }
    let writes: [CapturedMessage] = requests(beside: exchange).filter {
      RepeatedWrite.hasWritten($0, in: run)
    }
    let own: [CapturedMessage] = run.messages(on: exchange.flow).filter {
      $0.isRequest && $0.sent <= failed.sent
    }
    // The failed request is the write itself, or the commit of its transaction.
    let unit: ArraySlice<CapturedMessage> =
      failed.isCommit
      ? own[(own.lastIndex(where: \.beginsTransaction) ?? own.endIndex - 1)...] : own.suffix(1)
    guard let second = writes.first(where: { failed.sent < $0.sent }),
      let first = writes.last(where: { write in
        write.text == second.text && unit.contains { $0 === write }
      })
    else { return nil }
    return link(
      "\(NodeID(failed.sender)) does not learn that its write has taken effect, and sends it again, so "
        + "\(NodeID(failed.recipient)) receives it twice",
      events: (first === failed ? [] : [step(first)]) + [step(exchange), step(second)])
  }

  /// The observation that a server reported success to its caller although a request for that had failed for good.
  private func hiddenError(of exchange: FailedExchange) -> Story.Link? {
    let node: Int = exchange.flow.key.client
    guard
      let call = run.capture.messages.last(where: { call in
        call.isRequest && call.recipient == node
          && call.received.map { $0 <= exchange.moment } == true
          && call.reply.map {
            exchange.period.upperBound <= $0.sent.instant && exchange.moment <= $0.sent
          } == true
      }),
      let answer = call.reply, !answer.isError, !answer.text.lowercased().contains("error"),
      answer.sent <= story.end,
      !run.requests[node].contains(where: {
        run.role(of: $0.recipient) == run.role(of: exchange.flow.key.server)
          && exchange.moment < $0.sent && $0.sent < answer.sent && $0.reply?.received != nil
          && $0.reply?.isError == false
          && (exchange.request?.shape ?? $0.shape) == $0.shape
      })
    else { return nil }
    return link(
      "\(NodeID(node)) answers without an error, although its own request to \(NodeID(exchange.flow.key.server)) "
        + "has failed and it has not repeated that with success",
      events: [step(call), step(exchange)])
  }

  /// The observation that a server never reaches the other server again, with what it last sent there.
  private func abandonment(after exchange: FailedExchange) -> Story.Link? {
    let (node, server): (Int, Int) = (exchange.flow.key.client, exchange.flow.key.server)
    let since: Instant = exchange.period.upperBound
    let isReconnected: Bool = run.capture.flows.contains {
      $0.key.client == node && $0.key.server == server && exchange.moment < $0.history.opened
        && $0.history.opened <= story.end
    }
    let hasFailedCaller: Bool = run.capture.messages.contains {
      $0.isRequest && $0.recipient == node && since < $0.sent.instant && $0.sent <= story.end
        && $0.reply?.isError == true
    }
    guard hasFailedCaller || since + Self.leastSilence < story.end.instant, !isReconnected,
      exchange.flow.history.end != nil,
      !requests(beside: exchange).contains(where: {
        exchange.moment < $0.sent && $0.received != nil
      })
    else { return nil }
    return link(
      "\(NodeID(node)) never connects to \(NodeID(server)) again after that connection has ended, and no further "
        + "request of it arrives there until \(time(story.end))",
      events: [step(exchange)])
  }
}

extension ServerStory {
  /// The first request or connection of an application that the deciding fault has made fail; nil if there is none.
  var struckExchange: FailedExchange? {
    guard let impact = named.first, impact.moment <= end else { return nil }
    let callers: [Int] = run.applications + [failure.test?.node].compactMap(\.self)
    let earlier: [Impact] = earlier
    for node in callers {
      let own: [FailedExchange] = FailedExchange.all(
        of: node, in: run, within: impact.moment.instant...end.instant)
      let struck: FailedExchange? = own.prefix(Self.mostTracedExchanges).first {
        run.isCall($0.flow) && !$0.hasGoodReply && $0.culprit(among: earlier)?.entry == impact.entry
      }
      if let struck { return struck }
    }
    return nil
  }
}

extension FailedExchange {
  /// Whether the sender got its answer all the same, late or just before the connection broke.
  fileprivate var hasGoodReply: Bool {
    request?.reply.map { $0.received != nil && !$0.isError } == true
  }
}

import Determinism
import OrreryBase
import OrreryCapture
import ProtocolKit
import Reporting

/// A request that its server read after the client's end of the connection had closed, and after a later request.
struct LateRequest {
  /// How many requests are shown of those that overtook a late one: the first, and the last before it.
  private static let shownOvertakers: (first: Int, last: Int) = (1, 2)

  let request: CapturedMessage
  /// When the client closed the connection, or its kernel ended it.
  let closed: Moment
  let read: Moment
  /// Later requests of the same client that the server read before this one.
  let overtakers: [CapturedMessage]

  /// Those that were read while an operation that shows the violation was changing data, or else, if there is none,
  /// in the period of the failure; the last comes first.
  static func all(in run: CapturedRun, during calls: [CapturedRun.Call], of failure: Failure)
    -> [LateRequest]
  {
    guard !failure.isLiveness else { return [] }
    let all: [LateRequest] = run.capture.flows.flatMap { flow in
      run.messages(on: flow).compactMap { LateRequest($0, on: flow, in: run) }
    }
    let during: [LateRequest] = all.filter { late in
      calls.contains { call in
        call.begins <= late.read && late.read <= call.ends ?? run.end
          && run.traffic(of: call).contains { $0.mayChangeData }
      }
    }
    let near: [LateRequest] =
      during.isEmpty ? all.filter { failure.period.contains($0.read.instant) } : during
    return near.sorted { $1.read < $0.read }
  }

  private init?(_ request: CapturedMessage, on flow: CapturedFlow, in run: CapturedRun) {
    guard request.isRequest, let read = request.received, let closed = flow.history.end?.moment,
      closed < read, request.mayChangeData
    else { return nil }
    let own: [CapturedMessage] = run.requests[request.sender]
    let later: [CapturedMessage] = own[own.partitioningIndex { closed < $0.sent }...]
      .prefix { $0.sent < read }
      .filter {
        $0.recipient == request.recipient && $0.received ?? read < read && $0.mayChangeData
      }
    guard !later.isEmpty else { return nil }
    let (first, last): (Int, Int) = Self.shownOvertakers
    (self.request, self.closed, self.read) = (request, closed, read)
    overtakers = later.prefix(first) + later.dropFirst(first).suffix(last)
  }
}

extension CapturedMessage {
  var mayChangeData: Bool { meaning.effect.mayWrite }
}

/// Finds a request that took effect out of order, after its client had given up on it.
struct LateArrival: Mechanism {
  let story: ServerStory

  var links: [Story.Link] {
    guard let late = story.lateRequests.first(where: isTouched) else { return [] }
    let (client, server): (NodeID, NodeID) = (
      NodeID(late.request.sender), NodeID(late.request.recipient)
    )
    let quoted: String = late.request.quoted(to: QuoteLength.inSentence)
    let reply: String? = late.request.reply.map {
      ", and answers \($0.quoted(to: QuoteLength.inSentence))"
    }
    let own: [Step] = [
      (late.request.sent, "\(client) sends \(late.request.address) \(quoted)"),
      (late.closed, "\(client)'s end of that connection closes"),
      (late.read, "\(server) reads the first request only now\(reply ?? "")"),
    ]
    return [
      link(
        "\(server) reads \(quoted) after \(client) has given up on it, and after later requests of \(client)",
        events: own + late.overtakers.map { ($0.sent, story.words(for: $0)) })
    ]
  }

  /// Whether a named fault has delayed it, or no fault is named.
  private func isTouched(_ late: LateRequest) -> Bool {
    story.named.isEmpty
      || FailedExchange(late.request, in: run)?.culprit(among: story.named.map(\.impact)) != nil
  }
}

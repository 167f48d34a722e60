import Determinism
import Exploration
import OrreryCapture
import ProtocolKit

/// What a stuck client waits for at its server, and who has put that there: the holder of a lock, or a wait cycle.
///
/// It follows the name in a client's last request back to the exchange that introduced or last took that name.
struct Contention: Mechanism {
  private static let longestChain: Int = 4

  let story: ServerStory

  var links: [Story.Link] {
    guard let node = story.failure.nodes.first, story.failure.isSilence || hasTimedOut(node),
      story.failure.waits.allSatisfy({ $0.stalls.allSatisfy { !$0.flow.isDropped } })
    else { return [] }
    let end: Moment = story.failure.waits.first?.survey.moment ?? story.end
    var (wait, events, chain): (CapturedMessage?, [Step], [String]) = (
      wait(among: run.requests[node].filter { $0.sent < end }), [], []
    )
    var known: Set<Int> = []
    while let request = wait, chain.count < Self.longestChain,
      known.insert(request.sent.serial).inserted,
      let name = request.firstChild ?? request.subject,
      let origin = origin(of: name, before: request)
    {
      let (waiter, owner): (NodeID, NodeID) = (NodeID(request.sender), NodeID(origin.sender))
      let isUnread: Bool = origin.reply?.received == nil
      chain.append(
        "\(waiter) waits on `\(name.suffix(24))`, which comes from "
          + (waiter == owner ? "a request of its own" : "a request of \(owner)")
          + (isUnread ? " whose reply it never read" : ""))
      events += [origin, request].map { ($0.sent, story.words(for: $0)) }
      let next: CapturedMessage? = self.wait(
        among: run.requests[origin.sender].filter { origin.sent < $0.sent && $0.sent < end })
      wait = isUnread || next?.isWatch != true ? nil : next
      if wait == nil { events += sequel(of: origin) }
    }
    guard !chain.isEmpty else { return [] }
    let cycle: String =
      wait.map { known.contains($0.sent.serial) && chain.count > 1 } == true
      ? ". That is a cycle" : ""
    let lines: [Step] = events.grouped { [$0.moment.event, $0.moment.serial] }.map { $0[0] }
    return [link(chain.joined(separator: "; ") + cycle, events: lines.suffix(8))]
  }

  /// Whether a test that has failed had been watching something for long.
  private func hasTimedOut(_ node: Int) -> Bool {
    guard story.calls.isEmpty, let watch = run.requests[node].last(where: \.isWatch) else {
      return false
    }
    return watch.sent.instant + .seconds(10) < story.end.instant
  }

  private func wait(among requests: [CapturedMessage]) -> CapturedMessage? {
    requests.last { $0.isWatch && $0.reply?.received != nil } ?? requests.suffix(8).last {
      $0.firstChild != nil
    } ?? requests.last { $0.subject != nil }
  }

  /// The request that a name first answered; or else the last like the waiting one that was answered otherwise.
  private func origin(of name: Substring, before request: CapturedMessage) -> CapturedMessage? {
    guard let refusal = request.reply, refusal.received != nil, !refusal.isError else { return nil }
    let bytes: [UInt8] = Array(name.utf8)
    let mentions: [CapturedMessage] = run.capture.messages.filter {
      $0.sent < request.sent && $0.bytes.place(of: bytes) != nil
    }
    if let first = mentions.first, !first.isRequest, request.isWatch || request.firstChild != nil {
      // A server may list a name before its reply to the creator has left, and that may never leave.
      return mentions.first { $0.request != nil && $0.text.hasSuffix("/" + name) }?.request
    }
    guard !request.text.contains(" /"),
      run.calls.contains(where: { ["acquire", "inc", "lead"].contains($0.function) })
    else {
      return nil
    }
    return mentions.last {
      $0.isRequest && $0.shape == request.shape && $0.reply?.text ?? refusal.text != refusal.text
    }
  }

  /// What the owner sent next.
  private func sequel(of origin: CapturedMessage) -> [Step] {
    run.requests[origin.sender].lazy.filter { origin.sent < $0.sent }.prefix(5)
      .map { ($0.sent, story.words(for: $0)) }
  }
}

extension CapturedMessage {
  fileprivate var isWatch: Bool { text.hasSuffix(" watch") }

  /// The oldest znode in the reply to a listing, which holds a lock that its contenders poll.
  fileprivate var firstChild: Substring? {
    guard text.hasPrefix("getChildren ") else { return nil }
    return reply?.text.split(separator: " ").dropFirst(2).first
  }

  /// The key that it is about, or the last part of its path; nil unless it is decoded.
  fileprivate var subject: Substring? {
    guard role == .ordinary else { return nil }
    let words: [Substring] = text.prefix(400).split(separator: " ")
    let key: Substring? = words.first { $0.hasPrefix("/") } ?? words.dropFirst().first
    return key?.split { "/,".contains($0) }.last.flatMap { $0.count > 3 ? $0 : nil }
  }
}

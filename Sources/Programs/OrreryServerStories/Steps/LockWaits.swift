import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit

/// Finds what a stuck client waits for at its server, and who put it there: the holder of a lock, or a cycle of waits.
///
/// It follows the key in a client's last request back to the exchange that created or last acquired that key.
struct LockWaits {
  /// How long after setting its last watch on a key a test must fail to count as having timed out waiting.
  private static let longWatch: Nanoseconds = .seconds(10)
  /// Among how many of a client's last requests a listing of a lock's znodes must be to count as polling for the lock.
  private static let recentRequests: Int = 8
  /// How many further requests of the lock's holder are shown, to reveal why it does not release the lock.
  private static let ownerRequests: Int = 5
  /// How long a chain of clients that wait for one another is followed.
  private static let longestChain: Int = 4

  /// Each waiting request, and the one that has made what it waits for.
  private(set) var chain: [CapturedMessage] = []
  /// What the last holder has sent after that.
  private(set) var followUp: [CapturedMessage] = []
  private let story: ServerStory

  private var run: CapturedRun { story.run }

  init(in story: ServerStory) {
    self.story = story
    guard let node = story.failure.nodes.first, story.failure.isLiveness || hasTimedOut(node),
      story.failure.waits.allSatisfy({ $0.stuckConnections.allSatisfy { !$0.flow.isDropped } })
    else { return }
    let end: Moment = story.failure.waits.first?.survey.moment ?? story.end
    var next: CapturedMessage? = wait(among: run.requests[node].filter { $0.sent < end })
    while let request = next, chain.count < 2 * Self.longestChain,
      !chain.contains(where: { $0 === request }),
      let name = request.firstChild ?? request.subject,
      let origin = origin(of: name, before: request), !isNotified(after: request, about: name)
    {
      let later: [CapturedMessage] = run.requests[origin.sender].filter {
        origin.sent < $0.sent && $0.sent < end
      }
      (chain, followUp) = (chain + [request, origin], Array(later.prefix(Self.ownerRequests)))
      next =
        origin.reply?.received == nil ? nil : wait(among: later).flatMap { $0.setsWatch ? $0 : nil }
    }
  }

  /// Whether the sender of a watch has read the notification for it.
  private func isNotified(after request: CapturedMessage, about name: Substring) -> Bool {
    guard request.setsWatch, let reply = request.reply else { return false }
    return run.messages(on: run.capture.flows[request.flow]).contains {
      !$0.isRequest && $0.request == nil && reply.sent < $0.sent && $0.received != nil
        && $0.bytes.place(of: Array(name.utf8)) != nil
    }
  }

  /// Whether a failed test had been watching a key for so long that it probably ran into a timeout.
  private func hasTimedOut(_ node: Int) -> Bool {
    guard story.calls.isEmpty, let watch = run.requests[node].last(where: \.setsWatch) else {
      return false
    }
    return watch.sent.instant + Self.longWatch < story.end.instant
  }

  /// The request by which a client waits: its last answered watch, a recent listing of a lock, or its last request with
  /// a key.
  private func wait(among requests: [CapturedMessage]) -> CapturedMessage? {
    requests.last { $0.setsWatch && $0.reply?.received != nil } ?? requests.suffix(
      Self.recentRequests
    ).last {
      $0.firstChild != nil
    } ?? requests.last { $0.subject != nil }
  }

  /// The earlier request that created or acquired the key `name`, such as a lock, on which `request` waits.
  ///
  /// For a watch or a listing, that is the request whose reply has a path that ends in the name. Otherwise it is the
  /// last request like the waiting one that got a different reply, such as the `SET NX` that took a lock.
  private func origin(of name: Substring, before request: CapturedMessage) -> CapturedMessage? {
    guard let refusal = request.reply, refusal.received != nil, !refusal.isError else { return nil }
    let bytes: [UInt8] = Array(name.utf8)
    let mentions: [CapturedMessage] = run.capture.messages.filter {
      $0.sent < request.sent && $0.bytes.place(of: bytes) != nil
    }
    if let first = mentions.first, !first.isRequest, request.setsWatch || request.firstChild != nil
    {
      // A server may list a name before its reply to the creator has left, and that may never leave.
      return mentions.first { $0.request != nil && $0.key?.hasSuffix("/" + name) == true }?.request
    }
    guard request.key?.hasPrefix("/") != true,
      run.calls.contains(where: { ["acquire", "inc", "lead"].contains($0.function) })
    else {
      return nil
    }
    return mentions.last {
      $0.isRequest && $0.shape == request.shape && $0.reply?.text ?? refusal.text != refusal.text
    }
  }
}

extension CapturedMessage {
  /// For a ZooKeeper listing, the oldest child in its reply.
  ///
  /// That znode holds the lock which the other clients poll.
  fileprivate var firstChild: Substring? {
    operation == "getChildren" ? reply?.key.map { $0[...] } : nil
  }

  /// The key that the request is about, or the last part of its path; nil if the request is not decoded.
  fileprivate var subject: Substring? {
    guard role == .ordinary else { return nil }
    // A call of gRPC has its path as its operation.
    let name: String? = operation?.hasPrefix("/") == true ? operation : key
    // A shorter name would be found by chance in the bytes of other messages.
    let fewestCharacters: Int = 4
    return name?.split { "/,".contains($0) }.last.flatMap {
      $0.count >= fewestCharacters ? $0 : nil
    }
  }
}

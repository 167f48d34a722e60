import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// Tells which replicas can have received and synced a write by the time it was acknowledged.
///
/// It uses only the order of messages and syncs, so it holds for any protocol, and gives an upper bound.
struct ReplicaReach: Mechanism {
  let story: ServerStory

  var links: [Story.Link] {
    guard let trail = story.trail, trail.datum.call.hasSucceeded, !story.failure.isLiveness,
      !run.isAboutDuplicate
    else { return [] }
    let replicas: [Int] = (0..<run.requests.count).filter {
      run.role(of: $0) == run.role(of: trail.server)
    }
    // Another server may relay it.
    let traffic: [CapturedMessage] = run.capture.messages.filter {
      run.isServer($0.sender) && run.isServer($0.recipient)
    }
    guard
      traffic.contains(where: { replicas.contains($0.sender) && replicas.contains($0.recipient) })
    else { return [] }
    let acknowledgement: Moment = trail.service.upperBound
    var informed: [Int: Moment] = [trail.server: trail.service.lowerBound]
    // The client may have sent it to several.
    for request in run.traffic(of: trail.datum.call) where trail.datum.isIn(request) {
      guard let read = request.received, read < informed[request.recipient] ?? acknowledgement
      else { continue }
      informed[request.recipient] = read
    }
    for message in traffic where informed[message.sender] ?? acknowledgement < message.sent {
      guard let read = message.received, read < informed[message.recipient] ?? acknowledgement
      else { continue }
      informed[message.recipient] = read
    }
    let clauses: [String] = replicas.grouped {
      state(of: $0, informed: informed[$0], by: acknowledgement)
    }.map {
      Sentence.list($0.map { "\(NodeID($0))" }) + " "
        + state(of: $0[0], informed: informed[$0[0]], by: acknowledgement)
    }
    return [
      link(
        "when \(NodeID(trail.server)) acknowledges \(trail.datum.name) at \(time(acknowledgement)), "
          + clauses.joined(separator: "; "))
    ]
  }

  /// A clause that says whether a replica can have received a client's write by the moment `end`, and whether it can
  /// have synced it to disk.
  ///
  /// `informed` is the earliest moment at which it can have had the write; nil if it cannot have had it.
  private func state(of node: Int, informed: Moment?, by end: Moment) -> String {
    guard let informed else { return "cannot have received it" }
    let operations: [CapturedDisk.Operation] = run.capture.disk(of: node).operations.filter {
      informed < $0.moment && $0.moment < end
    }
    let hasSynced: Bool = operations.drop { $0.kind != .beginSync }.contains { $0.kind == .sync }
    return hasSynced ? "may have synced it" : "may have it, but cannot have synced it"
  }
}

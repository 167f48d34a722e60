import Consensus
import Determinism
import ProtocolKit

/// A replica's side of the coordination service: one question at a time, asked until it is answered.
///
/// Commands need no session: each names the version that it replaces, so it happens once at the most.
struct DirectoryClient: Sendable {
  /// A question under way.
  struct Call: Sendable {
    /// What is to be entered; nil if it only asks who leads.
    let claim: Directory.Command?
    let shard: UInt64
    /// When it was asked first: whatever comes of it happened later.
    let askedAt: LocalTime
    var request: RequestID
  }

  /// An answer, with what was asked.
  struct Answer: Sendable {
    let tenure: Tenure?
    let claim: Tenure?
    let askedAt: LocalTime

    /// Whether the entry is the one that was to be made.
    var isClaimed: Bool { claim != nil && tenure == claim }
  }

  private let servers: Membership
  private var server: NodeID
  private var requests: RequestCounter
  private var call: Call?
  private var timeout: AdaptiveTimeout

  init(servers: Membership, of node: NodeID, incarnation: Int, timeout: Nanoseconds) {
    self.timeout = AdaptiveTimeout(atLeast: timeout)
    self.servers = servers
    server = servers.wrapping(node.denseIndex)
    requests = RequestCounter(incarnation: incarnation)
  }

  /// Whether it waits for an answer.
  var isBusy: Bool { call != nil }

  /// Asks who leads a shard, or enters it.
  mutating func ask(
    about shard: UInt64, entering claim: Directory.Command? = nil,
    _ effects: inout Effects<ReplicationMessage>
  ) {
    precondition(call == nil, "a replica asks the coordination service one thing at a time")
    call = Call(claim: claim, shard: shard, askedAt: effects.now, request: requests.next())
    send(&effects)
  }

  /// Asks another server the same.
  mutating func askAgain(_ effects: inout Effects<ReplicationMessage>) {
    server = servers.choose(effects.choose())
    call?.request = requests.next()
    send(&effects)
  }

  private mutating func send(_ effects: inout Effects<ReplicationMessage>) {
    guard let call else { return }
    timeout.begin(attempt: call.request.number, at: effects.now)
    effects.setTimer(Replica.Timer.call, after: timeout.span)
    let body: ServiceRequest<Directory>.Body =
      call.claim.map { .command(.none, sequence: 0, $0) } ?? .query(.init(shard: call.shard))
    effects.send(.directory(.request(ServiceRequest(id: call.request, body: body))), to: server)
  }

  /// Understands an answer; nil if it is none to what was asked last.
  mutating func hear(
    _ reply: ServiceReply<Directory>, _ effects: inout Effects<ReplicationMessage>
  ) -> Answer? {
    if case .response = reply.body { timeout.hear(attempt: reply.id.number, at: effects.now) }
    guard let call, reply.id == call.request else { return nil }
    switch reply.body {
    case .response(let response):
      self.call = nil
      effects.cancelTimer(Replica.Timer.call)
      return Answer(tenure: response.tenure, claim: call.claim?.tenure, askedAt: call.askedAt)
    case .notLeader(let hint):
      if let hint, hint != server {
        server = hint
        self.call?.request = requests.next()
        send(&effects)
      } else {
        effects.setTimer(Replica.Timer.call, after: timeout.span / 5)
      }
      return nil
    case .sessionOpened, .sessionExpired: return nil
    }
  }
}

import Determinism
import ProtocolKit

/// The rules about how a server reacts to what it has received, on its own clock.
struct InputRules: Sendable {
  /// The step that is being judged.
  var step: MachineStep<ExtensionRules.Server.Message> = MachineStep(.start, at: NodeID(0))
  /// When each server last accepted a leader's message.
  private var followed: MemberMap<LocalTime?>
  /// When a leader last got an append reply from a follower, and when any sign of life.
  private var contacts: MemberMap<MemberMap<(reply: LocalTime, any: LocalTime)>>

  init(members: Membership) {
    let start = LocalTime(nanoseconds: 0)
    followed = MemberMap(repeating: nil, of: members)
    contacts = MemberMap(repeating: MemberMap(repeating: (start, start), of: members), of: members)
  }

  /// Judges one event; `before` is the server as it was until then.
  mutating func judge(
    _ server: ExtensionRules.Server, before: ExtensionRules.Ghost,
    by keeper: inout ExtensionRules.Keeper
  ) throws(InvariantViolation) {
    if server.isLeading, !before.isLeader {
      contacts[server.id] = MemberMap(
        repeating: (step.now, step.now), of: server.configuration.members)
    }
    if case .message(let message, let sender) = step.input {
      try judge(message, from: sender, at: server, termBefore: before.term, by: &keeper)
    } else if case .timer(let timer) = step.input, before.isLeader, server.features.checkQuorum,
      ExtensionRules.Server.Timer(rawValue: timer.rawValue) == .heartbeat
    {
      try checkQuorum(of: server, in: before.seats, by: &keeper)
    }
    if before.isLeader, server.isLeading, let earlier = before.seats, let seats = server.seats {
      let demoted = (earlier.voters & seats.staging) - seats.replaced
      if !demoted.isEmpty { try checkDemotion(of: demoted, to: seats, at: server, by: &keeper) }
    }
  }

  /// A message for an earlier disk, and most messages of the extensions, oblige a server to nothing.
  @inline(__always)
  private mutating func judge(
    _ message: ExtensionRules.Server.Message, from sender: NodeID,
    at server: ExtensionRules.Server, termBefore: RaftTerm, by keeper: inout ExtensionRules.Keeper
  ) throws(InvariantViolation) {
    let (node, now): (NodeID, LocalTime) = (server.id, step.now)
    var told: RaftTerm = .zero
    switch message {
    case .append(let append) where append.addressee == server.generation:
      told = append.term
      if told == server.term { followed[node] = now }
    case .snapshot(let part) where part.addressee == server.generation:
      told = part.term
      if told == server.term { followed[node] = now }
    case .appendReply(let reply):
      told = reply.term
      if told == server.term { contacts[node][sender] = (now, now) }
    case .voteReply(let term, _): told = term
    case .preVoteReply(let term, let isGranted): if !isGranted { told = term }
    case .chunkWanted(let term, _, _): (told, contacts[node][sender].any) = (term, now)
    case .requestVote(let request):
      guard server.features.leaseReads, !request.isTransfer, let since = followed[node],
        now - since < server.configuration.electionTimeout
      else { return }
      try keeper.require(
        .leasePromise, that: server.term == termBefore,
        otherwise: "a server joined an election while a lease may rest on it",
        detail: """
          \(node) enters term \(server.term) for \(sender), \(now - since) after it last followed a \
          leader
          """)
    case .append, .snapshot, .request, .reply, .preVote, .timeoutNow, .readIndex, .readIndexReply,
      .wiped, .change:
      return
    }
    guard told > termBefore else { return }
    try keeper.require(
      .termAdoption, that: server.term >= told, otherwise: "a server ignored a later term",
      detail: "\(node) stays in term \(server.term), but \(sender) told it of \(told)")
  }

  private func checkDemotion(
    of demoted: ServerSet, to seats: Seats, at server: ExtensionRules.Server,
    by keeper: inout ExtensionRules.Keeper
  ) throws(InvariantViolation) {
    let features = server.features
    try keeper.require(
      .deadServerCleanup, that: seats.voters.count >= features.minQuorum,
      otherwise: "dead server cleanup left too few voters",
      detail: """
        \(server.id) demotes \(demoted.inWords) in entry \(server.log.lastIndex), which leaves \
        \(seats.inWords), but min_quorum is \(features.minQuorum)
        """)
    // Replies of a wiped disk do not count.
    for node in demoted.nodes where !features.replacesWiped {
      let silence = step.now - contacts[server.id][node].reply
      try keeper.require(
        .deadServerCleanup, that: features.deadServerThreshold.map { silence > $0 } ?? false,
        otherwise: "a voter that is in contact was demoted",
        detail: "\(server.id) demotes \(node), which replied \(silence) ago")
    }
  }

  private func checkQuorum(
    of server: ExtensionRules.Server, in seats: Seats?, by keeper: inout ExtensionRules.Keeper
  ) throws(InvariantViolation) {
    let (node, configuration) = (server.id, server.configuration)
    let limit = configuration.electionTimeout * 2
    // The benefit of the doubt: a leader may stay for any sign of life, and leave unless it has replies.
    func isInContact(_ peer: NodeID) -> Bool {
      let contact = contacts[node][peer]
      return peer == node
        || step.now - (server.isLeading ? contact.any : contact.reply) <= limit
    }
    let hasQuorum =
      seats?.isQuorum(isInContact)
      ?? (configuration.members.nodes.count(where: isInContact) >= configuration.quorums.deciding)
    // Replies of a wiped disk do not count, and a removed leader leaves anyway.
    let mayLeave = server.features.replacesWiped || seats?.voters.contains(node) == false
    try keeper.require(
      .checkQuorum, that: server.isLeading ? hasQuorum : !hasQuorum || mayLeave,
      otherwise: "check-quorum came to the wrong decision",
      detail: """
        \(node) \(server.isLeading ? "stays leader without" : "steps down despite") replies from a \
        quorum within \(limit)
        """)
  }
}

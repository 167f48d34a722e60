import Determinism
import ProtocolKit
import Workloads

/// The rules of the extensions and of total order broadcast; they judge when any extension is on.
struct ExtensionRules: Invariants {
  typealias Machine = Roles<Raft<KeyValueStore>, RaftClient>
  typealias Server = Raft<KeyValueStore>

  struct Keeper: RuleKeeper, Sendable {
    var counts: RuleCounts<ExtensionRule>
  }

  /// What the observer remembers of one server in its present life.
  struct Ghost: Sendable {
    var isUp: Bool = false
    var term: RaftTerm = .zero
    var isLeader: Bool = false
    var start: LogIndex = .zero
    var applied: LogIndex = .zero
    var end: (index: LogIndex, term: RaftTerm) = (.zero, .zero)
    var seats: Seats?
  }

  /// What was sent to a server about its election in one term.
  struct Support: Sendable {
    var preVotes: NodeSet = NodeSet()
    var votes: NodeSet = NodeSet()
    var isHeir: Bool = false
  }

  let configuration: RaftConfiguration
  var keeper: Keeper
  var ghosts: MemberMap<Ghost>
  /// The committed configurations, in order.
  var configurations: [(index: LogIndex, seats: Seats)] = []
  /// The servers that some leader has done without since the heal; nil before it.
  var excused: ServerSet?
  /// The last entry that each server has acknowledged from its newest disk.
  var acknowledged: MemberMap<(generation: UInt16, index: LogIndex)>
  private var order: TotalOrder
  private var inputs: InputRules
  private var support: MemberMap<SortedMap<RaftTerm, Support>>
  /// The end of each server's log when it last sent TimeoutNow; it stands still while the transfer lasts.
  private var handovers: MemberMap<(index: LogIndex, term: RaftTerm)>
  private var latestLed: RaftTerm = .zero
  /// For each read what had happened when its client sent it.
  private var reads: SortedMap<NodeID, ChunkedMap<RequestID, (commits: Int, led: RaftTerm)>> =
    SortedMap()
  /// The replies of the event that is being judged.
  private var replies: [(reply: ServiceReply<KeyValueStore>, client: NodeID)] = []

  static var rules: [Rule] { Keeper.rules + TotalOrder.rules }

  static var watchesSteps: Bool { true }

  var exercised: [Int] { keeper.exercised + order.exercised }

  var caveats: Caveats {
    var absent: [ExtensionRule] = configuration.features.preVote ? [] : [.undisturbedLeader]
    if configurations.isEmpty { absent += [.configurationInForce, .configurationChange] }
    if configuration.features.script.isEmpty { absent.append(.configurationProgress) }
    if !configuration.features.checkQuorum { absent.append(.checkQuorum) }
    if !configuration.features.leaseReads { absent += [.leasePromise, .leaseForfeit] }
    if configuration.features.deadServerThreshold == nil { absent.append(.deadServerCleanup) }
    var caveats = keeper.counts.caveats
    caveats.absent = absent.map(\.rule.slug)
    return caveats
  }

  init(configuration cluster: Machine.Configuration, nodeCount: Int) {
    configuration = cluster.first
    keeper = Keeper(counts: RuleCounts(waivedBy: configuration.defects))
    handovers = MemberMap(repeating: (.zero, .zero), of: configuration.members)
    ghosts = MemberMap(repeating: Ghost(), of: configuration.members)
    acknowledged = MemberMap(repeating: (0, .zero), of: configuration.members)
    inputs = InputRules(members: configuration.members)
    support = MemberMap(repeating: SortedMap(), of: configuration.members)
    order = TotalOrder(
      replicas: configuration.members.nodes, maxSessions: configuration.maxSessions)
    if let seats = configuration.initialSeats { configurations = [(.zero, seats)] }
  }

  mutating func observe(step: MachineStep<Server.Message>) { inputs.step = step }

  mutating func observeSend(of message: Server.Message, from sender: NodeID, to node: NodeID) {
    switch message {
    case .request(let request):
      guard case .query = request.body else { return order.request(request, from: sender) }
      let past = (commits: order.length, led: latestLed)
      reads[sender, default: ChunkedMap()][request.id] = past
    case .reply(let reply): replies.append((reply, node))
    case .voteReply(let term, let isGranted):
      if isGranted { support[node][term, default: Support()].votes.insert(sender) }
    case .preVoteReply(let term, let isGranted):
      if isGranted { support[node][term, default: Support()].preVotes.insert(sender) }
    case .timeoutNow(let term, _):
      support[node][term.next, default: Support()].isHeir = true
      handovers[sender] = ghosts[sender].end
    case .appendReply(let reply):
      guard !configurations.isEmpty, case .matched(let index) = reply.outcome else { return }
      if acknowledged[sender] < (reply.generation, index) {
        acknowledged[sender] = (reply.generation, index)
      }
    case .requestVote, .append, .snapshot, .preVote, .readIndex, .readIndexReply, .chunkWanted,
      .wiped, .change:
      break
    }
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition)
    throws(InvariantViolation)
  {
    if let server = machine.first { try judge(server, at: node) }
  }

  private mutating func judge(_ server: Server, at node: NodeID) throws(InvariantViolation) {
    try checkElection(of: server)
    try inputs.judge(server, before: ghosts[node], by: &keeper)
    try deliver(by: server)
    if !configurations.isEmpty { try checkConfiguration(of: server) }
    ghosts[node] = Ghost(
      isUp: true, term: server.term, isLeader: server.isLeading, start: server.log.start,
      applied: server.appliedIndex, end: (server.log.lastIndex, server.log.lastTerm),
      seats: server.seats)
    while let (reply, client) = replies.popLast() { try check(reply, by: server, to: client) }
  }

  /// Elections and leaderships rest on what other servers have sent.
  private mutating func checkElection(of server: Server) throws(InvariantViolation) {
    let (node, term, ghost) = (server.id, server.term, ghosts[server.id])
    if case .candidate = server.role, term > ghost.term, configuration.features.preVote,
      let leader = configuration.members.nodes.first(where: { ghosts[$0].isLeader })
    {
      let sent = support[node][term] ?? Support()
      try keeper.require(
        .undisturbedLeader, that: sent.isHeir || elects(sent.preVotes, server),
        otherwise: "a server raised its term without a quorum of pre-votes",
        detail: "\(node) starts an election in term \(term) while \(leader) leads")
    }
    guard server.isLeading, !ghost.isLeader else { return }
    latestLed = max(latestLed, term)
    let votes = support[node][term]?.votes ?? NodeSet()
    try keeper.require(
      .electionQuorum, that: elects(votes, server),
      otherwise: "a server leads without the votes of a quorum",
      detail: "\(node) leads term \(term) with \(votes.count, of: "vote") besides its own")
  }

  private func elects(_ others: NodeSet, _ server: Server) -> Bool {
    guard let seats = ghosts[server.id].seats else {
      return others.count + 1 >= configuration.electionQuorum
    }
    return seats.isQuorum { $0 == server.id || others.contains($0) }
  }

  /// Shows the total order what a server has restored and applied.
  private mutating func deliver(by server: Server) throws(InvariantViolation) {
    var position = ghosts[server.id].applied
    if server.log.start != ghosts[server.id].start, server.log.start >= position,
      let snapshot = server.log.snapshot
    {
      try order.restore(ReplicatedStore.Snapshot(content: snapshot), at: server.id)
      if !configurations.isEmpty { try checkConfiguration(in: snapshot, at: server.id) }
      position = snapshot.index
    }
    while position < server.appliedIndex {
      position = position.next
      let entry = server.log[position]
      if position.number > order.length, let seats = entry.seats {
        configurations.append((position, seats))
      }
      try order.deliver(Proposal(entry.payload), at: position.number, by: server.id)
    }
  }

  private mutating func check(
    _ reply: ServiceReply<KeyValueStore>, by server: Server, to client: NodeID
  ) throws(InvariantViolation) {
    guard let past = reads[client]?[reply.id] else {
      order.credit(reply, to: client)
      return try order.reply(reply, from: server.id, to: client)
    }
    guard case .response = reply.body else { return }
    // Unless a leader is a quorum alone, only a lease lets it answer in the step in which it is asked.
    if configuration.features.leaseReads, server.isLeading, configuration.quorums.deciding > 1,
      case .message(.request(let request), client) = inputs.step.input, request.id == reply.id
    {
      try keeper.require(
        .leaseForfeit, that: handovers[server.id] != (server.log.lastIndex, server.term),
        otherwise: "a leader used a lease that it had given up",
        detail:
          "\(server.id) answers a read of \(client) under its lease after it has sent TimeoutNow")
    }
    try keeper.require(
      .freshReads, that: !server.isLeading || server.term >= past.led,
      otherwise: "a deposed leader answered a read",
      detail: """
        \(server.id) answers a read of \(client) as leader of term \(server.term), but term \
        \(past.led) had a leader before the read was sent
        """)
    try keeper.require(
      .freshReads, that: server.appliedIndex.number >= past.commits,
      otherwise: "a read missed a committed entry",
      detail: """
        \(server.id) answers a read of \(client) at entry \(server.appliedIndex), but entry \
        \(LogIndex(past.commits)) had committed before the read was sent
        """)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    guard configuration.members.nodes.contains(node) else { return }
    ghosts[node] = Ghost()
    order.crash(of: node)
  }

  mutating func observeHeal() {
    order.heal()
    excused = ServerSet()
  }

  mutating func observeEnd() throws(InvariantViolation) {
    try checkScript()
    guard configuration.members.nodes.contains(where: { ghosts[$0].isLeader }) else { return }
    try order.judgeEnd { [ghosts, excused] in ghosts[$0].isUp && excused?.contains($0) != true }
  }
}

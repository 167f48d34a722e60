import Consensus
import Determinism
import ProtocolKit
import Workloads

/// Judges correct replicas by their messages and their disks, and clients by what they accept.
///
/// A faulty replica is assumed to have signed everything.
struct PBFTRules: Invariants, RuleKeeper {
  typealias Machine = PBFTCluster

  /// What the observer remembers of one correct replica.
  struct Ghost: Sendable {
    var unsynced: DurableGhost<PBFTRecord> = DurableGhost()
    /// The latest view on its disk, and the latest one there that has begun.
    var view: Int = 0
    var entered: Int = 0
    /// Its latest durable prepared certificate for each sequence number above its checkpoint.
    var prepared: SortedMap<Int, Vote> = SortedMap()
    /// The highest sequence number that it has ever executed.
    var reached: Int = 0
    /// The latest stable checkpoint on its disk.
    var stable: Int = 0
    var waits: Waits = Waits()
    var isUp: Bool = false
  }

  let configuration: PBFTConfiguration
  private(set) var faulty: FaultyReplicas
  var counts: RuleCounts<PBFTRule> = RuleCounts()
  var ghosts: MemberMap<Ghost>
  /// The view-change timeout with which each replica has started.
  private(set) var timeouts: MemberMap<Nanoseconds>
  /// For each sequence number, which correct replicas have which vote on disk.
  var tallies: ChunkedMap<Int, [(vote: Vote, voters: NodeSet)]> = ChunkedMap()
  /// The first execution of each sequence number.
  var executions: ChunkedMap<Int, (certificate: Certificate, by: NodeID)> = ChunkedMap()
  /// The highest view that a correct replica's timer has asked for.
  var justifiedView: Int = 0
  /// The first missing quorum or certificate, reported at the end: the run may show a divergence first.
  var doubt: InvariantViolation?

  /// The replicas whose executions are judged: the correct ones, and those that are faulty only by a wipe.
  private let executors: [NodeID]
  private var order: TotalOrder
  private var results: SortedMap<NodeID, ChunkedMap<RequestID, UInt64>> = SortedMap()
  /// Where each request of each client was first executed.
  private var positions: SortedMap<NodeID, ChunkedMap<RequestID, Int>> = SortedMap()
  /// The present event's sends: they are shown before the deeds that they follow from, and judged after them.
  private var sent: [(message: PBFTMessage, recipient: NodeID)] = []
  private var now: LocalTime = LocalTime(nanoseconds: 0)

  static var rules: [Rule] { PBFTRule.allCases.map(\.rule) + TotalOrder.rules }
  static var watchesSteps: Bool { true }
  var exercised: [Int] { counts.values + order.exercised }
  var caveats: Caveats { faulty.caveats }
  var correct: [NodeID] { faulty.correct }

  init(configuration: PBFTCluster.Configuration, nodeCount: Int) {
    let pbft = configuration.first
    self.configuration = pbft
    faulty = FaultyReplicas(pbft)
    ghosts = MemberMap(repeating: Ghost(), of: pbft.members)
    timeouts = MemberMap(repeating: pbft.viewTimeout, of: pbft.members)
    executors = faulty.correct
    order = TotalOrder(replicas: executors, maxSessions: pbft.maxSessions)
  }

  mutating func observe(step: MachineStep<PBFTMessage>) throws(InvariantViolation) {
    let node: NodeID = step.node
    guard correct.contains(node) else { return }
    now = step.now
    while let record = ghosts[node].unsynced.takeDurable(through: step.synced) {
      try judge(durable: record, at: node)
    }
    guard case .timer(let raw) = step.input else { return }
    switch Replica.Timer(rawValue: raw.rawValue) {
    case .view: try judge(timeoutIn: ghosts[node].waits.view, by: node, at: now)
    case .status: try judge(tickOf: node, at: now)
    case nil: break
    }
  }

  mutating func observeSend(of message: PBFTMessage, from sender: NodeID, to recipient: NodeID) {
    if case .request(let request) = message { return order.request(request, from: sender) }
    if correct.contains(sender) { sent.append((message, recipient)) }
  }

  mutating func observe(_ deed: PBFTMessage.Observation, by node: NodeID) throws(InvariantViolation)
  {
    switch deed {
    case .accepted(let reply, let senders):
      guard faulty.isWithinTolerance else { return }
      try require(
        .result, that: results[node]?[reply.id] == reply.fingerprint,
        otherwise: "a client accepted a result that no correct replica sent",
        detail: "\(node) accepts \"\(reply.description)\" from \(senders.inWords)")
    // A wiped replica breaks its promises, but still executes only what a quorum has committed.
    case .delivered(let proposal, let position):
      try judge(delivery: proposal, at: position, by: node)
    case .restored(let checkpoint): try order.restore(checkpoint.snapshot, at: node)
    case .wrote(let record, let position):
      if correct.contains(node) { ghosts[node].unsynced.write(record, at: position) }
    case .executed(let certificate):
      if correct.contains(node) { try judge(execution: certificate, by: node) }
    }
  }

  mutating func observe(_ machine: PBFTCluster, at node: NodeID, synced: JournalPosition)
    throws(InvariantViolation)
  {
    guard let replica = machine.first else { return }
    if !ghosts[node].isUp {
      (ghosts[node].isUp, timeouts[node]) = (true, replica.configuration.viewTimeout)
    }
    guard correct.contains(node) else { return }
    ghosts[node].waits.observe(replica, at: now)
    for (message, recipient) in sent { try judge(message, from: node, to: recipient) }
    while !sent.isEmpty { sent.removeLast() }
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    guard configuration.members.nodes.contains(node) else { return }
    ghosts[node].waits = Waits()
    ghosts[node].unsynced.crash(journalEnd: journalEnd)
    ghosts[node].isUp = false
    order.crash(of: node)
  }

  mutating func observeWipe(of node: NodeID) {
    observeCrash(of: node, journalEnd: .start)
    faulty.insert(node)
  }

  mutating func observeHeal() { order.heal() }

  mutating func observeEnd() throws(InvariantViolation) {
    if let doubt { throw doubt }
    try order.judgeEnd { [ghosts] in ghosts[$0].isUp }
  }

  private mutating func judge(delivery proposal: Proposal, at position: Int, by node: NodeID)
    throws(InvariantViolation)
  {
    // Positions are compared across replicas, which holds only for those that must share one order.
    guard executors.contains(node) else { return }
    try order.deliver(proposal, at: position, by: node)
    guard let caller = proposal.caller else { return }
    let first = positions[caller.client]?[caller.request] ?? position
    positions[caller.client, default: ChunkedMap()][caller.request, default: first] = first
    try require(
      .atMostOnce, that: first == position, otherwise: "a request was executed twice",
      detail: "\(node) executes \(proposal.words) at position \(position), after position \(first)")
  }

  mutating func judge(_ message: PBFTMessage, from node: NodeID, to recipient: NodeID)
    throws(InvariantViolation)
  {
    let isDurable: Bool
    switch message {
    case .reply(let reply):
      results[recipient, default: ChunkedMap()][reply.id, default: 0] = reply.fingerprint
      return try order.reply(reply, from: node, to: recipient)
    case .prePrepare(let order): isDurable = voters(for: order.vote).contains(node)
    case .vote(let vote):
      guard vote.content.phase != .checkpoint else { return }
      isDurable = voters(for: vote.content).contains(node)
    case .viewChange(let change): isDurable = ghosts[node].view >= change.content.view
    case .newView(let newView): isDurable = ghosts[node].entered >= newView.content.view
    case .request, .relay, .status, .committed, .state: return
    }
    try require(
      .durable, that: isDurable, otherwise: "a replica sent what a power loss could make it forget",
      detail: "\(node) sends \"\(message.description)\" to \(recipient) before it is on disk")
  }
}

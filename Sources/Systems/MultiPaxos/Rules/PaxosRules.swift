import Consensus
import Determinism
import ProtocolKit
import Workloads

/// Feeds each event to the rules of the Synod protocol, of leadership and of total order broadcast.
struct PaxosRules: Invariants {
  typealias Machine = PaxosServer

  private var synod: SynodGhost
  private var leadership: LeadershipGhost
  private var order: TotalOrder
  /// The event so far; it is shown sends first, and judged at its end in causal order.
  private var sends: [(message: PaxosMessage, recipient: NodeID)] = []
  private var deeds: [PaxosMessage.Observation] = []
  private var running: NodeSet = NodeSet()
  private var leading: NodeSet = NodeSet()

  static var rules: [Rule] { SynodGhost.rules + LeadershipGhost.rules + TotalOrder.rules }
  var exercised: [Int] { synod.exercised + leadership.exercised + order.exercised }
  var caveats: Caveats { synod.counts.caveats }
  static var watchesSteps: Bool { true }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    synod = SynodGhost(configuration)
    leadership = LeadershipGhost(configuration)
    order = TotalOrder(
      replicas: configuration.members.nodes, maxSessions: configuration.maxSessions)
  }

  mutating func observe(step: MachineStep<PaxosMessage>) {
    leadership.begin(step)
    switch step.input {
    case .synced: synod.sync(through: step.synced, at: step.node)
    case .message(.request(let request), let client): order.request(request, from: client)
    case .start, .message, .timer, .fileSynced, .syncFailed, .ofHost: break
    }
  }

  mutating func observeSend(of message: PaxosMessage, from sender: NodeID, to recipient: NodeID) {
    sends.append((message, recipient))
  }

  mutating func observe(_ deed: PaxosMessage.Observation, by node: NodeID)
    throws(InvariantViolation)
  {
    switch deed {
    case .wrote(let ballot, let slot, let end):
      try synod.write(ballot, slot: slot, at: end, by: node)
    case .local, .executed, .restored: deeds.append(deed)
    }
  }

  /// Judges in causal order: the acceptor's answers, the server's own steps, what those have sent.
  mutating func observe(_ server: PaxosServer, at node: NodeID, synced: JournalPosition)
    throws(InvariantViolation)
  {
    defer {
      while !sends.isEmpty { sends.removeLast() }
      while !deeds.isEmpty { deeds.removeLast() }
    }
    if !running.contains(node) {
      running.insert(node)
      leadership.start(server)
      try synod.judgeRecovery(of: server)
    }
    try synod.judgePromise(of: server)
    if !server.isLeading { leading.remove(node) }
    for send in sends { try synod.judgeAnswer(send.message, by: node) }
    for deed in deeds { try judge(deed, by: node) }
    if server.isLeading { leading.insert(node) }
    for (message, recipient) in sends {
      if case .accept(let accept) = message { try synod.judge(accept, by: node) }
      if case .reply(let reply) = message { try order.reply(reply, from: node, to: recipient) }
      try leadership.judge(message, from: node, to: recipient)
    }
    try leadership.judge(server)
  }

  private mutating func judge(_ deed: PaxosMessage.Observation, by node: NodeID)
    throws(InvariantViolation)
  {
    switch deed {
    case .wrote: break  // Recorded when it was observed.
    case .local(.accept(let accept)):
      try synod.judge(accept, by: node)
      try leadership.judge(.accept(accept), from: node, to: node)
    case .local(let answer): try synod.judgeAnswer(answer, by: node)
    case .restored(let snapshot): try order.restore(snapshot, at: node)
    case .executed(let proposal, let slot):
      // What a candidate learns from its promises precedes its entry into `leading`.
      let isLeader = leading.contains(node)
      if isLeader || slot > order.length {
        try synod.judgeChoice(of: proposal, in: slot, by: node, asLeader: isLeader)
      }
      try order.deliver(proposal, at: slot, by: node)
    }
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    running.remove(node)
    leading.remove(node)
    synod.crash(of: node, journalEnd: journalEnd)
    order.crash(of: node)
  }

  mutating func observeWipe(of node: NodeID) {
    observeCrash(of: node, journalEnd: .start)
    synod.wipe(node)
  }

  mutating func observeDeath(of node: NodeID) { order.remove(node) }

  mutating func observeHeal() {
    order.heal()
    leadership.heal()
  }

  /// Whether anybody leads at the end is for `progress` to judge.
  mutating func observeEnd() throws(InvariantViolation) {
    guard leading.count > 0 else { return }
    try order.judgeEnd { [running] in running.contains($0) }
  }
}

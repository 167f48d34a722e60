import Consensus
import Determinism
import ProtocolKit
import Workloads

/// A server or a client.
typealias PaxosCluster = Roles<PaxosServer, KeyValueClient<PaxosMessage>>

/// Feeds each event to the rules of the Synod protocol, of leadership and of total order broadcast.
struct PaxosRules: Invariants {
  typealias Machine = PaxosCluster

  private let members: Membership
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
  static var watchesSteps: Bool { true }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    members = configuration.first.members
    synod = SynodGhost(configuration.first)
    leadership = LeadershipGhost(configuration.first)
    order = TotalOrder(replicas: members.nodes, maxSessions: configuration.first.maxSessions)
  }

  mutating func observe(step: MachineStep<PaxosMessage>) { leadership.begin(step) }

  mutating func observeSend(of message: PaxosMessage, from sender: NodeID, to recipient: NodeID) {
    if case .request(let request) = message { return order.request(request, from: sender) }
    sends.append((message, recipient))
  }

  mutating func observe(_ deed: PaxosMessage.Observation, by node: NodeID) {
    switch deed {
    case .wrote(let ballot, let slot, let end): synod.write(ballot, slot: slot, at: end, by: node)
    case .local, .executed, .restored: deeds.append(deed)
    }
  }

  /// Judges in causal order: the acceptor's answers, the server's own steps, what those have sent.
  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition)
    throws(InvariantViolation)
  {
    guard let standing = machine.first?.standing else { return }
    defer {
      sends.removeAll(keepingCapacity: true)
      deeds.removeAll(keepingCapacity: true)
    }
    synod.sync(through: synced, at: node)
    if !running.contains(node), let server = machine.first {
      running.insert(node)
      leadership.start(server)
      try synod.judgeRecovery(of: server)
    }
    if !machine.isLeading { leading.remove(node) }
    for send in sends { try synod.judgeAnswer(send.message, by: node) }
    for deed in deeds { try judge(deed, by: node) }
    if machine.isLeading { leading.insert(node) }
    for (message, recipient) in sends {
      if case .accept(let accept) = message { try synod.judge(accept, by: node) }
      if case .reply(let reply) = message { try order.reply(reply, from: node, to: recipient) }
      try leadership.judge(message, from: node, to: recipient)
    }
    try leadership.judge(standing, of: node)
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
    guard members.nodes.contains(node) else { return }
    running.remove(node)
    leading.remove(node)
    synod.crash(of: node, journalEnd: journalEnd)
    order.crash(of: node)
  }

  mutating func observeWipe(of node: NodeID) {
    guard members.nodes.contains(node) else { return }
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

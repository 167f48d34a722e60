import OrreryTesting

/// A machine with every kind of move: it chooses, sends, writes, syncs and times out.
///
/// Each node asks a peer, asks the next after a timeout, and answers once its count of requests is synced.
struct Tally: StateMachine, Hashable {
  enum Message: WireMessage, Hashable { case ask, answer(UInt64) }
  enum Timer: UInt64 { case retry }

  /// Counts the answers that were ever sent, so that the ghost is part of a state.
  struct Rules: Invariants, Hashable {
    static let rules: [Rule] = []
    let exercised: [Int] = []
    var answers = 0
    var crashed = NodeSet()

    init(configuration: Membership, nodeCount: Int) {}
    mutating func observe(_ machine: Tally, at node: NodeID, synced: JournalPosition) {}
    mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
      crashed.insert(node)
    }
    mutating func observeSend(of message: Message, from sender: NodeID, to recipient: NodeID) {
      if message != .ask { answers += 1 }
    }
  }

  let peers: [NodeID]
  let isAsking: Bool
  var count: UInt64
  var heard: UInt64 = 0
  var waiting: [NodeID] = []

  init(id: NodeID, configuration: Membership, recovery: Recovery) {
    (peers, isAsking) = (configuration.others(than: id), id.index == 0 && recovery.incarnation == 0)
    count = UInt64(recovery.records.count)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    if isAsking { timerFired(.retry, &effects) }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    effects.send(.ask, to: peers[effects.choose(among: peers.count)])
    effects.setTimer(timer, after: .seconds(1) as Duration)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    if case .answer(let count) = message {
      heard = max(heard, count)
      return effects.cancelTimer(Timer.retry)
    }
    count += 1
    waiting.append(sender)
    effects.append(count)
    effects.syncJournal()
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    for node in waiting { effects.send(.answer(count), to: node) }
    waiting = []
  }
}

/// The first node grants a lock once, but keeps that only in memory.
struct Lock: StateMachine, Hashable {
  enum Message: WireMessage, Hashable { case request, grant }

  let id: NodeID
  var (hasGranted, holds) = (false, false)

  init(id: NodeID, configuration: Membership, recovery: Recovery) { self.id = id }

  mutating func start(_ effects: inout Effects<Message>) {
    if id != NodeID(0) { effects.send(.request, to: NodeID(0)) }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    if message == .grant { holds = true }
    guard message == .request, !hasGranted else { return }
    hasGranted = true
    effects.send(.grant, to: sender)
  }
}

/// A machine whose start is a closure, and which remembers the numbers that it is sent.
struct Probe: StateMachine, Hashable {
  struct Message: WireMessage, Hashable { let number: Int }
  typealias Configuration =
    @Sendable (NodeID, inout Effects<Message>) throws(InvariantViolation) -> Int

  let id: NodeID
  let begin: Configuration
  var numbers: [Int] = []

  init(id: NodeID, configuration: @escaping Configuration, recovery: Recovery) {
    (self.id, begin) = (id, configuration)
  }

  mutating func start(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    numbers = [try begin(id, &effects)]
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    if numbers.count < 3 { numbers.append(message.number) }
  }

  static func == (left: Probe, right: Probe) -> Bool {
    left.id == right.id && left.numbers == right.numbers
  }
  func hash(into hasher: inout Hasher) { hasher.combine(numbers) }

  static func model(
    nodes: Int = 1, bounds: ModelBounds = ModelBounds(), symmetry: [SymmetricNodes] = [],
    _ properties: [ClusterProperty<Probe>] = [.always("anything") { _ in true }],
    start: @escaping Configuration
  ) -> ClusterModel {
    ClusterModel(
      "probe", of: Probe.self, servers: nodes, bounds: bounds, symmetry: symmetry,
      properties: properties
    ) { _ in start }
  }
}

import Determinism
import ProtocolKit
import TestKit

@testable import Percolator
@testable import Workloads

/// An oracle `n1`, shards `n2` and `n3`, and coordinators `n4` and `n5`; the first shard keeps even keys.
struct PercolatorScript {
  var nodes: ScriptedCluster<PercolatorMachine>

  init(
    planting defects: PercolatorDefects = [],
    setting change: (inout PercolatorConfiguration) -> Void = { _ in }
  ) throws {
    var configuration = PercolatorConfiguration(oracle: n1, shards: Membership([n2, n3]))
    (configuration.keys, configuration.balance) = (2, 10)
    configuration.defects = defects
    change(&configuration)
    let clients = DatabaseClient<PercolatorMessage>.Configuration(
      workload: DatabaseWorkload(), servers: Membership([n4, n5]),
      clients: Membership([NodeID(40)]))
    nodes = try ScriptedCluster(
      PercolatorMachine.Configuration(configuration, clients: clients, coordinators: [n4, n5]),
      members: [n1, n2, n3, n4, n5])
    try nodes.settle()
  }

  /// Asks for something; the usual is a transfer from `k0` to `k1`, whose primary is `k0`.
  mutating func ask(
    _ action: DatabaseAction = .transfer(from: 0, to: 1, amount: 1), user: UInt64 = 1,
    of coordinator: NodeID = n4
  ) throws {
    let request = DatabaseRequest(
      id: RequestID(nodes.nextRequest()), user: UserID(user), sequence: 1, action: action,
      token: NoToken())
    try nodes.hand(.request(request), from: NodeID(40), to: coordinator)
  }

  /// What a coordinator has under way.
  func transaction(of coordinator: NodeID = n4) -> OpenTransaction? {
    nodes[coordinator].wrapped.rest?.rest?.first?.open.values.first
  }

  /// Lets everything happen until a transaction of `n4` has come so far; what it says then is on its way.
  mutating func work(until isThere: (OpenTransaction.Stage) -> Bool) throws {
    while let stage = transaction()?.stage, !isThere(stage) {
      for node in nodes.members where nodes.needsSync(node) { try nodes.sync(node) }
      try hand(nodes.take { _ in true })
    }
  }

  /// Lets everything happen until the primary is about to be committed.
  mutating func workUpToDecision() throws {
    try work { if case .deciding = $0 { true } else { false } }
  }

  /// Ends both shards and starts them again; they have not heard of anything yet.
  mutating func restartShards() throws {
    for shard in [n2, n3] {
      nodes.losePower(shard)
      try nodes.restart(shard)
      try nodes.sync(shard)
    }
  }

  /// Lets a coordinator ask again.
  mutating func wake(_ coordinator: NodeID) throws {
    guard let timer = nodes.timers(of: coordinator).first else { return }
    try nodes.fire(timer, at: coordinator)
    try nodes.settle()
  }

  /// Lets the time pass that a lock lives, and a shard look for those that nobody cares for.
  mutating func expireLocks(at shard: NodeID) throws {
    nodes.now = nodes.now + .milliseconds(100)
    try nodes.fire(.init(rawValue: Shard.Timer.look.rawValue), at: shard)
  }

  /// Lets time pass, and the oracle see to it that everything old is forgotten.
  mutating func forgetEverything() throws {
    nodes.now = nodes.now + .milliseconds(100)
    for _ in 0..<4 {
      try nodes.fire(.init(rawValue: TimestampOracle.Timer.collect.rawValue), at: n1)
      try nodes.settle()
    }
  }

  /// Hands over letters that were held back.
  mutating func hand(_ letters: [ScriptedCluster<PercolatorMachine>.Letter]) throws {
    for letter in letters {
      try nodes.hand(letter.message, from: letter.sender, to: letter.recipient)
    }
  }

  /// What users were told.
  mutating func replies() -> [DatabaseReply<NoToken>.Body] {
    nodes.takeOutgoing().compactMap { $0.message.asReply?.body }
  }
}

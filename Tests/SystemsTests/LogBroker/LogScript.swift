import Determinism
import ProtocolKit
import TestKit

@testable import Consensus
@testable import LogBroker

/// Brokers `n1` to `n3` with one partition, of which `n1` is the preferred leader, and the controller `n4`.
struct LogScript {
  static let partition = PartitionID(.events, place: 0)
  private static let producer = NodeID(40)
  private static let consumer = NodeID(41)

  var nodes: ScriptedCluster<LogMachine>
  /// A broker whose journal gets to no disk, if there is one.
  var unsynced: NodeID?
  /// How many batches each producer has made.
  private var sequences = SortedMap<ProducerID, UInt64>()

  init(
    planting defects: LogBrokerDefects = [], isNarrated: Bool = false,
    _ change: (inout BrokerConfiguration) -> Void = { _ in }
  ) throws {
    var configuration = BrokerConfiguration(
      brokers: Membership([n1, n2, n3]), controllers: Membership([n4]))
    configuration.partitionCount = 1
    configuration.defects = defects
    change(&configuration)
    nodes = try ScriptedCluster(
      LogCluster.Configuration(
        configuration, workload: LogWorkload(),
        clients: Membership([Self.producer, Self.consumer])),
      members: [n1, n2, n3, n4], isNarrated: isNarrated)
    try nodes.fire(.init(rawValue: Controller.Timer.inner(.election).rawValue), at: n4)
    try settle()
    try pass(.milliseconds(200))
  }

  /// A broker that is up.
  func broker(_ node: NodeID) -> Broker? { nodes[node].wrapped.wrapped.first }

  /// Who leads, as the controller has decided.
  var leader: NodeID? { state?.leader }

  /// Who is in sync, as the controller has decided.
  var inSync: [NodeID] { state?.inSync ?? [] }

  var state: PartitionState? {
    nodes[n4].wrapped.wrapped.rest?.first?.image.partitions[Self.partition]
  }

  /// Syncs and delivers within a group until nothing is left to do; other letters stay in the mail.
  mutating func settle(_ group: [NodeID] = [n1, n2, n3, n4]) throws {
    while true {
      for node in group where node != unsynced && nodes.needsSync(node) { try nodes.sync(node) }
      let letters = nodes.take { group.contains($0.sender) && group.contains($0.recipient) }
      if letters.isEmpty { return }
      for letter in letters {
        try nodes.hand(letter.message, from: letter.sender, to: letter.recipient)
      }
    }
  }

  /// Starts a broker again from what its disk holds.
  mutating func restart(_ node: NodeID) throws {
    try nodes.restart(node)
    try nodes.sync(node)
  }

  /// Lets time pass for everybody; only in a group do timers fall due and messages arrive.
  mutating func pass(_ span: Nanoseconds, among group: [NodeID] = [n1, n2, n3, n4]) throws {
    let end = nodes.now + span
    while nodes.now < end {
      nodes.now = nodes.now + .milliseconds(25)
      for node in group where nodes.isUp(node) {
        let timer =
          node == n4 ? Controller.Timer.own(.sessions).rawValue : Broker.Timer.tick.rawValue
        try nodes.fire(.init(rawValue: timer), at: node)
      }
      try settle(group)
    }
  }

  /// A batch of one record, the next one of the producer.
  mutating func nextBatch(of producer: ProducerID = ProducerID(1)) -> RecordBatch {
    let sequence = sequences[producer] ?? 0
    sequences[producer] = sequence + 1
    return RecordBatch(
      producer: ProducerStamp(id: producer, epoch: .zero, sequence: sequence),
      records: [Record(key: 0, intent: Int64(sequence), value: .number(1))])
  }

  /// Sends a batch to a broker, and nothing more.
  mutating func send(
    _ batch: RecordBatch, to node: NodeID, _ acknowledgement: Acknowledgement = .all
  ) throws {
    let request = ProduceRequest(
      id: RequestID(nodes.nextRequest()), partition: Self.partition,
      acknowledgement: acknowledgement, batch: batch)
    try nodes.hand(.produce(request), from: Self.producer, to: node)
  }

  /// Sends a batch, and lets a group do what follows from it.
  mutating func write(
    to node: NodeID, _ acknowledgement: Acknowledgement = .all, by producer: UInt64 = 1,
    among group: [NodeID] = [n1, n2, n3, n4]
  ) throws {
    try send(nextBatch(of: ProducerID(producer)), to: node, acknowledgement)
    try settle(group)
  }

  /// Asks a broker as a consumer for all records, or for those behind one of a leader epoch.
  mutating func read(
    from node: NodeID, behind offset: Offset = .zero, of epoch: LeaderEpoch = .zero,
    _ isolation: Isolation = .uncommitted
  ) throws {
    let request = FetchRequest(
      id: RequestID(nodes.nextRequest()), partition: Self.partition, reader: .consumer,
      offset: offset, lastEpoch: epoch, isolation: isolation)
    try nodes.hand(.fetch(request), from: Self.consumer, to: node)
  }

  /// What the producer was told since it was asked for the last time.
  mutating func answers() -> [ProduceReply.Outcome] {
    nodes.takeOutgoing().compactMap { letter in
      if case .produced(let reply) = letter.message { reply.outcome } else { nil }
    }
  }
}

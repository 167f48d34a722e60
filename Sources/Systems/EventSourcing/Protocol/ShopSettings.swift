import Determinism
import LogBroker
import ProtocolKit

/// What every node of the application is told.
struct ShopSettings: ValidatedConfiguration {
  let servers: Membership
  let log: ReplicatedLog.Configuration
  /// The products and the stream of erasures.
  let streams: Int
  var projectors: [(node: NodeID, view: ViewKind)] = []
  var auditor: NodeID?
  var reconcilers: [NodeID] = []
  var tamperers: [NodeID] = []
  /// When bit flips, tampering and rebuilds stop: at the heal.
  var faultsEnd: LocalTime = LocalTime(nanoseconds: 0)
  var defects: EventSourcingDefects = []

  /// The timeout of sessions, which the options of the database set.
  var requestTimeout: Nanoseconds = .zero
  var retryInterval: Nanoseconds = .milliseconds(15)
  var snapshotEvery: Int = 8
  var erasure: ErasureMethod = .cryptoShredding
  var relayInterval: Nanoseconds = .milliseconds(20)
  var relayBatch: Int = 32
  var auditInterval: Nanoseconds = .milliseconds(300)
  var auditPage: Int = 64

  var lag: Nanoseconds = .milliseconds(20)
  var checkpointInterval: Nanoseconds = .milliseconds(100)
  var rebuildEvery: Nanoseconds?
  var reconcileInterval: Nanoseconds = .milliseconds(50)

  /// Of a thousand relayed events.
  var bitFlips: UInt64 = 0
  var tampering: [Tampering] = []
  var tamperEvery: Nanoseconds = .milliseconds(200)

  /// Events go to all partitions but the last.
  var eventPartitions: Int { log.partitionCount - 1 }
  var deadLetterPartition: Int { eventPartitions }

  func view(at node: NodeID) -> ViewKind? { projectors.first { $0.node == node }?.view }

  func replicas(of view: ViewKind) -> [NodeID] { projectors.filter { $0.view == view }.map(\.node) }

  var complaint: ConfigurationComplaint? {
    guard bitFlips > 0, !tampering.isEmpty else { return nil }
    return ConfigurationComplaint(
      "tamper",
      text:
        "cannot be combined with bit_flips_of_1000: an event hit by both has no intact copy left",
      hint: "leave out one of them")
  }
}

import Determinism
import ProtocolKit

/// How groups share partitions, and how long they wait for a consumer.
struct GroupOptions: Hashable, Sendable {
  /// What consumers give up before they are told what they own next.
  enum Rebalancing: String, Hashable, Sendable, CaseIterable {
    /// Everything: no member works until all know what they own.
    case eager
    /// Nothing: a partition changes hands in two generations, and all others go on (KIP-429).
    case cooperative
  }

  /// What happens when a consumer comes back.
  enum Membership: String, Hashable, Sendable, CaseIterable {
    /// It is a new one; what it owned waits until its earlier life is given up.
    case dynamic
    /// Within its session it gets what it owned, without a rebalance (KIP-345).
    case `static`
  }

  /// What the coordinator checks before it stores an offset.
  enum CommitCheck: String, Hashable, Sendable, CaseIterable {
    /// Member, generation and ownership of the partition; an offset behind the stored one is dropped.
    case owner
    /// Member and generation only, as in Kafka: any offset is stored, so a commit can rewind.
    case generation
  }

  var commitCheck: CommitCheck = .owner
  /// What consumers give up in a rebalance.
  var rebalancing = Rebalancing.eager
  /// What happens when a consumer comes back.
  var membership = Membership.dynamic
  /// How long a consumer may be silent before the group goes on without it.
  var session = Nanoseconds.milliseconds(100)
  /// How often a consumer says that it is alive.
  var heartbeat = Nanoseconds.milliseconds(20)
  /// How long a consumer may take between two polls, and the group waits for it in a rebalance (KIP-62).
  var pollInterval = Nanoseconds.milliseconds(300)
  /// How long an empty group waits for more consumers than the first (KIP-134).
  var firstDelay = Nanoseconds.milliseconds(20)
  /// How long the offsets of an empty group are kept (KIP-211).
  var offsetsRetention = Nanoseconds.seconds(60)
  /// The known bugs that are switched on.
  var defects: ConsumerDefects = []

  /// Whether anybody may commit, whatever the generation; a known bug.
  var takesStaleCommits: Bool { defects.contains(.staleCommits) }
  /// Whether members begin with partitions in which a transaction is open; a known bug.
  var ignoresTransactions: Bool { defects.contains(.openTransaction) }

  init() {}
}

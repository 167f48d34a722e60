import Determinism
import ProtocolKit

/// Which application runs, and how it is built.
struct Design: Hashable, Sendable {
  /// The applications, by the names of their workloads.
  enum Application: String, Sendable, CaseIterable {
    case payments, usernames, transfers, bookings, carts
  }

  /// What a payment is deduplicated by.
  enum Deduplication: String, Sendable, CaseIterable {
    /// The client's idempotency key.
    case endToEnd = "end-to-end"
    /// On each hop, the request ID of that hop.
    case perHop = "per-hop"
  }

  /// How a username is kept unique.
  enum Uniqueness: String, Sendable, CaseIterable {
    case checkThenAct = "check-then-act"
    case log, reservation
  }

  /// What replicas compute from a cart's events.
  enum Program: String, Sendable, CaseIterable {
    /// The items that were added and removed: an intersection, which more input only adds to.
    case monotone
    /// The items that were added and not removed: a difference, which more input can shrink.
    case nonMonotone = "non-monotone"
  }

  /// What replicas of a cart's program wait for, or agree on.
  enum Coordination: String, Sendable, CaseIterable {
    case none
    /// No output before every event in the cart's manifest has arrived.
    case seal
    /// All events of a cart go to one partition.
    case totalOrder = "total-order"
  }

  let application: Application
  var defects: EndToEndDefects = []
  var shards: Int = 1
  var partitions: Int = 1

  /// How many sessions a service has with each shard.
  var connections: Int = 4
  /// How often a service retries statements, writes and fetches.
  var retryInterval: Nanoseconds = .milliseconds(10)
  /// The timeout of its sessions, which the options of the database set.
  var requestTimeout: Nanoseconds = .zero
  var sweepInterval: Nanoseconds = .milliseconds(100)
  /// How many services process each partition.
  var processors: Int = 1
  var offsetFlushInterval: Nanoseconds = .milliseconds(100)

  var deduplication: Deduplication = .endToEnd
  var gatewayTimeout: Nanoseconds = .milliseconds(50)
  var keyRetention: Nanoseconds = .seconds(1)
  /// What every account holds at first.
  var balance: Int64 = 100

  var uniqueness: Uniqueness = .reservation
  var reservationExpiry: Nanoseconds = .milliseconds(200)

  var seats: Int64 = 4
  /// How many more bookings than seats a flight may get.
  var overbooking: Int64 = 2
  /// What a bumped passenger is paid.
  var compensation: Int64 = 100

  var program: Program = .monotone
  var coordination: Coordination = .none

  init(_ application: Application) {
    self.application = application
  }

  var usesDatabase: Bool { application != .carts }

  var usesLog: Bool {
    switch application {
    case .payments, .bookings: false
    case .usernames: uniqueness == .log
    case .transfers, .carts: true
    }
  }

  /// A replica of carts has its state in memory, so it replays the whole log after a restart.
  var storesOffsets: Bool { usesLog && application != .carts }

  /// Whether services look through the shards for expired keys or unfinished work.
  var sweeps: Bool {
    switch application {
    case .payments, .bookings: true
    case .usernames: uniqueness == .reservation
    case .transfers, .carts: false
    }
  }
}

/// For each property that a design may not promise: the setting that waives it, or nil.
extension Design {
  var doubleChargeWaiver: String? { deduplication == .perHop ? "deduplication: \"per-hop\"" : nil }

  /// On one shard the local unique index is a global one.
  var uniquenessWaiver: String? {
    uniqueness == .checkThenAct && shards > 1 ? "uniqueness: \"check-then-act\" across shards" : nil
  }

  var oversellingWaiver: String? { overbooking > 0 ? "overbooking: \(overbooking)" : nil }

  var confluenceWaiver: String? {
    guard program == .nonMonotone, coordination != .seal else { return nil }
    return "program: \"non-monotone\" with coordination: \"\(coordination.rawValue)\""
  }

  var agreementWaiver: String? { coordination == .totalOrder ? nil : confluenceWaiver }
}

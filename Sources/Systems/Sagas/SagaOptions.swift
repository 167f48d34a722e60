import Determinism
import ProtocolKit
import SystemKit

/// What a scenario can say about orchestrators and services.
struct SagaOptions: Hashable, ValidatedConfiguration {
  /// Where a saga goes that an orchestrator finds unfinished when it comes back.
  enum Recovery: String, Hashable, Sendable, CaseIterable {
    /// Back, unless its pivot was asked for: what was done is compensated.
    case backward
    /// Forward: the last step is asked for again.
    case forward
  }

  /// What others see of sagas that have not ended.
  enum Isolation: String, Hashable, Sendable, CaseIterable {
    /// Everything.
    case none
    /// A mark on what may be given back: it is not shown, and a saga that wants it waits.
    case semanticLocks = "semantic-locks"
  }

  /// Where a saga goes after a crash of its orchestrator.
  var recovery = Recovery.backward
  /// What others see of it before it has ended.
  var isolation = Isolation.semanticLocks
  /// How often an orchestrator looks for orders without an answer, and repeats them.
  var timeout = Nanoseconds.milliseconds(20)
  /// After how many of those looks it gives up a step that can be given up.
  var patience = 5
  /// How many seats a flight has.
  var seats: Int64 = 6
  /// How many rooms the hotel has for each night.
  var rooms: Int64 = 5
  /// How much money a customer has.
  var balance: Int64 = 1_000_000
  /// After how many new records a journal is rewritten; zero for only once most of it is superfluous.
  var snapshotEvery: UInt64 = 0
  /// Known bugs that are switched on.
  var defects: SagaDefects = []

  /// Creates the usual options.
  init() {}

  /// What there is of each stock of a service.
  func capacity(of kind: ServiceKind) -> Int64 {
    switch kind {
    case .payment: balance
    case .flight: seats
    case .hotel: rooms
    }
  }

  /// What makes no sense: a hotel that can always take every customer who has a seat.
  var complaint: ConfigurationComplaint? {
    guard rooms > seats else { return nil }
    return ConfigurationComplaint(
      "rooms", text: "must not be above seats: the room is what decides about a trip",
      hint: "set rooms to \(seats) or less")
  }

  /// What scenarios can set.
  static let all: [ConfigurationOption<SagaOptions>] = [
    .choice("recovery", \.recovery),
    .choice("isolation", \.isolation),
    .duration("timeout", \.timeout, atLeast: .milliseconds(1)),
    .integer("patience", \.patience, in: 1...1_000),
    .integer("seats", \.seats, in: 1...1_000),
    .integer("rooms", \.rooms, in: 1...1_000),
    .integer("balance", \.balance, in: 0...1_000_000_000),
    .integer("snapshot_every", \.snapshotEvery, in: 0...1_000_000),
  ]
}

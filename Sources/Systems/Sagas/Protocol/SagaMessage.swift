import Determinism
import ProtocolKit

/// What an orchestrator asks of a service.
struct SagaOrder: Hashable, Sendable {
  /// The step or compensation.
  let task: SagaTask
  /// What the saga is about.
  let trip: Trip
  /// All sagas of this customer with lower numbers have ended: no orchestrator waits for anything of theirs.
  let settled: UInt64
}

/// What a service answers to an order.
enum OrderOutcome: UInt8, Hashable, Sendable, CaseIterable {
  /// It is done, now or before.
  case done = 1
  /// It is not done and never will be.
  case refused
  /// What is left is reserved by sagas that have not ended: ask again.
  case busy
}

/// What a customer is told of a trip.
enum BookingAnswer: UInt8, Hashable, Sendable, CaseIterable {
  /// The trip takes place.
  case booked = 1
  /// There was no seat, no room or no money left.
  case soldOut
  /// A service could not be reached in time, or the orchestrator came back and gave up.
  case unavailable
}

/// What the nodes of a travel agency with sagas send each other.
enum SagaMessage: Sendable {
  /// A customer asks an orchestrator for a trip, perhaps again.
  case book(SagaID, Trip)
  /// An orchestrator tells the customer how it ended or is bound to end.
  case answer(SagaID, BookingAnswer)
  /// An orchestrator asks a service for a step or a compensation, perhaps again.
  case order(SagaOrder)
  /// A service answers.
  case outcome(SagaTask, OrderOutcome)
  /// A customer asks the flight service who flies on a day.
  case look(RequestID, day: UInt64)
  /// The flight service tells whose seats it has.
  case passengers(RequestID, [SagaID])
}

/// What services tell rules: something took effect, or was closed to it.
struct SagaDeed: Hashable, Sendable {
  /// The ways in which an order changes what a service has or remembers.
  enum Kind: Hashable, Sendable {
    /// The step or compensation took effect.
    case tookEffect
    /// There was nothing to compensate, and from now on there never will be.
    case closed
    /// Too little was left for the step.
    case refused
  }

  /// The step or compensation.
  let task: SagaTask
  /// What its saga is about.
  let trip: Trip
  /// What became of it.
  let kind: Kind
  /// The journal record that must be synced before any other node is told.
  let until: JournalPosition
}

/// What services and orchestrators tell rules.
enum SagaObservation: Sendable {
  /// A service changed a reservation.
  case served(SagaDeed)
  /// An orchestrator wrote a record.
  case logged(SagaRecord, at: JournalPosition)
}

extension SagaMessage: WireMessage {
  /// What services and orchestrators tell rules.
  typealias Observation = SagaObservation

  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .book(let saga, let trip): visitor.visit(case: 1, saga, trip)
    case .answer(let saga, let answer):
      visitor.visit(case: 2, saga)
      visitor.visit(case: answer.rawValue)
    case .order(let order): visitor.visit(case: 3, order.task, order.trip, order.settled)
    case .outcome(let task, let outcome):
      visitor.visit(case: 4, task)
      visitor.visit(case: outcome.rawValue)
    case .look(let id, let day): visitor.visit(case: 5, id, day)
    case .passengers(let id, let sagas): visitor.visit(case: 6, id, sagas)
    }
  }

  /// The message in words.
  var description: String {
    switch self {
    case .book(let saga, let trip): "book trip \(saga): \(trip)"
    case .answer(let saga, let answer): "trip \(saga): \(answer)"
    case .order(let order): "\(order.task), \(order.trip)"
    case .outcome(let task, let outcome): "\(task): \(outcome)"
    case .look(_, let day): "list the passengers of day \(day)"
    case .passengers(_, let sagas):
      "passengers: \(sagas.isEmpty ? "none" : Sentence.list(sagas.map(\.description)))"
    }
  }
}

import Determinism

/// The steps of a trip, in their order; each is one local transaction at one service.
///
/// Those before the pivot can be compensated. The pivot decides: once it is done, the saga goes forward
/// only, by steps that cannot be refused and are asked for until they are done.
enum SagaStep: UInt8, Hashable, Sendable, CaseIterable {
  /// The customer's money is set aside.
  case charge = 1
  /// A seat is set aside.
  case seat
  /// A room is booked: the pivot, because there are fewest rooms.
  case room
  /// The seat becomes a ticket.
  case ticket
  /// The money is paid out.
  case payout

  /// The step that decides.
  static let pivot = room

  /// What a step does to what its service has.
  enum Effect: Hashable, Sendable {
    /// Takes something, which may be given back.
    case reserves
    /// Takes something for good.
    case books
    /// Makes sure of what the saga has reserved there.
    case confirms
  }

  /// What the step does.
  var effect: Effect {
    switch self {
    case .charge, .seat: .reserves
    case .room: .books
    case .ticket, .payout: .confirms
    }
  }

  /// The service that carries it out.
  var service: ServiceKind {
    switch self {
    case .charge, .payout: .payment
    case .seat, .ticket: .flight
    case .room: .hotel
    }
  }

  /// The next step, if there is one.
  var next: SagaStep? { SagaStep(rawValue: rawValue + 1) }

  /// The step before, if there is one.
  var previous: SagaStep? { SagaStep(rawValue: rawValue - 1) }
}

extension SagaStep: Comparable {
  /// Whether one step comes before another.
  static func < (left: SagaStep, right: SagaStep) -> Bool { left.rawValue < right.rawValue }
}

/// What a service has to give.
enum ServiceKind: String, Hashable, Sendable, CaseIterable {
  /// The money of customers.
  case payment
  /// The seats of a flight, one flight a day.
  case flight
  /// The rooms of a hotel.
  case hotel

  /// What it has, for sentences.
  var goods: String {
    switch self {
    case .payment: "money"
    case .flight: "seats"
    case .hotel: "rooms"
    }
  }
}

/// A step of a saga, or its compensation: what is done at most once.
struct SagaTask: Hashable, Sendable {
  /// The saga.
  let saga: SagaID
  /// The step.
  let step: SagaStep
  /// Whether it is the compensation of the step.
  let isCompensation: Bool

  /// Creates the name of a task.
  init(_ saga: SagaID, step: SagaStep, isCompensation: Bool = false) {
    self.saga = saga
    self.step = step
    self.isCompensation = isCompensation
  }
}

extension SagaTask: Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(saga)
    visitor.visit(case: step.rawValue, isCompensation)
  }

  /// What is done, and for whom.
  var description: String {
    "\(isCompensation ? "compensate " : "")\(step) of saga \(saga)"
  }
}

extension SagaTask: SentenceSubject {
  /// The step, whether it is performed or compensated.
  var subject: Subject { Subject("step", name: "\(step) of \(saga)") }

  /// The task in a note or a violation, with its saga and its step as subjects.
  var words: Sentence {
    "the \(isCompensation ? "compensation of the " : "")\(step) step of saga \(saga)\(about: self)"
  }
}

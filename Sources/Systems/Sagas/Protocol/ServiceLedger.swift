import Determinism
import ProtocolKit

/// Whose money it is, or on which day the seats and rooms are.
struct StockID: MemberwiseNumber {
  let number: UInt64
}

/// What one saga has of one service.
struct Reservation: Hashable, Sendable {
  /// How far it has come; services keep it as long as somebody may ask.
  enum State: UInt8, Hashable, Sendable {
    /// Taken, and may be given back: the mark that semantic locks heed.
    case pending = 1
    /// Taken for good.
    case final
    /// There was nothing left.
    case refused
    /// Given back, or never to be taken.
    case compensated
  }

  /// Of what.
  let stock: StockID
  /// How much the saga has taken, less what it got back.
  var taken: Int64
  var state: State
}

/// What a service has and who has taken it, on disk as one record for each change.
struct ServiceLedger: Sendable {
  /// How much there is of each stock to begin with.
  private let capacity: Int64
  private(set) var reservations = ChunkedMap<SagaID, Reservation>()
  /// What is left of each stock that somebody asked for.
  private var left = SortedMap<StockID, Int64>()
  /// The reservations of each stock that are pending or final, as an index.
  private var held = ChunkedMap<
    StockID, (sagas: SortedMap<SagaID, Reservation.State>, pending: Int64)
  >()
  /// The sagas of each customer below this number have ended.
  private(set) var settled = SortedMap<NodeID, UInt64>()

  init(capacity: Int64) {
    self.capacity = capacity
  }

  /// How much no saga has taken.
  func free(_ stock: StockID) -> Int64 { left[stock] ?? capacity }

  /// How much of a stock may be given back.
  func pending(_ stock: StockID) -> Int64 { held[stock]?.pending ?? 0 }

  /// Whose reservations of a stock there are; those that may be given back only if they count.
  func holders(of stock: StockID, countingPending: Bool) -> [SagaID] {
    held[stock]?.sagas.filter { $0.value == .final || countingPending }.map(\.key) ?? []
  }

  private mutating func index(_ reservation: Reservation, of saga: SagaID, isAdded: Bool) {
    guard reservation.state == .pending || reservation.state == .final else { return }
    let amount = reservation.state == .pending ? reservation.taken : 0
    held[reservation.stock, default: (SortedMap(), 0)].pending += isAdded ? amount : -amount
    held[reservation.stock]?.sagas[saga] = isAdded ? reservation.state : nil
  }

  /// Takes over what a record says.
  mutating func apply(_ record: ServiceRecord) {
    switch record {
    case .reservation(let saga, let reservation):
      let before = reservations[saga]?.taken ?? 0
      left[reservation.stock] = free(reservation.stock) + before - reservation.taken
      if let old = reservations[saga] { index(old, of: saga, isAdded: false) }
      index(reservation, of: saga, isAdded: true)
      reservations[saga] = reservation
    case .settled(let customer, let number):
      settled[customer] = max(settled[customer] ?? 0, number)
    }
  }

  /// Forgets the sagas that got nothing, where no orchestrator will ask again, and returns what has to be remembered.
  mutating func tidy() -> [ServiceRecord] {
    var kept = ChunkedMap<SagaID, Reservation>()
    for (saga, reservation) in reservations {
      let isOver = saga.number < settled[saga.customer] ?? 0
      let hasSome = reservation.state == .pending || reservation.state == .final
      if hasSome || !isOver { kept[saga] = reservation }
    }
    reservations = kept
    return settled.map { .settled($0.key, below: $0.value) }
      + kept.map { .reservation($0.key, $0.value) }
  }
}

/// A journal record of a service.
enum ServiceRecord: Sendable {
  /// What a saga has from now on.
  case reservation(SagaID, Reservation)
  /// The sagas of a customer below a number have ended.
  case settled(NodeID, below: UInt64)
}

extension ServiceRecord: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .reservation(let saga, let reservation):
      visitor.visit(case: reservation.state.rawValue)
      visitor.visit(saga, reservation.stock, reservation.taken)
    case .settled(let customer, let number): visitor.visit(case: 0, customer, number)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    let kind = try reader.readByte()
    guard kind > 0 else {
      self = .settled(try NodeID(from: &reader), below: try reader.readNumber())
      return
    }
    guard let state = Reservation.State(rawValue: kind) else {
      throw reader.failure("the state of a reservation")
    }
    let saga = try SagaID(from: &reader)
    let stock = try StockID(from: &reader)
    self = .reservation(
      saga, Reservation(stock: stock, taken: try reader.readSigned(), state: state))
  }
}

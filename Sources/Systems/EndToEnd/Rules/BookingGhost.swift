import Determinism
import ProtocolKit

/// What bookings promise.
enum BookingRule: Int, RuleName {
  case bound, answerTrue, seats, compensatedOnce, settled

  var rule: Rule {
    switch self {
    case .bound:
      Rule(
        "booking-within-bound", "a flight accepts at most `seats` plus `overbooking` bookings",
        because: "Compensation makes overbooking acceptable only while its cost is bounded.")
    case .answerTrue:
      Rule(
        "booking-answer-true",
        """
        a booking is accepted or refused only once, the client is told that decision, and it is \
        refused only if its shard's quota is sold out
        """,
        because: "A refusal without cause keeps the bound by flying empty.")
    case .seats:
      Rule(
        "booking-seats-exact",
        "an accepted booking gets a seat if one is free, and is bumped otherwise; this is decided only once",
        because: "Sales may run ahead of the seats, but a seat is never given twice or withheld.")
    case .compensatedOnce:
      Rule(
        "booking-compensated-once",
        "compensation is paid only to a bumped passenger, only once, and in the right amount",
        because: "Several services settle the same booking, and each of them may retry.")
    case .settled:
      Rule(
        "booking-settled",
        "after the faults heal, every accepted booking gets a seat or its compensation",
        because:
          "Timeliness may be given up because integrity is restored. A lost compensation never is.")
    }
  }
}

/// Follows every booking from its sale to its seat or its compensation.
struct BookingGhost: ApplicationGhost, RuleKeeper {
  private enum Stage: String, Sendable {
    case unknown, refused, accepted, seated, bumped, compensated
  }

  private struct Flight: Sendable {
    /// The accepted bookings of each shard.
    var sold: [Int64]
    var hasRefused: [Bool]
    var seated: Int64 = 0

    init(shards: Int) {
      sold = Array(repeating: 0, count: shards)
      hasRefused = Array(repeating: false, count: shards)
    }
  }

  private let design: Design
  private var stages: ChunkedMap<Token, Stage> = ChunkedMap()
  private var flights: ChunkedMap<Int, Flight> = ChunkedMap()
  var counts: RuleCounts<BookingRule> = RuleCounts()

  init(design: Design) {
    self.design = design
  }

  mutating func judge(_ transaction: [Change], facts: Facts) throws(InvariantViolation) {
    for change in transaction {
      if change.row.table == .account { try judgeCompensation(change) }
      guard change.row.table == .booking || change.row.table == .seat else { continue }
      guard case .book(let number) = facts.calls[change.row.token]?.command else {
        throw BookingRule.answerTrue.broken(
          "a booking was made that nobody asked for",
          detail: "there is a row for \(change.row.token)")
      }
      var flight = flights[number] ?? Flight(shards: design.shards)
      if change.row.table == .booking {
        try judgeSale(change, on: &flight, named: .flight(number))
      } else {
        try judgeSeat(change, on: &flight, named: .flight(number))
      }
      flights[number] = flight
    }
  }

  private mutating func judgeSale(
    _ change: Change, on flight: inout Flight, named subject: Subject
  ) throws(InvariantViolation) {
    let (booking, shard, isAccepted) = (change.row.token, change.row.shard, change.new.first == 1)
    let (stage, bound) = (stages[booking] ?? .unknown, design.seats + design.overbooking)
    try require(
      .answerTrue, that: stage == .unknown, otherwise: "a booking was decided twice",
      detail: "booking \(booking) is decided again, and was \(stage.rawValue)")
    stages[booking] = isAccepted ? .accepted : .refused
    if isAccepted { flight.sold[shard] += 1 } else { flight.hasRefused[shard] = true }
    let (sold, total) = (flight.sold, flight.sold.reduce(0, +))
    try require(
      .bound, that: total <= bound, otherwise: "a flight was overbooked beyond the bound",
      detail:
        "booking \(booking) brings \(subject) to \(total, of: "booking"), above its bound of \(bound)"
    )
    guard !isAccepted else { return }
    try require(
      .answerTrue,
      that: sold[shard] >= bound / Int64(design.shards)
        && (flight.hasRefused.contains(false) || total == bound),
      otherwise: "a booking was refused with quota left",
      detail:
        "shard \(shard) refuses booking \(booking); the shards have sold \(sold) of \(subject)")
  }

  private mutating func judgeSeat(
    _ change: Change, on flight: inout Flight, named subject: Subject
  ) throws(InvariantViolation) {
    let (booking, isSeated) = (change.row.token, change.new == [1])
    let (stage, taken, seats) = (stages[booking] ?? .unknown, flight.seated, design.seats)
    try require(
      .seats, that: stage == .accepted && isSeated == (taken < seats),
      otherwise: "a seat was given or withheld wrongly",
      detail:
        "booking \(booking) was \(stage.rawValue), and is \(isSeated ? "seated" : "bumped") with "
        + "\(taken) of \(seats, of: "seat") of \(subject) taken")
    stages[booking] = isSeated ? .seated : .bumped
    if isSeated { flight.seated += 1 }
  }

  private mutating func judgeCompensation(_ change: Change) throws(InvariantViolation) {
    let entry = change.entry(opening: 0)
    let booking = entry?.operation ?? Token(stored: change.new.last ?? 0)
    let stage = stages[booking] ?? .unknown
    try require(
      .compensatedOnce,
      that: stage == .bumped && entry?.amount == design.compensation
        && change.row.id == booking.node.denseIndex,
      otherwise: stage == .compensated
        ? "a passenger was compensated twice" : "a compensation was paid that was not due",
      detail: """
        booking \(booking) was paid a compensation when it was \
        \(stage == .compensated ? "already compensated" : stage.rawValue): the account goes from \
        \(change.old.first ?? 0) to \(change.new.first ?? 0)
        """)
    stages[booking] = .compensated
  }

  mutating func judge(
    _ answer: Answer, to call: Call, by node: NodeID, facts: Facts
  ) throws(InvariantViolation) {
    let stage = stages[call.operation] ?? .unknown
    try require(
      .answerTrue, that: stage != .unknown && answer == (stage == .refused ? .refused : .accepted),
      otherwise: "an answer is not what the database has committed",
      detail:
        "\(node) answers booking \(call.operation) with \(answer), and it is \(stage.rawValue)")
  }

  mutating func judgeEnd(services: [NodeID], facts: Facts) throws(InvariantViolation) {
    for (booking, stage) in stages where stage != .refused {
      try require(
        .settled, that: stage == .seated || stage == .compensated,
        otherwise: "a passenger has neither a seat nor a compensation long after the heal",
        detail: """
          booking \(booking) was \(stage.rawValue), but has neither a seat nor a compensation \
          long after the heal
          """)
    }
  }
}

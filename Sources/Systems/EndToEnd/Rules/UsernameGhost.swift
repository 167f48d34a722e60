import Determinism
import ProtocolKit

/// What registrations promise.
enum UsernameRule: Int, RuleName {
  case unique, answerTrue, logOrder, reservationStages, completes

  var rule: Rule {
    switch self {
    case .unique:
      Rule(
        "username-unique", "no two users have the same name, and no user loses its name",
        because:
          "Uniqueness needs one place that decides for a name. A check on one shard says nothing "
          + "about an insert on another.")
    case .answerTrue:
      Rule(
        "username-answer-true",
        """
        a user gets only the name that it asked for; a registration is accepted only if the user \
        exists, and refused only if another user has the name
        """,
        because: "A refusal without an owner keeps names unique by giving them to nobody.")
    case .logOrder:
      Rule(
        "username-log-order",
        "with `uniqueness: \"log\"`, a name goes to the user whose claim comes first in the log partition",
        because: "Processors and replays agree only because the order of the log decides.")
    case .reservationStages:
      Rule(
        "username-reservation-stages",
        """
        a reservation is taken over only after it expires, is confirmed only for the pending user \
        who holds it, and never changes once confirmed; a user is created only after that \
        confirmation
        """,
        because:
          "The confirmation is the one decision for a name; a user that rests on less may be a second."
      )
    case .completes:
      Rule(
        "username-completes",
        """
        after the faults heal, a user exists for every name that has a confirmed reservation or a \
        claim in the log
        """,
        because: "A name that is decided and has no user is lost to everybody.")
    }
  }
}

/// Compares the users on all shards with the claims and reservations of their names.
struct UsernameGhost: ApplicationGhost, RuleKeeper {
  private struct Holders: Sendable {
    /// The user on each shard that has one.
    var users: [Token] = []
    var confirmed: [Token] = []
    /// The first claim in each partition that has one.
    var claims: SortedMap<Int, Token> = SortedMap()
  }

  private let design: Design
  private var names: ChunkedMap<Int, Holders> = ChunkedMap()
  var counts: RuleCounts<UsernameRule> = RuleCounts()

  init(design: Design) {
    self.design = design
  }

  var caveats: Caveats {
    var caveats = Caveats(waiving: [UsernameRule.unique], by: design.uniquenessWaiver)
    let absent: [UsernameRule] =
      switch design.uniqueness {
      case .checkThenAct: [.logOrder, .reservationStages, .completes]
      case .log: [.reservationStages]
      case .reservation: [.logOrder]
      }
    caveats.absent = absent.map(\.rule.slug)
    return caveats
  }

  mutating func judge(_ event: LogEvent, in partition: Int, facts: Facts) {
    guard case .request(let call) = event, case .register(let name) = call.command,
      names[name]?.claims[partition] == nil
    else { return }
    names[name, default: Holders()].claims[partition] = call.operation
  }

  func hasTakenEffect(_ event: LogEvent) -> Bool {
    guard case .request(let call) = event, case .register(let name) = call.command else {
      return true
    }
    return names[name]?.users.isEmpty == false
  }

  mutating func judge(_ transaction: [Change], facts: Facts) throws(InvariantViolation) {
    for change in transaction where change.old != change.new {
      if change.row.table == .user { try judgeUser(change, facts: facts) }
      if change.row.table == .reservation { try judgeReservation(change, facts: facts) }
    }
  }

  private mutating func judgeUser(_ change: Change, facts: Facts) throws(InvariantViolation) {
    let (name, subject) = (names[change.row.id] ?? Holders(), Subject.name(change.row.id))
    let user = Token(stored: change.new.first ?? 0)
    // A shard's own index holds even where uniqueness across shards is waived.
    let rival =
      change.old.first.map(Token.init(stored:))
      ?? (design.uniquenessWaiver == nil ? name.users.first : nil)
    try require(
      .unique, that: rival == nil, otherwise: "two users got the same name",
      detail: """
        shard \(change.row.shard) gave \(subject) to user \(user), but user \(rival ?? user) \
        already has that name
        """)
    try require(
      .answerTrue, that: facts.calls[user]?.command == .register(name: change.row.id),
      otherwise: "a user got a name that it did not ask for", detail: "user \(user) gets \(subject)"
    )
    switch design.uniqueness {
    case .checkThenAct: break
    case .log:
      try require(
        .logOrder, that: name.claims.values.contains(user),
        otherwise: "a name did not go to its first claim",
        detail: "user \(user) gets \(subject), whose first claim is \(name.claims.values)")
    case .reservation:
      try require(
        .reservationStages, that: name.confirmed.contains(user),
        otherwise: "a user was created without a confirmed reservation",
        detail: "user \(user) gets \(subject), which is confirmed for \(name.confirmed)")
    }
    names[change.row.id, default: Holders()].users.append(user)
  }

  private mutating func judgeReservation(_ change: Change, facts: Facts) throws(InvariantViolation)
  {
    let (old, new) = (Reservation(change.old), Reservation(change.new))
    let words = { (held: Reservation?) -> Sentence in
      held.map { "\($0.isConfirmed ? "confirmed" : "reserved") for user \($0.user)" } ?? "free"
    }
    let breach = breach(from: old, to: new, facts: facts)
    try require(
      .reservationStages, that: breach == nil, otherwise: breach ?? "",
      detail:
        "\(Subject.name(change.row.id)) was \(words(old)), and was overwritten as \(words(new))")
    if let new, new.isConfirmed {
      names[change.row.id, default: Holders()].confirmed.append(new.user)
    }
  }

  private func breach(from old: Reservation?, to new: Reservation?, facts: Facts) -> String? {
    guard let new else { return "a reservation was deleted" }
    if old?.isConfirmed == true { return "a confirmed reservation was replaced" }
    guard new.isConfirmed else {
      let hasExpired = old.map { .milliseconds(new.since - $0.since) >= design.reservationExpiry }
      return hasExpired ?? true ? nil : "a reservation was replaced before its expiry"
    }
    guard old?.user == new.user else { return "a user confirmed a reservation that it had lost" }
    let isPending = (0..<design.shards).contains {
      !facts[RowAddress(.pending, new.user, shard: $0)].isEmpty
    }
    return isPending ? nil : "a reservation was confirmed without a pending user"
  }

  mutating func judge(
    _ answer: Answer, to call: Call, by node: NodeID, facts: Facts
  ) throws(InvariantViolation) {
    guard case .register(let number) = call.command else { return }
    let (name, user) = (names[number] ?? Holders(), call.operation)
    let isTrue =
      answer == .accepted
      ? name.users.contains(user)
      : answer == .refused && (name.users + name.confirmed).contains { $0 != user }
    try require(
      .answerTrue, that: isTrue, otherwise: "an answer is not what the database has committed",
      detail:
        "\(node) answers user \(user) with \(answer), and \(Subject.name(number)) has the users \(name.users)"
    )
  }

  mutating func judgeEnd(services: [NodeID], facts: Facts) throws(InvariantViolation) {
    for (number, name) in names {
      guard let winner = name.confirmed.first ?? name.claims.values.first else { continue }
      try require(
        .completes, that: !name.users.isEmpty, otherwise: "a name has no user long after the heal",
        detail: "\(Subject.name(number)) is decided for user \(winner), who does not exist")
    }
  }
}

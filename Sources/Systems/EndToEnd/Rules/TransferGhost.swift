import Determinism
import ProtocolKit

/// What transfers promise.
enum TransferRule: Int, RuleName {
  case once, exact, backed, answerTrue, completes

  var rule: Rule {
    switch self {
    case .once:
      Rule(
        "transfer-leg-once", "a transfer is debited or declined only once, and credited only once",
        because:
          "Clients, producers and consumers all repeat records. Only the request ID, stored with each "
          + "leg, keeps a repeat from moving money again.")
    case .exact:
      Rule(
        "transfer-exact",
        """
        a debit or a credit moves exactly the transfer's amount and commits with its request ID, \
        and a transfer is declined if and only if the payer's balance is too low
        """,
        because: "Any other change of a balance creates or destroys money.")
    case .backed:
      Rule(
        "transfer-leg-order",
        "a transfer is debited only after its request is in the log, and credited only after it is debited",
        because:
          "The logged request is what finishes a debit, and a credit without one creates money.")
    case .answerTrue:
      Rule(
        "transfer-answer-true",
        """
        a transfer is reported as accepted only if it was debited, and as refused only if it was \
        permanently declined
        """,
        because: "A payer who is refused sends the money again.")
    case .completes:
      Rule(
        "transfer-completes",
        """
        after the faults heal, every transfer in the log is debited or declined, and every debited \
        transfer is credited
        """,
        because:
          "Without atomic commit money is in flight for a while. If it stays there, it is lost.")
    }
  }
}

/// Compares every change of a balance with the transfers in the log.
struct TransferGhost: ApplicationGhost, RuleKeeper {
  private enum Stage: String, Sendable {
    case logged, declined, debited, credited
  }

  private let design: Design
  private var stages: ChunkedMap<Token, Stage> = ChunkedMap()
  /// The transfers whose credit is in the log.
  private var forwarded: ChunkedMap<Token, Bool> = ChunkedMap()
  private var balances: SortedMap<Int, Int64> = SortedMap()
  var counts: RuleCounts<TransferRule> = RuleCounts()

  var caveats: Caveats {
    var caveats = Caveats()
    caveats.watch(.duplication, among: counts[.once])
    return caveats
  }

  init(design: Design) {
    self.design = design
  }

  mutating func judge(_ event: LogEvent, in partition: Int, facts: Facts) {
    if case .request = event, stages[event.operation] == nil { stages[event.operation] = .logged }
    if case .credit = event { forwarded[event.operation] = true }
  }

  func hasTakenEffect(_ event: LogEvent) -> Bool {
    let stage = stages[event.operation]
    guard case .request = event else { return stage == .credited }
    return stage == .declined || stage != .logged && forwarded[event.operation] != nil
  }

  mutating func judge(_ transaction: [Change], facts: Facts) throws(InvariantViolation) {
    let account = transaction.first { $0.row.table == .account }
    guard let leg = transaction.first(where: { $0.row.table == .debit || $0.row.table == .credit }),
      case .transfer(let payer, let payee, let amount) = facts.calls[leg.row.token]?.command
    else {
      throw TransferRule.exact.broken(
        "a transaction lacks the ID of a transfer",
        detail: "shard \(transaction[0].row.shard) writes the keys \(transaction.map(\.row.key))")
    }
    let (transfer, isDebit) = (leg.row.token, leg.row.table == .debit)
    let (number, change) = isDebit ? (payer, -amount) : (payee, amount)
    let balance = balances[number] ?? design.balance
    let next: Stage = isDebit ? (leg.new == [1] ? .debited : .declined) : .credited
    try advance(transfer, to: next)
    let isExact =
      account.map {
        $0.row.id == number && $0.new.first == balance + change
          && $0.entry(opening: design.balance)?.operation == transfer
      } ?? true
    try require(
      .exact,
      that: isExact && (next == .declined) == (account == nil)
        && (next == .declined) == (balance + change < 0),
      otherwise: "a leg was not decided by its amount and the balance",
      detail:
        "transfer \(transfer) of \(amount) is \(next.rawValue) with \(balance) in account \(number), "
        + "and \(account.map { "leaves \($0.new) in account \($0.row.id)" } ?? "changes no account")"
    )
    if account != nil { balances[number] = balance + change }
  }

  private mutating func advance(_ transfer: Token, to next: Stage) throws(InvariantViolation) {
    let stage = stages[transfer]
    let detail = { () -> Sentence in
      stage == next
        ? "transfer \(transfer) was \(next.rawValue) twice"
        : "transfer \(transfer) was \(next.rawValue) when it was \(stage?.rawValue ?? "not logged")"
    }
    try require(
      .once, that: next == .credited ? stage != .credited : stage == nil || stage == .logged,
      otherwise: next == .credited
        ? "a transfer was credited twice" : "a transfer was decided twice",
      detail: detail())
    try require(
      .backed, that: stage == (next == .credited ? .debited : .logged),
      otherwise: "a leg came before what it follows from", detail: detail())
    stages[transfer] = next
  }

  mutating func judge(
    _ answer: Answer, to call: Call, by node: NodeID, facts: Facts
  ) throws(InvariantViolation) {
    let stage = stages[call.operation]
    try require(
      .answerTrue,
      that: answer == .accepted
        ? stage == .debited || stage == .credited : answer == .refused && stage == .declined,
      otherwise: "an answer is not what the database has committed",
      detail:
        "\(node) answers transfer \(call.operation) with \(answer), and it is \(stage?.rawValue ?? "not logged")"
    )
  }

  mutating func judgeEnd(services: [NodeID], facts: Facts) throws(InvariantViolation) {
    for (transfer, stage) in stages {
      try require(
        .completes, that: stage == .credited || stage == .declined,
        otherwise: stage == .debited
          ? "a debit has no credit long after the heal" : "a logged transfer was never decided",
        detail: """
          transfer \(transfer) was \(stage.rawValue), but never \
          \(stage == .debited ? "credited" : "debited or declined")
          """)
    }
  }
}

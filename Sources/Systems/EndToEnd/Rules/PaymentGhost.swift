import Determinism
import ProtocolKit

/// What payments promise.
enum PaymentRule: Int, RuleName {
  case chargedOnce, hopOnce, keyWithEffect, exact, keyRetained, answerTrue

  var rule: Rule {
    switch self {
    case .chargedOnce:
      Rule(
        "payment-charged-once",
        "a payment is charged or declined only once, however often any hop retries it",
        because:
          "Only the client knows that two requests are one payment. Unless its key reaches the "
          + "transaction and is checked there, a retry is a second charge.")
    case .hopOnce:
      Rule(
        "payment-hop-once",
        "a gateway or a service acts only once on each request ID, even if the request is retransmitted",
        because: "A hop that acts on a retransmission duplicates a request that was sent once.")
    case .keyWithEffect:
      Rule(
        "payment-key-with-effect", "a charge and its idempotency key commit in one transaction",
        because:
          "A crash between the two leaves a charge that is repeated, or a key without a charge.")
    case .exact:
      Rule(
        "payment-exact",
        """
        a charge debits exactly the payment's amount, and a payment is declined if and only if the \
        balance is too low
        """,
        because:
          "Deduplication is worth nothing if the one charge is wrong or is refused for no cause.")
    case .keyRetained:
      Rule(
        "payment-key-retained",
        """
        an idempotency key is purged only after `key_retention`, and only if the purge horizon \
        (the highest purged key) covers it, so that a late retry is refused
        """,
        because: "A retry that finds neither its key nor a horizon is charged again.")
    case .answerTrue:
      Rule(
        "payment-answer-true",
        "the answer to a payment matches what the database has committed for it",
        because:
          "A shop ships on an accepted payment, and a customer pays again after a refused one.")
    }
  }
}

/// Compares the ledger and the stored keys with the payments that clients sent.
struct PaymentGhost: ApplicationGhost, RuleKeeper {
  private let design: Design
  /// The payment that each key decided, and whether it was charged.
  private var keys: ChunkedMap<Token, (payment: Token, isCharged: Bool)> = ChunkedMap()
  /// The key under which each payment was first decided.
  private var decided: ChunkedMap<Token, Token> = ChunkedMap()
  /// The keys that each payment has reached a service with.
  private var offered: ChunkedMap<Token, [Token]> = ChunkedMap()
  /// The latest request ID under which a gateway forwarded each client request.
  private var forwarded: ChunkedMap<Token, Token> = ChunkedMap()
  /// The highest key that each shard has purged of each issuer, under the horizon's address.
  private var purged: SortedMap<RowAddress, Token> = SortedMap()
  /// Every state of each account, and which was the latest when a statement was asked for.
  private var versions: SortedMap<Int, ChunkedLog<[Int64]>> = SortedMap()
  private var askedAt: ChunkedMap<Token, Int> = ChunkedMap()
  /// The payments that were charged, where one may be charged again; and the first that was.
  private var charged: ChunkedMap<Token, Bool> = ChunkedMap()
  private var chargedTwice: Token?
  var counts: RuleCounts<PaymentRule> = RuleCounts()

  init(design: Design) {
    self.design = design
  }

  var caveats: Caveats {
    var caveats = Caveats(waiving: [PaymentRule.chargedOnce], by: design.doubleChargeWaiver)
    caveats.watch(.duplication, among: counts[.exact])
    if let payment = chargedTwice {
      caveats.report(
        .duplication, "payment \(payment) was charged twice", allowedBy: design.doubleChargeWaiver)
    }
    return caveats
  }

  private func states(of account: Int) -> ChunkedLog<[Int64]> {
    versions[account] ?? [[design.balance]]
  }

  mutating func judge(_ call: Call, facts: Facts) throws(InvariantViolation) {
    if case .statement(let account) = call.command, askedAt[call.operation] == nil {
      askedAt[call.operation] = states(of: account).count - 1
    }
    guard call.hop != call.origin else { return }
    let earlier = forwarded[call.origin] ?? call.hop
    try require(
      .hopOnce, that: earlier == call.hop || earlier.life < call.hop.life,
      otherwise: "a gateway forwarded one request as two",
      detail:
        "request \(call.origin) of \(call.operation) is forwarded as \(earlier) and as \(call.hop)")
    forwarded[call.origin] = call.hop
    let key = call.key ?? call.hop
    if offered[call.operation]?.last != key { offered[call.operation, default: []].append(key) }
  }

  mutating func judge(_ transaction: [Change], facts: Facts) throws(InvariantViolation) {
    let charge = transaction.first { $0.row.table == .account }
    let stored = transaction.first { $0.row.table == .idempotencyKey && !$0.new.isEmpty }
    if charge != nil || stored != nil { try judge(charge: charge, key: stored, facts: facts) }
    for change in transaction { try judgeRetention(change, facts: facts) }
  }

  private mutating func judge(charge: Change?, key: Change?, facts: Facts)
    throws(InvariantViolation)
  {
    let entry = charge?.entry(opening: design.balance)
    guard let key, key.new.count == 3,
      case .pay(let account, let amount) = facts.calls[Token(stored: key.new[2])]?.command
    else {
      throw PaymentRule.keyWithEffect.broken(
        "a transaction lacks the key of a payment",
        detail: entry.map { "payment \($0.operation) is charged without a key" }
          ?? "a stored key names no payment")
    }
    let (payment, token, isCharged) = (Token(stored: key.new[2]), key.row.token, key.new[0] == 1)
    try judgeOnce(payment, under: token)
    try require(
      .keyWithEffect,
      that: isCharged == (charge != nil) && offered[payment]?.contains(token) == true,
      otherwise: "a stored key does not match its transaction",
      detail:
        "key \(token) says that payment \(payment) is \(isCharged ? "charged" : "declined"), and "
        + "the transaction changes \(charge == nil ? "no" : "an") account")
    let balance = states(of: account).last?[0] ?? 0
    let isExact =
      charge.map {
        $0.row.id == account && entry?.operation == payment && $0.new.first == balance - amount
      } ?? true
    try require(
      .exact, that: isExact && isCharged == (amount <= balance),
      otherwise: "a payment was not decided by its amount and the balance",
      detail:
        "payment \(payment) of \(amount) finds \(balance) in account \(account), and "
        + "\(charge.map { "leaves \($0.new) in account \($0.row.id)" } ?? "is declined")")
    keys[token] = (payment, isCharged)
    if isCharged, design.doubleChargeWaiver != nil {
      if charged[payment] != nil { chargedTwice = chargedTwice ?? payment }
      charged[payment] = true
    }
    if let charge { versions[account, default: [[design.balance]]].append(charge.new) }
  }

  private mutating func judgeOnce(_ payment: Token, under key: Token) throws(InvariantViolation) {
    let first = decided[payment]
    if design.doubleChargeWaiver == nil {
      try require(
        .chargedOnce, that: first == nil, otherwise: "a payment was decided twice",
        detail: """
          payment \(payment) was executed twice, \
          \(first == key ? "both times" : "first under idempotency key \(first ?? key) and then") \
          under idempotency key \(key)
          """)
    }
    decided[payment] = first ?? key
    try require(
      .hopOnce, that: keys[key]?.payment != payment,
      otherwise: "a service acted twice on a request",
      detail: "payment \(payment) commits under key \(key) again")
  }

  private mutating func judgeRetention(_ change: Change, facts: Facts) throws(InvariantViolation) {
    if change.row.table == .purgeHorizon {
      try require(
        .keyRetained, that: change.new.first ?? 0 >= change.old.first ?? 0,
        otherwise: "a purge horizon went back",
        detail: "shard \(change.row.shard) replaces horizon \(change.old) with \(change.new)")
    }
    guard change.row.table == .idempotencyKey, change.new.isEmpty, change.old.count == 3
    else { return }
    let key = change.row.token
    let row = RowAddress(.purgeHorizon, key.node.denseIndex, shard: change.row.shard)
    let horizon = facts[row]
    try require(
      .keyRetained,
      that: horizon.count == 2 && horizon[0] >= key.stored
        && .milliseconds(horizon[1] - change.old[1]) >= design.keyRetention,
      otherwise: "a key was deleted early, or without a horizon",
      detail: "key \(key), stored at \(change.old[1]) ms, is deleted with the horizon \(horizon)")
    purged[row] = max(key, purged[row] ?? key)
  }

  mutating func judge(
    _ answer: Answer, to call: Call, by node: NodeID, facts: Facts
  ) throws(InvariantViolation) {
    let payment = call.operation
    let candidates = call.hop == call.origin ? offered[payment] ?? [] : [call.key ?? call.hop]
    let outcomes = candidates.compactMap { keys[$0] }.filter { $0.payment == payment }
    let isTrue: Bool =
      switch (call.command, answer) {
      case (.pay, .accepted): outcomes.contains { $0.isCharged }
      case (.pay, .refused): outcomes.contains { !$0.isCharged }
      case (.pay(let account, _), .expired):
        candidates.contains { key in
          let row = RowAddress(.purgeHorizon, key.node.denseIndex, shard: account % design.shards)
          return purged[row].map { key <= $0 } ?? false
        }
      case (.statement(let account), .values(let values)):
        states(of: account).dropFirst(askedAt[payment] ?? 0).contains(values)
      default: false
      }
    let other = call.key.flatMap { keys[$0]?.payment }.flatMap { $0 == payment ? nil : $0 }
    try require(
      .answerTrue, that: isTrue, otherwise: "an answer is not what the database has committed",
      detail: """
        \(node) answered payment \(payment), \"\(call.command)\", with \(answer), but the \
        database has not committed that
        """
          + (other.map { ". Its idempotency key belongs to payment \($0)" as Sentence } ?? ""))
  }
}

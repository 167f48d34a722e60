import Determinism
import ProtocolKit
import Workloads

/// What needs a cause: rollbacks, failures and giving up.
///
/// Timeouts get half their length as slack, since the clocks that measure them may run fast.
extension PercolatorRules {
  /// The latest operation of a user: no user waits for the reply to an earlier one.
  struct Attempt: Sendable {
    let client: NodeID
    let request: DatabaseRequest<NoToken>
    /// The instant of its first request.
    let since: Instant
  }

  mutating func note(_ request: DatabaseRequest<NoToken>, of client: NodeID) {
    let earlier = attempts[request.user]
    let since = earlier?.request.sequence == request.sequence ? earlier?.since : nil
    attempts[request.user] = Attempt(client: client, request: request, since: since ?? now)
  }

  mutating func judge(
    _ reply: DatabaseReply<NoToken>, from node: NodeID, to client: NodeID
  ) throws(InvariantViolation) {
    guard
      let attempt = attempts.values.last(where: { $0.client == client && $0.request.id == reply.id }
      )
    else { return }
    let request = attempt.request
    if reply.body == (request.action.isRead ? .failed : .unknown) {
      let age: Nanoseconds = now - attempt.since
      try require(
        .justified, that: age >= configuration.patience / 2,
        otherwise: "a coordinator gave up without cause",
        detail: "\(node) gave up \(request.action) after at most \(age)")
    } else if !request.action.isRead {
      let receipt = Receipt(sequence: request.sequence, isDone: reply.body == .done)
      try observe(.told(receipt, to: request.user), by: node)
    }
  }

  /// A register gets the value that was asked for, and an operation fails only if its snapshot lacks the funds.
  mutating func judge(
    _ receipt: Receipt, of user: UserID, writtenBy start: Timestamp
  ) throws(InvariantViolation) {
    guard let request = attempts[user]?.request, request.sequence == receipt.sequence
    else { return }
    if receipt.isDone { return try judge(request.action, writtenBy: start) }
    var isCovered = true
    if case .transfer(let source, let target, let amount) = request.action {
      let isJoint = configuration.overdraft != .none
      let funds = (isJoint ? [source, source ^ 1] : [source]).map { account in
        versions[Key(account)]?.last { $0.time <= start }?.value ?? configuration.balance
      }
      isCovered = funds.reduce(0, +) >= amount || isJoint && target == source ^ 1
    }
    try require(
      .justified, that: !isCovered, otherwise: "an operation failed without cause",
      detail:
        "transaction \(start) records a failure of \(request.action), which its snapshot allows")
  }

  private mutating func judge(
    _ action: DatabaseAction, writtenBy start: Timestamp
  ) throws(InvariantViolation) {
    guard configuration.data == .register, let key = action.key else { return }
    let value: Int64? = if case .write(_, let value) = action { value } else { nil }
    let written = transactions[start]?.primary
    try require(
      .truthful, that: written == Mutation(key: Key(key), value: value),
      otherwise: "a transaction wrote something other than its user asked for",
      detail: "transaction \(start) records \(action) as done, but does not write that")
  }

  /// Judges the first record of how a transaction ended, before it takes effect.
  mutating func judgeCause(
    of fate: Fate, for start: Timestamp, at key: Key, by node: NodeID
  ) throws(InvariantViolation) {
    guard let transaction = transactions[start], transaction.ended.isEmpty else { return }
    if case .committed(let time) = fate {
      if !transaction.isAnnounced { recoveries.append((start, time)) }
      return
    }
    guard let since = transaction.since, !transaction.isGivenUp else { return }
    let isLocked = locks[key].map { $0 != start } ?? false
    guard !isLocked, versions[key]?.last?.time ?? start <= start else { return }
    let age: Nanoseconds = now - since
    try require(
      .justified, that: age >= configuration.lockLife / 2,
      otherwise: "a shard rolled back a transaction without cause",
      detail: """
        \(node) rolled back transaction \(start) on \(key.description) without a conflict, at \
        most \(age) after its first prewrite
        """)
  }

  /// Commit wait is about the clocks of all coordinators, which a shard's step does not show.
  mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    while let (start, time) = recoveries.popLast() {
      guard let clock = configuration.clock else { continue }
      let slow = coordinators.first { clock.latest(at: clocks.wall(of: $0), of: $0) < time }
      try require(
        .commitWait, that: slow == nil,
        otherwise: "a shard committed a transaction before its timestamp had passed",
        detail: """
          \(node) committed transaction \(start) at \(time), but \(slow ?? node) can still begin \
          a transaction below that
          """)
    }
  }
}

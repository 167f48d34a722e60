import Determinism
import ProtocolKit
import Workloads

/// What users hear, judged by the messages.
extension CommitInvariants {
  /// The latest request of a user: no user waits for the reply to an earlier one.
  struct Attempt: Sendable {
    let client: NodeID
    let request: DatabaseRequest<NoToken>
  }

  /// Notes a reply to a change that its user may still wait for.
  mutating func note(_ reply: DatabaseReply<NoToken>, to client: NodeID) {
    guard reply.body == .done || reply.body == .failed,
      let request = attempts.values.last(where: { $0.client == client && $0.request.id == reply.id }
      )?.request, !request.action.isRead
    else { return }
    replies.append(
      Answer(user: request.user, sequence: request.sequence, isDone: reply.body == .done))
  }

  /// A reply is final, whatever becomes of the records behind it.
  mutating func judge(
    reply answer: Answer, by node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    let operation = UserOperation(answer)
    let commit = operations[operation]?.committed?.at
    try require(
      .truthful, that: (commit != nil) == answer.isDone,
      otherwise: answer.isDone
        ? "a user was told of an effect that there is not"
        : "a user was told that something failed which was committed",
      detail: """
        \(node) replies that \(answer)\(about: answer.operation), but it is \
        \(commit == nil ? "not " : "")committed
        """)
    let record = commit ?? operations[operation]?.told?.at
    try require(
      .durable, that: record?.isLost(at: node, behind: synced) != true,
      otherwise: "a node said what is not on its disk yet",
      detail: "\(node) replied that \(answer) before its log record was durable")
    if !answer.isDone { operations[operation, default: OperationGhost()].hasFailed = true }
  }

  mutating func judge(
    refusalOf transaction: TransactionID, adding additions: [Amount], to balances: [Int64],
    at node: NodeID
  ) throws(InvariantViolation) {
    // A queue takes any new message; `messages-in-turn` judges what is taken from it.
    let isCovered = zip(additions, balances).allSatisfy {
      $0.amount + (node == queue ? 0 : $1) >= 0
    }
    try require(
      .justified, that: !isCovered,
      otherwise: "a participant refused a transaction without cause",
      detail:
        "\(node) voted no on \(transaction), although it can \(Work(additions: additions).description)"
    )
  }
}

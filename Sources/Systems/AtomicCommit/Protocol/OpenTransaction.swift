import Determinism
import ProtocolKit
import Workloads

/// A transaction about which its coordinator has not decided yet.
struct OpenTransaction: Sendable {
  /// Who waits for the answer, in the latest of its attempts.
  struct Asker: Sendable {
    let client: NodeID
    let request: RequestID
  }

  /// What participants are asked for, one after the other.
  enum Phase: Sendable {
    case work
    case votes
    /// Only where there are three phases.
    case readiness
  }

  /// What one participant has to do with it.
  struct Part: Sendable {
    let participant: NodeID
    let work: Work
    /// The branch in which the work was done.
    var branch: BranchID?
    /// What was read there.
    var balances: [Int64] = []
    var vote: Vote?
    var isReady = false
  }

  let user: UserID
  let sequence: UInt64
  let isRead: Bool
  /// Whether it changes something at one participant only, which then decides.
  let isLone: Bool
  var asker: Asker
  private(set) var parts: [Part]
  private(set) var phase = Phase.work
  /// When the phase began.
  private(set) var since: LocalTime

  init(
    _ request: DatabaseRequest<NoToken>, for asker: Asker, parts: [Part], isLone: Bool,
    since: LocalTime
  ) {
    user = request.user
    sequence = request.sequence
    isRead = request.action.isRead
    self.isLone = isLone
    self.asker = asker
    self.parts = parts
    self.since = since
  }

  /// The parts whose answer is missing in this phase.
  var missing: [Part] { parts.filter(isMissing) }

  /// Whether all answers of this phase are there.
  var isAnswered: Bool { !parts.contains(where: isMissing) }

  func isMissing(_ part: Part) -> Bool {
    switch phase {
    case .work: part.branch == nil
    case .votes: part.vote == nil
    case .readiness: part.vote == .yes && !part.isReady
    }
  }

  /// Whether anybody is ready to commit.
  var isReady: Bool { parts.contains(where: \.isReady) }

  /// All balances that were read, in the order of the accounts, with what is on its way to them.
  var contents: [Int64] {
    var balances = SortedMap<UInt64, Int64>()
    for (account, amount) in parts.lazy.flatMap({ zip($0.work.reads, $0.balances) }) {
      balances[account, default: 0] += amount
    }
    return Array(balances.values)
  }

  func answer(_ isDone: Bool) -> Answer { Answer(user: user, sequence: sequence, isDone: isDone) }

  /// What it means if it commits under this name.
  func commitment(as transaction: TransactionID) -> Commitment {
    Commitment(
      transaction: transaction,
      participants: parts.compactMap { $0.work.additions.isEmpty ? nil : $0.participant },
      answer: answer(true))
  }

  /// Goes on to what participants are asked for next.
  mutating func begin(_ phase: Phase, at now: LocalTime) {
    self.phase = phase
    since = now
  }

  /// Notes what a participant answers to the question of a phase; returns whether it was missing.
  mutating func note(
    _ phase: Phase, of participant: NodeID, by change: (inout Part) -> Void
  ) -> Bool {
    guard phase == self.phase,
      let place = parts.firstIndex(where: { $0.participant == participant && isMissing($0) })
    else { return false }
    change(&parts[place])
    return true
  }
}

import Determinism
import ProtocolKit
import SystemKit

/// An account as a read found it: with the transaction that wrote it last.
struct AccountVersion: Sendable {
  let account: UInt64
  let writer: TransactionID
}

/// What audits read and in which order participants installed changes, for the isolation checker.
struct SerializabilityGhost: Sendable {
  /// A transaction's work at one participant.
  private struct Part: Sendable {
    let participant: NodeID
    let work: Work
    /// What it read, once the participant has voted that it only read.
    var reads: [AccountVersion]?
  }

  private let groups: [Membership]
  /// The message queue, which keeps no accounts.
  private let queue: NodeID?
  private var parts: SortedMap<TransactionID, [Part]> = SortedMap()
  /// The reads that nodes have validated but not voted on; a deposed leader never will.
  private var validated: SortedMap<TransactionID, [(node: NodeID, reads: [AccountVersion])]> =
    SortedMap()
  /// The commits in the order of their records.
  private var commits: [(transaction: TransactionID, at: Writing)] = []

  init(groups: [Membership], queue: NodeID?) { (self.groups, self.queue) = (groups, queue) }

  mutating func observeSend(
    of word: CommitWord, about transaction: TransactionID, from sender: NodeID, to recipient: NodeID
  ) {
    if case .work(let work) = word {
      let participant = groups.participant(at: recipient)
      guard place(of: participant, in: transaction) == nil else { return }
      parts[transaction, default: []].append(Part(participant: participant, work: work))
    } else if word == .vote(.readOnly),
      let place = place(of: groups.participant(at: sender), in: transaction)
    {
      parts[existing: transaction][place].reads =
        validated[transaction]?.last { $0.node == sender }?.reads
    }
  }

  private func place(of participant: NodeID, in transaction: TransactionID) -> Int? {
    parts[transaction]?.firstIndex { $0.participant == participant }
  }

  mutating func validate(_ reads: [AccountVersion], of transaction: TransactionID, at node: NodeID)
  {
    validated[transaction, default: []].append((node, reads))
  }

  mutating func commit(_ transaction: TransactionID, at writing: Writing) {
    if writing.node != queue { commits.append((transaction, writing)) }
  }

  mutating func forget(at node: NodeID, behind end: JournalPosition) {
    commits.removeAll { $0.at.isLost(at: node, behind: end) }
  }

  /// A change adds to a balance, so that it reads the version which it replaces.
  private var committed: [ObservedTransaction] {
    var writers = SortedMap<TransactionID, ObservedTransaction>()
    var latest = SortedMap<UInt64, UInt64>()
    for (transaction, writing) in commits {
      let work = parts[transaction]?.first { $0.participant == writing.node }?.work ?? Work()
      var observed = writers[transaction] ?? ObservedTransaction(transaction.subject)
      for account in work.additions.map(\.account)
      where !observed.writes.contains(where: { $0.key == account }) {
        observed.reads.append((account, latest[account] ?? 0))
        observed.writes.append((account, transaction.number))
        latest[account] = transaction.number
      }
      writers[transaction] = observed
    }
    let audits = parts.filter { $0.value.allSatisfy { $0.reads != nil } }.map {
      transaction, parts in
      var audit = ObservedTransaction(transaction.subject)
      audit.reads = parts.flatMap { $0.reads ?? [] }.map { ($0.account, $0.writer.number) }
      return audit
    }
    return Array(writers.values) + audits
  }

  func judge(counts: inout RuleCounts<CommitRule>) throws(InvariantViolation) {
    switch committed.isolation(at: CommitRule.serializable.rule.slug) {
    case .holds: counts[.serializable] += 1
    case .undecided: return
    case .violated(let name, let detail):
      counts[.serializable] += 1
      throw CommitRule.serializable.broken(
        "the committed transactions show \(name)", detail: detail)
    }
  }
}

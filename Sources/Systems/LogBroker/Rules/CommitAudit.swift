import Determinism
import ProtocolKit

/// Compares what consumers are told about offsets with the committed part of the group's log.
struct CommitAudit: RuleKeeper {
  /// The offsets in the log that each consumer has written since its last acknowledgement.
  private var stored: SortedMap<NodeID, [GroupOffset]> = SortedMap()
  /// For each partition, where the last poll before the heal began.
  private var polled: SortedMap<PartitionID, Offset> = SortedMap()
  var isHealed: Bool = false
  var counts: RuleCounts<GroupRule> = RuleCounts()

  /// Reads the next committed batch of the group's log.
  mutating func read(_ batch: RecordBatch) {
    for case .group(.offset(_, let offset, let member, _))? in batch.records.map(\.value) {
      stored[member.node, default: []].append(offset)
    }
  }

  mutating func poll(_ partition: PartitionID, from first: Offset) {
    if !isHealed { polled[partition] = first }
  }

  /// Judges the group's offsets at the end of a run.
  mutating func judgeLag(of audit: GroupAudit) throws(InvariantViolation) {
    for (partition, first) in polled {
      let next = audit.offset(of: partition, in: .only)?.next ?? .zero
      try require(
        .catchesUp, that: next > first, otherwise: "auto-commit lags long after the heal",
        detail:
          """
          offset \(first) of \(partition) was polled before the heal, but the committed offset \
          is still \(next)
          """)
    }
  }

  /// Judges a commit that the coordinator has acknowledged.
  mutating func judge(
    acknowledged offsets: [GroupOffset], to member: MemberID
  ) throws(InvariantViolation) {
    let written = stored[member.node] ?? []
    stored[member.node] = nil
    for offset in offsets {
      try require(
        .commitStored, that: written.contains(offset),
        otherwise: "an offset commit was acknowledged and not stored",
        detail: """
          the commit of \(offset.inWords) by \(member) was acknowledged, but is not in the \
          group's log
          """)
    }
  }

  /// Judges where a member of the current generation begins with a partition; nil stands for no offset.
  mutating func judge(
    begin: GroupOffset?, of member: MemberID, in partition: PartitionID, last: GroupOffset?
  ) throws(InvariantViolation) {
    let words = { (offset: GroupOffset?) in offset.map { "offset \($0.next)" } ?? "no offset" }
    try require(
      .resumes, that: begin == last,
      otherwise: "a partition was taken over elsewhere than at its last commit",
      detail:
        """
        \(member) was given \(words(begin)) for \(partition), but the last commit in the \
        group's log is \(last?.inWords ?? "none")
        """
    )
  }
}

import Determinism
import ProtocolKit

/// What the log of the groups tells an auditor who reads it from the beginning, record by record.
///
/// It knows nothing of coordinators: each of them may have written a part of the log.
struct GroupAudit: RuleKeeper {
  private struct Ghost: Sendable {
    var generation = Generation.none
    var members: [MemberID] = []
    var owners = SortedMap<PartitionID, MemberID>()
    /// The last owners of partitions, from before they had none.
    var lastOwners = SortedMap<PartitionID, MemberID>()
    var offsets = SortedMap<PartitionID, GroupOffset>()
  }

  private var ghosts = SortedMap<GroupID, Ghost>()
  /// Whether the coordinator stores offsets that are behind the last one.
  var allowsRewinds: Bool = false
  /// How often each rule had something to decide, in their order.
  var counts = RuleCounts<GroupRule>()

  /// The latest generation of a group.
  func generation(of group: GroupID) -> Generation { ghosts[group]?.generation ?? .none }

  /// Whether somebody is in the latest generation of a group.
  func isMember(_ member: MemberID, of group: GroupID) -> Bool {
    ghosts[group]?.members.contains(member) ?? false
  }

  /// The offset that was committed last.
  func offset(of partition: PartitionID, in group: GroupID) -> GroupOffset? {
    ghosts[group]?.offsets[partition]
  }

  /// The partitions that have an owner in the latest generation of a group.
  func owned(in group: GroupID) -> [PartitionID] { Array(ghosts[group]?.owners.keys ?? []) }

  /// Judges who has written the next batch that cannot get lost any more.
  mutating func judge(_ batch: RecordBatch) throws(InvariantViolation) {
    for case .group(.offset(let group, let offset, let member, let generation))?
      in batch.records.map(\.value)
    {
      try judge(offset, of: group, by: member, in: generation)
    }
  }

  /// Reads the next batch that certainly counts: that of a transaction when this is committed.
  mutating func read(_ batch: RecordBatch) throws(InvariantViolation) {
    for case .group(let record)? in batch.records.map(\.value) {
      switch record {
      case .generation(let group, let generation, let assignments):
        try judge(assignments, of: group, in: generation)
      case .offset(let group, let offset, let member, let generation):
        try advance(group, to: offset, "\(member) in \(generation)")
      case .forgotten(let group): ghosts[group]?.offsets.removeAll()
      }
    }
  }

  private mutating func judge(
    _ assignments: [GroupAssignment], of group: GroupID, in generation: Generation
  ) throws(InvariantViolation) {
    var ghost = ghosts[group] ?? Ghost()
    var owners = SortedMap<PartitionID, MemberID>()
    for (member, partition) in assignments.flatMap({ share in
      share.partitions.map { (share.member, $0) }
    }) {
      try require(
        .oneOwner, that: owners[partition] == nil, otherwise: "a partition has two owners",
        detail:
          "\(partition) is assigned to both \(owners[partition] ?? member) and \(member) in \(generation)"
      )
      owners[partition] = member
    }
    // A static member that comes back changes its name, and nothing else.
    let isSame =
      owners.keys == ghost.owners.keys
      && owners.values.map(\.node) == ghost.owners.values.map(\.node)
    try require(
      .grows, that: generation > ghost.generation || generation == ghost.generation && isSame,
      otherwise: "a generation came again",
      detail:
        "\(ghost.generation) of \(group) was followed by \(generation), in which others own partitions"
    )
    for (partition, owner) in ghost.owners { ghost.lastOwners[partition] = owner }
    (ghost.generation, ghost.owners) = (generation, owners)
    ghost.members = assignments.map(\.member)
    ghosts[group] = ghost
  }

  private mutating func judge(
    _ offset: GroupOffset, of group: GroupID, by member: MemberID, in generation: Generation
  ) throws(InvariantViolation) {
    let ghost = ghosts[group] ?? Ghost()
    let partition = offset.partition
    let owner = ghost.owners[partition] ?? ghost.lastOwners[partition]
    try require(
      .byOwner, that: owner == member && generation >= ghost.generation,
      otherwise: "offsets were committed by somebody who is not the owner",
      detail:
        """
        \(member) committed \(offset.inWords) in \(generation), but \(ghost.generation) \
        assigns that partition to \(owner?.description ?? "no member")
        """)
  }

  private mutating func advance(
    _ group: GroupID, to offset: GroupOffset, _ author: @autoclosure () -> Sentence
  ) throws(InvariantViolation) {
    let ghost = ghosts[group] ?? Ghost()
    if !allowsRewinds, let last = ghost.offsets[offset.partition] {
      // A later epoch at a lower offset: the log was shortened, and goes on with other records.
      try require(
        .forwards, that: offset.next >= last.next || offset.epoch > last.epoch,
        otherwise: "the offset of a group went back",
        detail: """
          the committed offset went back from \(last.inWords) to \(offset.inWords), by a commit \
          of \(author())
          """)
    }
    ghosts[group, default: ghost].offsets[offset.partition] = offset
  }
}

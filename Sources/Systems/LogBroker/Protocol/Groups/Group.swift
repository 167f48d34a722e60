import Determinism
import ProtocolKit

/// A group as its coordinator knows it: who is in it, who owns what, and how far it is.
///
/// What it writes is all that the next coordinator knows: generations with their owners, and offsets.
struct Group: Sendable {
  enum Phase: Hashable, Sendable {
    /// It has no members.
    case empty(since: LocalTime)
    /// The members come together for the next generation: from one moment on, and until another at most.
    case joining(from: LocalTime, until: LocalTime)
    /// The leader of the generation is to say who owns what.
    case sharing(until: LocalTime)
    /// Everybody knows what it owns, or can ask.
    case stable

    var isJoining: Bool { if case .joining = self { true } else { false } }
    var isSharing: Bool { if case .sharing = self { true } else { false } }
  }

  struct Member: Sendable {
    var lastHeard: LocalTime
    /// What it asked for and is not answered yet: to be in the next generation, or to hear what it owns.
    var waiting: RequestID?
    /// What it did not give up for the next generation.
    var keeps: [PartitionID] = []
    var owns: [PartitionID] = []
  }

  let id: GroupID
  let options: GroupOptions
  var generation = Generation.none
  /// The latest generation of which any member has heard: one may be lost together with its coordinator.
  var latest = Generation.none
  var phase: Phase
  var members = SortedMap<MemberID, Member>()
  /// The member that shares the partitions out.
  var leader: MemberID?
  /// Whose each partition is, and as long as it has no owner, whose it was last.
  private(set) var owners = SortedMap<PartitionID, MemberID>()
  private(set) var offsets = SortedMap<PartitionID, GroupOffset>()
  /// The offsets of transactions that have not ended.
  private var pending = SortedMap<ProducerID, [GroupOffset]>()

  init(_ id: GroupID, options: GroupOptions, at now: LocalTime) {
    self.id = id
    self.options = options
    phase = .empty(since: now)
  }

  /// Takes over what a record says, whether this coordinator has just written it or finds it.
  mutating func apply(_ record: GroupRecord, in transaction: ProducerID? = nil, at now: LocalTime) {
    switch record {
    case .offset(_, let offset, _, _) where transaction != nil:
      if let transaction { pending[transaction, default: []].append(offset) }
    case .generation(_, let generation, let assignments):
      self.generation = generation
      phase = assignments.isEmpty ? .empty(since: now) : .stable
      var members = SortedMap<MemberID, Member>()
      for assignment in assignments {
        members[assignment.member] = self.members[assignment.member] ?? Member(lastHeard: now)
        members[assignment.member]?.owns = assignment.partitions
        for partition in assignment.partitions { owners[partition] = assignment.member }
      }
      self.members = members
    case .offset(_, let offset, _, _): offsets[offset.partition] = offset
    case .forgotten: offsets.removeAll()
    }
  }

  mutating func write(_ record: GroupRecord, _ outbox: inout GroupOutbox) {
    outbox.write(record)
    apply(record, in: outbox.transaction?.id, at: outbox.now)
  }

  /// Learns how a transaction has ended: its offsets count from now on, or never.
  mutating func end(_ transaction: ProducerID, as outcome: TransactionOutcome) {
    let ended = pending[transaction] ?? []
    pending[transaction] = nil
    for offset in ended where outcome == .committed && accepts(offset) {
      offsets[offset.partition] = offset
    }
  }

  /// For each of some partitions, the offset that an open transaction may still commit.
  func notes(ofPendingIn partitions: [PartitionID]) -> [Sentence] {
    pending.values.joined().filter { partitions.contains($0.partition) }.map { offset in
      let committed = offsets[offset.partition]?.next ?? .zero
      let range = offset.partition.words(from: committed, until: offset.next)
      return """
        the committed offset is \(committed), and an open transaction has a pending commit \
        for \(range)
        """
    }
  }

  /// Whether it is known how far the group is with a partition: a consumer that begins with it while a transaction is
  /// open repeats what that may still commit (KIP-447).
  func isSettled(_ partition: PartitionID) -> Bool {
    !pending.values.contains { $0.contains { $0.partition == partition } }
  }
}

/// What members ask.
extension Group {
  mutating func receive(_ request: GroupRequest, _ outbox: inout GroupOutbox) {
    let member = request.member
    members[member]?.lastHeard = outbox.now
    switch request.body {
    case .join(let generation, let kept):
      join(request, after: generation, keeping: kept, &outbox)
    case .sync(let generation, let assignments):
      if let refusal = refusal(of: member, in: generation) {
        return outbox.answer(.refused(refusal), to: member, request: request.id)
      }
      share(assignments, request: request, &outbox)
    case .heartbeat(let generation):
      let refusal = refusal(of: member, in: generation)
      outbox.answer(refusal.map { .refused($0) } ?? .done, to: member, request: request.id)
    case .leave:
      outbox.answer(.done, to: member, request: request.id)
      remove([member], &outbox) { "\($0) leaves \($1)" }
    case .commit(let generation, let offsets):
      outbox.answer(
        commit(offsets, by: member, in: generation, &outbox), to: member, request: request.id)
    case .add(let generation, let offsets, let stamp):
      outbox.transaction = stamp
      outbox.answer(
        commit(offsets, by: member, in: generation, &outbox), to: member, request: request.id)
    }
  }

  /// Why a member that believes to be in a generation has to join again; nil if it need not.
  private func refusal(of member: MemberID, in generation: Generation) -> GroupRefusal? {
    if members[member] == nil { return .unknownMember }
    if generation != self.generation { return .otherGeneration }
    return phase.isJoining ? .rebalancing : nil
  }

  /// Remembers how far a member is, if what it says is still its to say.
  private mutating func commit(
    _ offsets: [GroupOffset], by member: MemberID, in generation: Generation,
    _ outbox: inout GroupOutbox
  ) -> GroupReply.Body {
    let refusal = refusal(
      of: offsets, by: member, in: generation, isTransactional: outbox.transaction != nil)
    if let refusal, !options.takesStaleCommits {
      outbox.mark(
        "commit-refused",
        """
        the coordinator rejects the commit of \(offsets.inWords) by \(member) in \
        \(generation): \(refusal.words)
        """)
      return .refused(refusal)
    }
    for offset in offsets where accepts(offset) || options.takesStaleCommits {
      if options.commitCheck == .generation, let known = self.offsets[offset.partition],
        offset.next < known.next
      {
        outbox.mark(
          "offset-rewound",
          "the committed offset goes back from offset \(known.next) to \(offset.inWords)"
        )
      }
      let isPending = outbox.transaction != nil
      outbox.note(
        """
        the coordinator stores \(offset.inWords) from \(member) in \
        \(generation.description)\(isPending ? ", pending its transaction" : ""); \
        the group is in \(self.generation.description), and the partition was last assigned \
        to \(owners[offset.partition]?.description ?? "no member")
        """)
      write(.offset(id, offset, by: member, generation), &outbox)
    }
    return .done
  }

  /// Whether an offset replaces the stored one.
  private func accepts(_ offset: GroupOffset) -> Bool {
    options.commitCheck == .generation || isNews(offset)
  }

  /// Whether an offset is ahead of the known one; a copy of an old request may come late.
  ///
  /// Where the log was shortened, it is ahead at a lower offset of a later epoch (KIP-320).
  private func isNews(_ offset: GroupOffset) -> Bool {
    guard let known = offsets[offset.partition] else { return true }
    return (known.epoch, known.next) < (offset.epoch, offset.next)
  }

  /// Why offsets are not a member's to commit; while others join, the last generation still counts.
  private func refusal(
    of offsets: [GroupOffset], by member: MemberID, in generation: Generation, isTransactional: Bool
  ) -> GroupRefusal? {
    if let refusal = refusal(of: member, in: generation), refusal != .rebalancing { return refusal }
    if options.commitCheck == .generation {
      return phase.isSharing && !isTransactional ? .rebalancing : nil
    }
    if phase.isSharing { return .rebalancing }
    return offsets.allSatisfy { owners[$0.partition] == member } ? nil : .notOwner
  }
}

import Determinism
import ProtocolKit

/// What a consumer asks of the coordinator of its group.
struct GroupRequest: Sendable {
  /// The kinds of request.
  enum Body: Sendable {
    /// Take me into the generation behind this one; until then I keep some partitions.
    case join(after: Generation, keeping: [PartitionID])
    /// Tell me what I own in this generation; its leader says what every member owns.
    case sync(Generation, [GroupAssignment])
    /// I am still there.
    case heartbeat(Generation)
    /// I give up what I own, now.
    case leave
    /// Remember how far I am.
    case commit(Generation, [GroupOffset])
    /// Remember how far I am if the transaction that I name is committed (KIP-98).
    case add(Generation, [GroupOffset], to: ProducerStamp)
  }

  /// Identifies this attempt.
  let id: RequestID
  /// The group.
  let group: GroupID
  /// Who asks.
  let member: MemberID
  /// What is asked.
  let body: Body

  init(id: RequestID, group: GroupID, member: MemberID, body: Body) {
    self.id = id
    self.group = group
    self.member = member
    self.body = body
  }
}

/// Why a coordinator does not do what a consumer asks.
enum GroupRefusal: String, Hashable, Sendable {
  /// The group has forgotten the consumer, which owns nothing any more.
  case unknownMember = "no member of the group any more"
  /// Others may own by now what the consumer believes to own.
  case otherGeneration = "the group has another generation"
  /// Join the others.
  case rebalancing = "the group is about to share its partitions anew"
  /// Somebody else owns a partition of which the consumer speaks.
  case notOwner = "the partition is somebody else's"
  /// The transaction has ended already.
  case lateForTransaction = "the transaction has ended without this"

  /// The error as Kafka's users know it; the raw value is part of a run's digest.
  var words: String {
    switch self {
    case .unknownMember: "unknown member"
    case .otherGeneration: "illegal generation"
    case .rebalancing: "rebalance in progress"
    case .notOwner: "not the partition's owner"
    case .lateForTransaction: "the transaction has already ended"
    }
  }
}

/// What the coordinator of a group answers.
struct GroupReply: Sendable {
  /// The kinds of answer.
  enum Body: Sendable {
    /// The consumer is a member of this generation; the generation's leader hears what all members keep.
    case joined(Generation, members: [GroupAssignment])
    /// The consumer owns these partitions; in those that the group knows, it goes on from there.
    case owns(Generation, [PartitionID], from: [GroupOffset])
    /// It is done, on the disks of as many brokers as it takes.
    case done
    /// Nothing was done.
    case refused(GroupRefusal)
    /// This broker does not coordinate the group; it may know who does.
    case notCoordinator(hint: NodeID?)
  }

  /// The attempt that is answered.
  let id: RequestID
  /// The answer.
  let body: Body

  init(id: RequestID, body: Body) {
    self.id = id
    self.body = body
  }
}

extension GroupRequest: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, group, member)
    switch body {
    case .join(let generation, let partitions): visitor.visit(case: 1, generation, partitions)
    case .sync(let generation, let assignments): visitor.visit(case: 2, generation, assignments)
    case .heartbeat(let generation): visitor.visit(case: 3, generation)
    case .leave: visitor.visit(case: 4)
    case .commit(let generation, let offsets): visitor.visit(case: 5, generation, offsets)
    case .add(let generation, let offsets, let stamp):
      visitor.visit(case: 6, generation, offsets)
      visitor.visit(stamp)
    }
  }

  var description: String {
    switch body {
    case .join(let generation, let kept):
      "JoinGroup after \(generation), keeping \(kept.inWords)"
    case .sync(let generation, let assignments):
      assignments.isEmpty
        ? "SyncGroup in \(generation)"
        : "SyncGroup in \(generation): \(Sentence.list(assignments.map(\.description)))"
    case .heartbeat(let generation): "Heartbeat in \(generation)"
    case .leave: "LeaveGroup"
    case .commit(let generation, let offsets):
      "OffsetCommit \(offsets.inWords) in \(generation)"
    case .add(let generation, let offsets, let stamp):
      """
      TxnOffsetCommit \(offsets.inWords) in \(generation), producer epoch \
      \(stamp.epoch.number)
      """
    }
  }
}

extension GroupReply: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id)
    switch body {
    case .joined(let generation, let members): visitor.visit(case: 1, generation, members)
    case .owns(let generation, let partitions, let offsets):
      visitor.visit(case: 2, generation, partitions)
      visitor.visit(offsets)
    case .done: visitor.visit(case: 3)
    case .refused(let refusal):
      visitor.visit(case: 4)
      visitor.visit(refusal.rawValue)
    case .notCoordinator(let hint): visitor.visit(case: 5, hint)
    }
  }

  var description: String {
    switch body {
    case .joined(let generation, let members):
      "joined \(generation)\(members.isEmpty ? "" : " as group leader")"
    case .owns(let generation, let partitions, let offsets):
      "assigned \(partitions.inWords) in \(generation)"
        + (offsets.isEmpty ? "" : ", committed \(offsets.inWords)")
    case .done: "done"
    case .refused(let refusal): refusal.words
    case .notCoordinator(let hint):
      hint.map { "not the coordinator, try \($0)" } ?? "not the coordinator"
    }
  }
}

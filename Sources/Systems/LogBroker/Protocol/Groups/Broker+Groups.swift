import Determinism
import ProtocolKit

/// The broker as the coordinator of groups: the leader of the partition in which they are kept.
extension Broker {
  /// Takes over from the last coordinator: all that it wrote is here.
  mutating func takeOverGroups(at place: Int, _ effects: inout Effects<Message>) {
    let log = replicas[place].log
    coordinator = GroupCoordinator(
      configuration.consumers.group, log: log.batches(from: log.start, to: log.end), at: effects.now
    )
  }

  /// Lets a group answer, or sends its member elsewhere.
  mutating func receive(
    _ request: GroupRequest, from member: NodeID, _ effects: inout Effects<Message>
  ) {
    guard let place = placeOfGroups else {
      let leader = cluster.partitions[.groups]?.leader
      let reply = GroupReply(
        id: request.id, body: .notCoordinator(hint: leader == id ? nil : leader))
      return effects.send(.grouped(reply), to: member)
    }
    if case .add(_, _, let stamp) = request.body {
      guard admits(stamp, of: .group(request), from: member, at: place, &effects) else { return }
    }
    attend(request, at: place, &effects)
  }

  /// Lets a group answer whose transaction, if there is one, has begun and not ended.
  mutating func attend(
    _ request: GroupRequest, at place: Int, _ effects: inout Effects<Message>
  ) {
    guard case .add(_, _, let stamp) = request.body else {
      return attend(place, &effects) { $0.receive(request, &$1) }
    }
    let reply: GroupReply.Body
    switch replicas[place].log.producers.judge(stamp) {
    case .next: return attend(place, &effects) { $0.receive(request, &$1) }
    case .repeated: reply = .done
    case .fenced, .outOfOrder: reply = .refused(.lateForTransaction)
    }
    answer(
      .grouped(GroupReply(id: request.id, body: reply)), to: request.member.node,
      onceCounted: replicas[place].log.end, at: place)
    advance(place, &effects)
  }

  /// Lets groups go on without members that are silent for too long.
  mutating func lookAfterGroups(_ effects: inout Effects<Message>) {
    guard let place = placeOfGroups else { return }
    attend(place, &effects) { $0.look(&$1) }
  }

  /// The place of the partition of the groups, if it leads that and enough replicas are in sync.
  private var placeOfGroups: Int? {
    guard coordinator != nil, let place = place(of: .groups),
      replicas[place].state.inSync.count >= configuration.leastInSync
    else { return nil }
    return place
  }

  /// Writes what the coordinator wants to be remembered; no member hears of it before that counts.
  private mutating func attend(
    _ place: Int, _ effects: inout Effects<Message>,
    _ work: (inout GroupCoordinator, inout GroupOutbox) -> Void
  ) {
    guard var coordinator = coordinator.take() else { return }
    var outbox = GroupOutbox(at: effects.now, isNarrated: effects.isNarrated)
    work(&coordinator, &outbox)
    self.coordinator = coordinator
    for deed in outbox.deeds { effects.observe(.consumer(deed)) }
    for mark in outbox.marks { effects.mark(mark) }
    for note in outbox.notes { effects.note(note) }
    if !outbox.records.isEmpty {
      let records = outbox.records.map { Record(key: $0.key, intent: 0, value: .group($0)) }
      _ = write(RecordBatch(producer: outbox.transaction, records: records), to: place, &effects)
    }
    let end = replicas[place].log.end
    let isCounted = end <= replicas[place].highWatermark
    for (recipient, reply) in outbox.answers {
      if isCounted {
        effects.send(.grouped(reply), to: recipient)
      } else {
        answer(.grouped(reply), to: recipient, onceCounted: end, at: place)
      }
    }
    if !outbox.records.isEmpty { advance(place, &effects) }
  }
}

extension GroupRecord {
  /// What it replaces: the last generation of its group, or the last offset of a partition.
  fileprivate var key: UInt64 {
    switch self {
    case .generation(let group, _, _): group.number << 32
    case .offset(let group, let offset, _, _): group.number << 32 | offset.partition.number + 2
    case .forgotten(let group): group.number << 32 | 1
    }
  }
}

import Determinism
import ProtocolKit

/// How a group comes to its next generation.
extension Group {
  /// Takes a consumer into the next generation, or tells it again in which one it is.
  mutating func join(
    _ request: GroupRequest, after last: Generation, keeping kept: [PartitionID],
    _ outbox: inout GroupOutbox
  ) {
    let member = request.member
    // A late copy says what its sender had then, not what it keeps now.
    if let waiting = members[member]?.waiting, request.id < waiting { return }
    // Who was forgotten meanwhile has to drop what others may have got (KIP-792).
    guard kept.allSatisfy({ owners[$0] == member }) else {
      return outbox.answer(.refused(.notOwner), to: member, request: request.id)
    }
    if options.membership == .static { takeBack(member, &outbox) }
    // Who is in already does not know it: an answer got lost, or this is a copy. What it keeps is old.
    if members[member] != nil, last < generation {
      return admit(member, request: request.id, &outbox)
    }
    if !phase.isJoining { rebalance(&outbox) { "\(member) joins \($0)" } }
    latest = max(latest, last)
    members[member, default: Member(lastHeard: outbox.now)].waiting = request.id
    members[member]?.keeps = kept
    endJoining(&outbox)
  }

  /// Gives a consumer that has come back what its earlier life owned.
  private mutating func takeBack(_ member: MemberID, _ outbox: inout GroupOutbox) {
    guard let earlier = members.keys.first(where: { $0.node == member.node }), earlier < member
    else { return }
    members[member] = members[earlier]
    members[member]?.waiting = nil
    expel(earlier, &outbox)
    if leader == earlier { leader = member }
    if phase.isSharing {
      // The member that shares the partitions out knows only the earlier life.
      rebalance(&outbox) { "static member \(member) rejoins \($0)" }
    } else if phase == .stable {
      write(.generation(id, generation, assignments), &outbox)
      outbox.mark(
        "static-member-returned", "static member \(member) rejoins \(id) and keeps its partitions")
    }
  }

  /// Lets the members come together for the next generation.
  private mutating func rebalance(
    _ outbox: inout GroupOutbox, because reason: (GroupID) -> Sentence
  ) {
    var delay = Nanoseconds.zero
    if case .empty = phase { delay = options.firstDelay }
    for (member, state) in members {
      guard let request = state.waiting else { continue }
      outbox.answer(.refused(.rebalancing), to: member, request: request)
      members[member]?.waiting = nil
    }
    phase = .joining(from: outbox.now + delay, until: outbox.now + delay + options.pollInterval)
    outbox.mark("rebalance-begun", "\(reason(id)): a rebalance begins")
  }

  /// Begins the next generation once all members are there, or those who are not took too long.
  mutating func endJoining(_ outbox: inout GroupOutbox) {
    guard case .joining(let from, let until) = phase, outbox.now >= from else { return }
    let missing = members.filter { $0.value.waiting == nil }.map(\.key)
    guard missing.count < members.count, missing.isEmpty || outbox.now >= until else { return }
    for member in missing { leaveBehind(member, &outbox) }
    let present = members.filter { $0.value.waiting != nil }.map(\.key)
    if leader.map({ !present.contains($0) }) ?? true { leader = present[0] }
    generation = Generation(max(generation, latest).number + 1)
    phase = .sharing(until: outbox.now + options.pollInterval)
    for member in present {
      guard let request = members[member]?.waiting else { continue }
      members[member]?.waiting = nil
      admit(member, request: request, &outbox)
    }
  }

  /// Goes on without a member that did not join in time; a static one keeps its place and what it had.
  private mutating func leaveBehind(_ member: MemberID, _ outbox: inout GroupOutbox) {
    if options.membership == .static {
      members[member]?.keeps = owners.filter { $0.value == member }.map(\.key)
    } else {
      expel(member, &outbox)
      outbox.mark("member-removed", "\(member) did not rejoin in time and is removed from \(id)")
    }
  }

  /// Tells a member in which generation it is, and the leader what everybody keeps.
  private func admit(_ member: MemberID, request: RequestID, _ outbox: inout GroupOutbox) {
    let kept = members.map { GroupAssignment($0.key, owns: $0.value.keeps) }
    outbox.answer(
      .joined(generation, members: member == leader ? kept : []), to: member, request: request)
  }

  /// Takes over what the leader says, and tells everybody who waits for it.
  mutating func share(
    _ shares: [GroupAssignment], request: GroupRequest, _ outbox: inout GroupOutbox
  ) {
    members[request.member]?.waiting = request.id
    if phase.isSharing {
      guard request.member == leader, !shares.isEmpty else { return }
      for member in members.keys {
        members[member]?.owns = shares.first { $0.member == member }?.partitions ?? []
      }
      write(.generation(id, generation, assignments), &outbox)
      outbox.mark(
        "generation-begun",
        "\(generation) of \(id) begins: \(Sentence.list(assignments.map(\.description)))")
    }
    for (member, state) in members {
      guard let request = state.waiting else { continue }
      members[member]?.waiting = nil
      let isAnswered = options.ignoresTransactions || state.owns.allSatisfy(isSettled)
      if outbox.isNarrated {
        let verb = isAnswered ? "sends" : "holds back"
        for pending in notes(ofPendingIn: state.owns) {
          outbox.note("the coordinator \(verb) the assignment of \(member): \(pending)")
        }
      }
      // It will ask again.
      guard isAnswered else { continue }
      outbox.answer(
        .owns(generation, state.owns, from: state.owns.compactMap { offsets[$0] }), to: member,
        request: request)
    }
  }

  /// Who owns what.
  private var assignments: [GroupAssignment] {
    members.map { GroupAssignment($0.key, owns: $0.value.owns) }
  }
}

/// How a group goes on without some of its members.
extension Group {
  /// Looks for members that are silent for too long, and for offsets that are no longer needed.
  mutating func look(_ outbox: inout GroupOutbox) {
    let silent = members.filter {
      $0.value.waiting == nil && outbox.now - $0.value.lastHeard > options.session
    }
    remove(silent.map(\.key), &outbox) {
      "the session of \($0) times out, and it is removed from \($1)"
    }
    if case .sharing(let until) = phase, outbox.now >= until {
      let late = members.filter { $0.value.waiting == nil }
      remove(late.map(\.key), &outbox) {
        "\($0) sent no SyncGroup in time and is removed from \($1)"
      }
    }
    endJoining(&outbox)
    guard case .empty(let since) = phase, !offsets.isEmpty,
      outbox.now - since >= options.offsetsRetention
    else { return }
    write(.forgotten(id), &outbox)
    outbox.mark("offsets-expired", "the committed offsets of the empty \(id) expire")
  }

  /// Goes on without some members.
  mutating func remove(
    _ gone: [MemberID], _ outbox: inout GroupOutbox,
    because reason: (MemberID, GroupID) -> Sentence
  ) {
    let gone = gone.filter { members[$0] != nil }
    guard let first = gone.first else { return }
    for member in gone {
      expel(member, &outbox)
      outbox.mark("member-removed", reason(member, id))
    }
    if members.isEmpty {
      write(.generation(id, Generation(max(generation, latest).number + 1), []), &outbox)
    } else if phase.isJoining {
      endJoining(&outbox)
    } else {
      rebalance(&outbox) { "\($0) has lost \(first)" }
    }
  }

  private mutating func expel(_ member: MemberID, _ outbox: inout GroupOutbox) {
    members[member] = nil
    outbox.observe(.expelled(member, in: generation))
  }
}

import Determinism
import Histories
import ProtocolKit

/// The poll loop, and what changes hands in it.
extension Consumer {
  /// One turn of the loop, unless the application still works.
  mutating func poll(_ effects: inout Effects<Message>) {
    defer { planPoll(&effects) }
    if batch != nil, handsOff, group.open == nil, !group.mustJoin { autoCommit(&effects) }
    guard batch == nil else { return }
    polledAt = effects.now
    if group.open == nil { attendToGroup(&effects) }
    // Who commits waits for it; who joins goes on with what it keeps.
    if case .commit = group.open?.body { return }
    let (most, patience) = (options.pollRecords, patience)
    let failover = options.defects.contains(.waitsForDeadLeader) ? nil : configuration.failover
    for partition in claims.keys where claims[partition]?.arrived.count ?? 0 < most {
      claims[partition]?.reader.ask(
        as: requests.next(), wanting: most, patience: patience, failover: failover, &effects)
    }
    beginBatch(&effects)
  }

  private var patience: Nanoseconds { configuration.backoff.patience(options.timeout * 3) }

  /// With long polls, sets the timer for the next fetch or auto-commit that is due.
  ///
  /// Every answer and the end of a batch lead to a poll by themselves.
  mutating func planPoll(_ effects: inout Effects<Message>) {
    guard configuration.backoff.pollsLong, batch == nil || handsOff else { return }
    if case .commit = group.open?.body { return }
    var deadline: LocalTime?
    for claim in claims.values {
      deadline.hasten(to: claim.reader.nextFetch(patience: patience, at: effects.now))
    }
    if options.commit == .auto, group.open == nil, !uncommitted.isEmpty {
      deadline.hasten(to: autoCommittedAt + options.autoCommitInterval)
    }
    let least: Nanoseconds = configuration.backoff.betweenPolls
    guard let delay = alarm.delay(until: deadline, atLeast: least, at: effects.now) else { return }
    effects.setTimer(Timer.poll, after: delay)
  }

  /// Commits first, then gives up and takes over, and then joins the others if it must.
  private mutating func attendToGroup(_ effects: inout Effects<Message>) {
    if options.commit == .auto, share == nil, !group.mustJoin { return autoCommit(&effects) }
    let uncommitted = uncommitted
    if !uncommitted.isEmpty { return commit(uncommitted, &effects) }
    if let share { takeUp(share.partitions, from: share.offsets, &effects) }
    guard group.mustJoin else { return }
    if options.group.rebalancing == .eager || !group.hasPlace { own([], &effects) }
    ask(.join(after: group.generation, keeping: Array(claims.keys)), &effects)
  }

  /// Asks the coordinator, and goes on asking until it answers.
  mutating func ask(_ body: GroupRequest.Body, _ effects: inout Effects<Message>) {
    effects.setTimer(Timer.group, after: options.timeout)
    group.ask(body, as: requests.next(), &effects)
  }

  mutating func commit(_ offsets: [GroupOffset], _ effects: inout Effects<Message>) {
    let offsets = withRevoked(offsets)
    effects.note(
      "\(group.member) commits \(words(forCommitOf: offsets))")
    ask(.commit(group.generation, offsets), &effects)
  }

  /// Learns what the coordinator decided.
  mutating func hear(_ news: GroupClient.News, _ effects: inout Effects<Message>) {
    switch news {
    case .joined(let members):
      effects.observe(.consumer(.enters(group.generation, as: group.member)))
      let shares = members.isEmpty ? [] : members.sharing(configuration.partitions)
      leavesOver =
        !members.isEmpty && shares.flatMap(\.partitions).count < configuration.partitions.count
      ask(.sync(group.generation, shares), &effects)
    case .owns(let partitions, let offsets):
      effects.observe(.consumer(.enters(group.generation, as: group.member)))
      share = (partitions, offsets)
    case .committed(let offsets):
      acknowledge(offsets, &effects)
      if session != nil, batch != nil { return end(.committed, &effects) }
      if batch != nil { beginRecord(&effects) }
    case .autoCommitted(let offsets): acknowledge(offsets, &effects)
    case .lost:
      effects.mark("partitions-lost")
      effects.note("the commit of \(group.member) is rejected, and it drops its partitions")
      if session != nil, batch != nil { end(.aborted, &effects) }
      forgetClaims(&effects)
    }
  }

  /// Works on nothing any more, whatever it had begun.
  mutating func forgetClaims(_ effects: inout Effects<Message>) {
    (batch, share) = (nil, nil)
    own([], &effects)
  }

  /// Gives up what is not its own any more, and begins with what is.
  private mutating func takeUp(
    _ partitions: [PartitionID], from offsets: [GroupOffset], _ effects: inout Effects<Message>
  ) {
    share = nil
    let known = Array(claims.keys)
    own(partitions, &effects)
    // What no member owns yet gets an owner as soon as all members have joined without it.
    if leavesOver { group.rejoin() }
    for partition in partitions where !known.contains(partition) {
      let begin = offsets.first { $0.partition == partition }
      let member = group.member
      effects.observe(
        .consumer(begin.map { .begins($0, as: member) } ?? .resets(partition, as: member)))
      claims[partition] = Claim(reader: reader(of: partition, from: begin), stored: begin)
      if begin == nil, reset == .error {
        failPoll(because: "the group has no offset for \(partition)", seeking: .zero, &effects)
        continue
      }
      effects.note(note(ofStarting: partition, at: begin))
    }
  }

  private func note(ofStarting partition: PartitionID, at begin: GroupOffset?) -> Sentence {
    let level = claims[partition]?.reader.isolation.level ?? ""
    let start: Sentence =
      "\(group.member) is assigned \(partition) in \(group.generation), with \(level)"
    guard let begin else {
      return "\(start); it finds no committed offset and resets to \(reset.rawValue)"
    }
    return "\(start); it resumes at the committed \(begin.inWords)"
  }

  /// Drops its claims to all but some partitions, and says in the history what it polls from now on.
  private mutating func own(_ partitions: [PartitionID], _ effects: inout Effects<Message>) {
    guard Array(claims.keys) != partitions else { return }
    recordAssignment(partitions, &effects)
    effects.observe(.consumer(.claims(partitions, as: group.member)))
    for partition in claims.keys where !partitions.contains(partition) {
      effects.note(
        """
        \(group.member) gives up \
        \(claims[partition]?.done.map { "its partition at \($0.inWords)" as Sentence } ?? "\(partition)")
        """)
      if options.defects.contains(.commitsRevoked), let done = claims[partition]?.done {
        revoked[partition] = done
      }
      claims[partition] = nil
    }
  }

  mutating func recordAssignment(_ partitions: [PartitionID], _ effects: inout Effects<Message>) {
    client.invoke("assign", key: .none, input: .list(partitions.map(\.asValue)), &effects)
    client.complete(.ok(.none), &effects)
  }

  var reset: OffsetReset {
    options.defects.contains(.resetsToLatest) ? .latest : options.reset
  }

  func reader(of partition: PartitionID, from begin: GroupOffset?) -> PartitionReader {
    let broker = configuration.brokers.wrapping(partition.place)
    let isolation = options.defects.contains(.readsUncommitted) ? .uncommitted : options.isolation
    guard let begin else {
      return PartitionReader(of: partition, from: reset, isolation: isolation, asking: broker)
    }
    return PartitionReader(
      of: partition, from: begin.next, after: begin.epoch, reset: reset, isolation: isolation,
      asking: broker)
  }

  /// Says that it lives, as long as the application comes back to poll.
  mutating func beat(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.heartbeat, after: options.group.heartbeat)
    guard group.hasPlace, let batch, effects.now - polledAt > options.group.pollInterval else {
      return group.beat(as: requests.next(), &effects)
    }
    effects.mark("poll-overdue")
    effects.observe(.consumer(.exceedsPollInterval))
    let busy: Nanoseconds = effects.now - polledAt
    effects.note(
      """
      \(group.member) exceeds its maximum poll interval of \(options.group.pollInterval) and leaves \
      the group: it polled \(batch.whole.map(\.record).inWords) \(busy) ago, and has \
      \(batch.items.count) of them left
      """)
    group.leave(as: requests.next(), &effects)
  }
}

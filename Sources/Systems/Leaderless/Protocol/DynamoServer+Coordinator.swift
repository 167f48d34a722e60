import Determinism
import ProtocolKit
import Workloads

/// How a server carries out a request with the replicas of a key.
extension DynamoServer {
  /// Begins with a request, or passes a write on to a replica: only replicas make versions.
  mutating func coordinate(
    _ request: DatabaseRequest<CausalToken>, for client: NodeID,
    _ effects: inout Effects<Message>
  ) {
    guard let key = request.action.key else { preconditionFailure("nobody reads accounts here") }
    let replicas = ring.readers(of: key, at: store.stage)
    let isAgreed = needsAgreement(request.action)
    if !request.action.isRead {
      // A write that the network doubles must not be made twice, nor passed on to two replicas.
      guard request.sequence > store.served[request.user.number] ?? 0 else { return }
      keep(.served(request.user.number, sequence: request.sequence), &effects)
      guard isAgreed || replicas.contains(id) else {
        let replica = Membership(replicas).choose(effects.choose())
        return tell(.passedOn(request, client: client), to: replica, &effects)
      }
    }
    let number = nextNumber()
    let limit: Nanoseconds = (request.action.isRead ? options.readTimeout : nil) ?? options.timeout
    tasks[number] = Task(
      request: request, client: client, key: key,
      copies: options.copies(for: isAgreed ? .quorum : request.level), ring: store.stage,
      deadline: effects.now + limit, stage: isAgreed ? .agreeing : .asking)
    if request.action.isRead { effects.observe(.beginsRead(key: key, client: client, request.id)) }
    effects.setTimer(Timer.deadline(number), after: limit)
    if options.hintLifetime > .zero {
      effects.setTimer(Timer.standIns(number), after: options.standInAfter)
    }
    if isAgreed {
      openBallot(number, &effects)
    } else if request.action.isRead || options.times == .quorum {
      for replica in replicas { tell(.fetch(number, key: key), to: replica, &effects) }
    } else {
      write(number, &effects)
    }
  }

  /// Notes what a replica holds, and goes on once enough have answered.
  mutating func hear(
    _ cell: Cell, from sender: NodeID, for number: RequestID, _ effects: inout Effects<Message>
  ) {
    guard var task = tasks[number], task.stage == .asking, effects.now < task.deadline else {
      return
    }
    task.answers[sender] = cell
    if let latest = cell.latest { clock.observe(latest) }
    tasks[number] = task
    guard task.answers.count >= task.copies.asked else { return }
    if task.request.action.isRead { read(number, &effects) } else { write(number, &effects) }
  }

  /// Makes a version and spreads it.
  private mutating func write(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard var task = tasks[number] else { return }
    let sight = task.request.token.sight(of: task.key)
    let earlier = [store.latest, task.request.token.latest] + task.answers.values.map(\.latest)
    let (version, cell) = put(
      contents(of: task.request.action, seen: sight?.contents ?? []), under: task.key,
      at: time(for: task.request.token, wallClock: effects.wallClock), seen: sight?.known, &effects)
    effects.observe(.timed(version.time, after: earlier))
    task.version = version
    task.cell = cell
    tasks[number] = task
    spread(number, &effects)
  }

  /// What a user wants to stand under a key, given what it has seen there.
  func contents(of action: DatabaseAction, seen: [Int64]) -> [Int64] {
    switch action {
    case .write(_, let value): [value]
    case .delete: []
    case .add(_, let element): (seen + [element]).distinct
    case .read, .readAll: preconditionFailure("a read writes nothing")
    case .compareAndSet, .append, .increment, .transfer:
      preconditionFailure("only registers and sets are kept here")
    }
  }

  /// The time of a new version; clocks count in whole milliseconds, as those of databases do.
  private mutating func time(for token: CausalToken, wallClock: LocalTime) -> HybridTime {
    let wall = LocalTime(nanoseconds: wallClock.nanoseconds / 1_000_000 * 1_000_000)
    guard options.times != .wall, !options.defects.contains(.wallClockTimes) else {
      return HybridTime(wall: wall, actor: clock.actor)
    }
    if let latest = token.latest { clock.observe(latest) }
    return clock.next(at: wall)
  }

  /// Answers a read with all that enough replicas hold, and repairs those that missed something.
  private mutating func read(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard var task = tasks[number] else { return }
    for answer in task.answers.values { task.cell.merge(answer, by: options.rules) }
    let behind = task.answers.filter { $0.value != task.cell }.map(\.key)
    for (node, cell) in task.answers where cell == task.cell { task.stored.insert(node) }
    tasks[number] = task
    if !behind.isEmpty { effects.mark("stale-replica") }
    let isBlocking =
      options.readRepair == .blocking && !options.defects.contains(.repairAfterAnswer)
    if isBlocking, !isStored(task), !task.cell.isEmpty {
      return spread(number, &effects)
    }
    answer(number, &effects)
    finish(number, &effects)
    guard options.readRepair != .none else { return }
    let keyed = KeyedCell(key: task.key, cell: task.cell)
    for node in behind { tell(.store(number, keyed, replica: nil), to: node, &effects) }
  }

  /// Tells all replicas what to hold, but those that have it.
  mutating func spread(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard let task = tasks[number] else { return }
    tasks[number]?.stage = .storing
    let keyed = KeyedCell(key: task.key, cell: task.cell)
    effects.observe(.spreads(keyed, deadline: task.deadline))
    for replica in replicas(of: task) where !task.stored.contains(replica) {
      tell(.store(number, keyed, replica: nil), to: replica, &effects)
    }
  }

  /// Notes that somebody has it on the disk; enough of them make an answer.
  mutating func noteStored(
    by sender: NodeID, for number: RequestID, _ effects: inout Effects<Message>
  ) {
    guard var task = tasks[number], task.stage != .asking else { return }
    task.stored.insert(sender)
    let isEnough = isStored(task)
    let isDue = isEnough && task.stage == .storing
    if isDue { task.stage = .answered }
    tasks[number] = task
    if isDue { answer(number, &effects) }
    // Who missed a write is taken care of; what a read has found is written elsewhere, too.
    let isEverywhere = replicas(of: task).allSatisfy { task.stored.contains($0) }
    if isEverywhere || task.request.action.isRead && isEnough { finish(number, &effects) }
  }

  /// The replicas that a request writes to.
  private func replicas(of task: Task) -> [NodeID] { ring.replicas(of: task.key, at: task.ring) }

  /// Whether as many replicas have what a request writes as it wants.
  func isStored(_ task: Task) -> Bool {
    var standIns = 0
    if options.quorum == .sloppy || options.defects.contains(.standInsCount) {
      if options.defects.contains(.leaverCounts) { return task.stored.count >= task.copies.told }
      // They count for both rings; a replica of one ring does not count for the other.
      standIns = task.stored.count - replicas(of: task).count { task.stored.contains($0) }
    }
    return ring.writers(of: task.key, at: task.ring).allSatisfy { replicas in
      replicas.count { task.stored.contains($0) } + standIns >= task.copies.told
    }
  }

  /// Lets stand-ins keep what replicas have not taken in time, or answer for them if they may.
  mutating func askStandIns(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard let task = tasks[number], effects.now < task.deadline else { return }
    let standIns = ring.standIns(of: task.key, at: task.ring)
    tasks[number]?.attempts += 1
    if task.stage != .answered {
      effects.setTimer(Timer.standIns(number), after: options.standInAfter)
    }
    if task.stage == .asking {
      guard options.quorum == .sloppy else { return }
      for node in standIns { tell(.fetch(number, key: task.key), to: node, &effects) }
      return
    }
    guard task.stage != .agreeing, !task.request.action.isRead else { return }
    let keyed = KeyedCell(key: task.key, cell: task.cell)
    effects.observe(.spreads(keyed, deadline: task.deadline))
    let missing = replicas(of: task).filter { $0 != id && !task.stored.contains($0) }
    for (place, replica) in missing.enumerated() {
      // Where all servers are replicas, the coordinator stands in.
      let helper = standIns.isEmpty ? id : standIns[(place + task.attempts) % standIns.count]
      tell(.store(number, keyed, replica: replica), to: helper, &effects)
    }
  }

  /// Ends a request for which too few replicas answered in time.
  mutating func giveUp(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard let task = tasks[number] else { return }
    finish(number, &effects)
    guard task.stage != .answered else { return }
    // What some replicas have taken in stays there and will spread: the coordinator cannot call it failed.
    let isUndone = task.stage == .asking || task.stage == .agreeing && task.proposed.isEmpty
    let isCertain = isUndone || options.defects.contains(.partialWriteFails)
    if task.version != nil { effects.mark("partial-write") }
    effects.note(timeout(of: task, isFailed: isCertain))
    effects.send(
      .reply(DatabaseReply(id: task.request.id, body: isCertain ? .failed : .unknown)),
      to: task.client)
  }

  /// Tells the user how it ended.
  mutating func answer(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard let task = tasks[number] else { return }
    if let version = task.version {
      effects.observe(.acknowledged(key: task.key, version, copies: task.copies.told))
    } else {
      effects.observe(
        .returned(KeyedCell(key: task.key, cell: task.cell), copies: task.copies.told))
      effects.observe(.endsRead(task.cell, client: task.client, task.request.id))
      if options.quorum == .sloppy, !replicas(of: task).contains(where: { task.answers[$0] != nil })
      {
        effects.observe(.readWithoutReplica)
      }
    }
    effects.note(outcome(of: task))
    effects.send(
      .reply(
        DatabaseReply(
          id: task.request.id, body: task.result,
          token: CausalToken(task.cell, of: task.key))),
      to: task.client)
  }

  /// Forgets a request that has its answer, and is told to all who need it.
  mutating func finish(_ number: RequestID, _ effects: inout Effects<Message>) {
    tasks[number] = nil
    effects.cancelTimer(Timer.deadline(number))
    effects.cancelTimer(Timer.standIns(number))
  }
}

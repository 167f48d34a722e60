import Determinism
import ProtocolKit

/// Usernames: users are sharded by their ID, so no shard's unique index sees all names.
extension Planner {
  func register(_ name: Int, call: Call, _ effects: inout Sink) throws(Unread) -> [Action] {
    switch design.uniqueness {
    case .checkThenAct: return try checkThenInsert(name, call: call, &effects)
    case .reservation: return try reserve(name, for: call.operation, call: call, &effects)
    case .log:
      let key = defects.contains(.claimPartitionedByUser) ? call.operation.spread : name
      effects.note(
        """
        \(id) appends the claim of \(Subject.name(name)) by user \(call.operation) to partition \
        \(key % design.partitions)
        """)
      return [.publish([LogEvent.request(call).record(in: key % design.partitions)])]
    }
  }

  private func shard(of user: Token) -> Int { user.spread % design.shards }

  /// Looks for the name on every shard, the user's own first, and inserts the user if none has it.
  private func checkThenInsert(
    _ name: Int, call: Call, _ effects: inout Sink
  ) throws(Unread) -> [Action] {
    let (user, home) = (call.operation, shard(of: call.operation))
    for step in 0..<design.shards {
      let row = RowAddress(.user, name, shard: (home + step) % design.shards)
      guard let owner = try rows.read(row).first else { continue }
      return [.reply(to: call, Answer(isAccepted: owner == user.stored))]
    }
    effects.note(
      "\(id) has found \(Subject.name(name)) on no shard, and inserts user \(user) on shard \(home)"
    )
    let row = RowAddress(.user, name, shard: home)
    return [.commit(expecting: [row], writes: [(row, [user.stored])]), .reply(to: call, .accepted)]
  }

  /// Gives a name to its first claim in the partition.
  ///
  /// The write is unconditional: every processor of the partition, and every replay, comes to the same user.
  func decide(
    claimOf name: Int, call: Call, partition: Int, _ effects: inout Sink
  ) throws(Unread) -> [Action] {
    let (user, row) = (call.operation, RowAddress(.user, name, shard: partition % design.shards))
    if let owner = try rows.read(row).first {
      return [.reply(to: call, Answer(isAccepted: owner == user.stored))]
    }
    effects.note(
      "\(id) reads the first claim of \(Subject.name(name)) in partition \(partition), "
        + "and gives it to user \(user)")
    return [.commit(expecting: [], writes: [(row, [user.stored])]), .reply(to: call, .accepted)]
  }

  /// Reserves the name on its shard, records a pending user on the user's, confirms, and creates the user.
  ///
  /// The confirmation decides. Before it the reservation may expire; after it the pending row lets a sweep finish.
  func reserve(
    _ name: Int, for user: Token, call: Call?, _ effects: inout Sink
  ) throws(Unread) -> [Action] {
    let nameShard = defects.contains(.uniqueAcrossShards) ? shard(of: user) : name % design.shards
    let row = RowAddress(.reservation, name, shard: nameShard)
    let subject = Subject.name(name)
    let held = Reservation(try rows.read(row))
    guard var own = held, own.user == user else {
      return try contend(for: row, heldBy: held, as: user, call: call, &effects)
    }
    let pendingRow = RowAddress(.pending, user, shard: shard(of: user))
    if own.isConfirmed {
      let userRow = RowAddress(.user, name, shard: pendingRow.shard)
      if call == nil { effects.mark("registration-resumed") }
      effects.note("\(id) creates user \(user) as \(subject) on shard \(userRow.shard)")
      return [.commit(expecting: [], writes: [(userRow, [user.stored]), (pendingRow, [])])]
        + reply(.accepted, to: call)
    }
    guard try !rows.read(pendingRow).isEmpty else {
      return [.commit(expecting: [], writes: [(pendingRow, [Int64(name)])]), .replan]
    }
    own.isConfirmed = true
    let expected = defects.contains(.confirmUnchecked) ? [] : [row]
    effects.note(
      "\(id) confirms the reservation of \(subject) for user \(user)\(checking(expected))")
    return [.commit(expecting: expected, writes: [(row, own.values)]), .replan]
  }

  /// Takes a name that is free or whose reservation has expired; while one is live, nobody gets an answer.
  private func contend(
    for row: RowAddress, heldBy held: Reservation?, as user: Token, call: Call?,
    _ effects: inout Sink
  ) throws(Unread) -> [Action] {
    let (now, subject) = (effects.wallClock.stamp, Subject.name(row.id))
    if let held {
      let hasExpired = .milliseconds(now - held.since) >= design.reservationExpiry
      if held.isConfirmed, !(hasExpired && defects.contains(.confirmedExpires)) {
        let pendingRow = RowAddress(.pending, user, shard: shard(of: user))
        let isPending = try !rows.read(pendingRow).isEmpty
        return (isPending ? [.commit(expecting: [], writes: [(pendingRow, [])])] : [])
          + reply(.refused, to: call)
      }
      guard hasExpired, !defects.contains(.neverExpires) else {
        effects.note(
          """
          \(id) finds \(subject) reserved for user \(held.user) \(now - held.since) ms ago \
          (expiry \(design.reservationExpiry)), and does not answer user \(user)
          """)
        return []
      }
      effects.mark("reservation-expired")
      effects.note(
        """
        \(id) finds the \(held.isConfirmed ? "confirmed" : "unconfirmed") reservation of \
        \(subject) for user \(held.user) \(now - held.since) ms old (expiry \
        \(design.reservationExpiry))
        """)
    }
    effects.note("\(id) reserves \(subject) for user \(user) on shard \(row.shard)")
    let values = Reservation(user: user, since: now).values
    return [.commit(expecting: [row], writes: [(row, values)]), .replan]
  }

  private func reply(_ answer: Answer, to call: Call?) -> [Action] {
    call.map { [.reply(to: $0, answer)] } ?? []
  }
}

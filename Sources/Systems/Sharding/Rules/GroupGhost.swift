import Determinism
import ProtocolKit

/// Follows the committed logs of all shard groups, and knows the stage of every slot.
struct GroupGhost: RuleKeeper, Sendable {
  struct Group: Sendable {
    var epoch: Int = 0
    var serving: SlotSet
    var incoming: [Migration] = []
    var outgoing: [Transfer] = []
    /// The outcome of each committed entry; nil for those of Raft itself.
    var outcomes: ChunkedLog<Outcome?> = []
  }

  /// Load is measured over windows of this many writes, since a hot spot may wander.
  private static let window: Int = 40

  var counts: RuleCounts<GroupRule> = RuleCounts()
  private(set) var groups: [Group]
  private(set) var reference: ReferenceStore
  private(set) var busiest: Metric = Metric("writes at the busiest group", hits: 0, of: 0)
  private var loads: [Int]

  init(_ layout: Layout, shares: [SlotSet]) {
    reference = ReferenceStore(layout)
    groups = shares.map { Group(serving: $0) }
    loads = shares.map { _ in 0 }
  }

  private var layout: Layout { reference.layout }

  mutating func commit(
    _ command: GroupCommand?, in group: Int, under placement: PlacementGhost, at now: Instant
  ) throws(InvariantViolation) {
    var outcome: Outcome? = command == nil ? nil : .applied
    let serving = groups[group].serving
    switch command {
    case .write(let write) where serving.contains(layout.slot(ofKey: write.key)):
      outcome = reference.apply(write, at: now)
      countWrite(at: group)
    case .index(let posting) where serving.contains(layout.slot(ofTerm: posting.term)):
      reference.deliver(posting, at: now)
    case .write, .index: outcome = .refused
    case .indexed(let posting):
      try require(
        .indexAcknowledged, that: reference.isDelivered(posting),
        otherwise: "an index update is dequeued before the index has it",
        detail: "\(Subject.group(group)) dequeues the \(posting)")
      if serving.contains(layout.slot(ofKey: posting.row.key)) { reference.dequeue(posting) }
    case .adopt(let map): try adopt(map, in: group, under: placement)
    case .install(let transfer): outcome = try install(transfer, in: group)
    case .release(let migration):
      try require(
        .releasedLast, that: isInstalled(migration),
        otherwise: "the source deletes slots that the destination has not installed",
        detail: "the only durable copy of \(migration.words) is deleted")
      groups[group].outgoing.removeAll { $0.migration == migration }
    case .restore, nil: break
    }
    groups[group].outcomes.append(outcome)
  }

  private mutating func countWrite(at group: Int) {
    loads[group] += 1
    guard loads.reduce(0, +) == Self.window else { return }
    busiest.merge(Metric(busiest.name, hits: loads.max() ?? 0, of: Self.window))
    loads = loads.map { _ in 0 }
  }

  private func isInstalled(_ migration: Migration) -> Bool {
    let destination = groups[migration.destination]
    return destination.epoch >= migration.epoch && !destination.incoming.contains(migration)
  }

  private mutating func adopt(
    _ map: ShardMap, in group: Int, under placement: PlacementGhost
  ) throws(InvariantViolation) {
    try require(
      .mapsInOrder, that: placement.maps.dropFirst(map.epoch).first == map,
      otherwise: "a group commits a map that was not published",
      detail: "\(Subject.group(group)) commits \(map)")
    guard map.epoch == groups[group].epoch + 1, groups[group].incoming.isEmpty else { return }
    groups[group].epoch = map.epoch
    for (source, before) in placement.shares[map.epoch - 1].enumerated() {
      for (destination, after) in placement.shares[map.epoch].enumerated() {
        let slots = before & after
        guard source != destination, !slots.isEmpty else { continue }
        let migration = Migration(
          epoch: map.epoch, source: source, destination: destination, slots: slots)
        if destination == group { groups[group].incoming.append(migration) }
        guard source == group else { continue }
        groups[group].serving = groups[group].serving - slots
        groups[group].outgoing.append(
          Transfer(migration: migration, data: reference.data(in: slots)))
      }
    }
  }

  private mutating func install(
    _ transfer: Transfer, in group: Int
  ) throws(InvariantViolation) -> Outcome {
    let migration = transfer.migration
    guard groups[group].incoming.contains(migration) else {
      return migration.epoch > groups[group].epoch ? .refused : .applied
    }
    let expected = reference.data(in: migration.slots)
    try require(
      .transferComplete, that: transfer.data == expected,
      otherwise: "the destination installs other data than the slots had",
      detail: "the transfer of \(migration.words) \(transfer.data.difference(from: expected))")
    groups[group].incoming.removeAll { $0 == migration }
    groups[group].serving = groups[group].serving | migration.slots
    return .applied
  }

  /// Judges the maps published and the keys last written before a deadline.
  mutating func judgeEnd(
    under placement: PlacementGhost, deadline: Instant
  ) throws(InvariantViolation) {
    let owed = placement.times.lastIndex { $0 <= deadline } ?? 0
    for (number, group) in groups.enumerated() where owed > 0 {
      let open = (group.incoming + group.outgoing.map(\.migration)).first { $0.epoch <= owed }
      let rest: Sentence = open.map { ", with \($0.words) unfinished" } ?? ""
      try require(
        .migrationsFinish, that: group.epoch >= owed && open == nil,
        otherwise: "a migration never finishes",
        detail: "\(Subject.group(number)) ends at map \(group.epoch) of \(owed)\(rest)")
    }
    guard layout.index == .global else { return }
    for (key, time) in reference.writtenAt where time <= deadline {
      let ids = (0..<layout.terms).map { Posting.id(term: $0, key: key) }
      let indexed = ids.compactMap { reference.entries[$0]?.last?.row }
      let queued = ids.count { reference.outbox[$0] != nil }
      let row = reference.row(key)
      try require(
        .indexConverges, that: indexed == [row] && queued == 0,
        otherwise: "the global index never catches up with a row",
        detail: """
          the index has \(indexed) for \(Subject.key(key)), which is at version \(row?.version ?? 0); \
          queued updates: \(queued)
          """)
    }
  }
}

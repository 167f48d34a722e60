import Determinism
import ProtocolKit

/// The replicated state of one shard group: rows, sessions, indexes and migrations.
struct ShardStore: ReplicatedApplication {
  var group: Int = 0
  var groupCount: Int = 1
  var layout: Layout = Layout()
  var defects: ShardingDefects = []

  var ownership: Ownership = Ownership()
  var rows: SortedMap<Int, Row> = SortedMap()
  var sessions: SortedMap<Int, Session> = SortedMap()
  var postings: SortedMap<Int, Posting> = SortedMap()
  var outbox: SortedMap<Int, Posting> = SortedMap()
  /// The index of this group's own rows; it is not shipped, but rebuilt from them.
  var localIndex: SortedMap<Int, Row> = SortedMap()

  init() {}

  init(group: Int, configuration: ShardingConfiguration) {
    (self.group, groupCount) = (group, configuration.groups.count)
    (layout, defects) = (configuration.layout, configuration.defects)
    let map = configuration.firstMap
    ownership = Ownership(map: map, serving: map.shares(among: groupCount)[group])
  }

  var data: SlotData {
    SlotData(
      rows: Array(rows.values), sessions: Array(sessions.values), postings: Array(postings.values),
      outbox: Array(outbox.values))
  }

  var summary: [GroupCommand]? { [.restore(ownership, data)] }

  func serves(_ slots: SlotSet) -> Bool {
    ownership.serving.covers(slots) || defects.contains(.staleRouter)
  }

  mutating func apply(_ command: GroupCommand) -> GroupResponse {
    switch command {
    case .write(let write): return .outcome(apply(write))
    case .install(let transfer): return .outcome(install(transfer))
    case .index(let posting): return .outcome(index(posting))
    case .adopt(let map): adopt(map)
    case .release(let migration): release(migration)
    case .indexed(let posting):
      // A later write may have replaced the update meanwhile.
      if outbox[posting.id] == posting { outbox[posting.id] = nil }
    case .restore(let saved, let data):
      ownership = saved
      load(data)
    }
    return .outcome(.applied)
  }

  /// Ownership is checked here, in log order: the slot may have been frozen since the write arrived.
  private mutating func apply(_ write: Write) -> Outcome {
    let slot = layout.slot(ofKey: write.key)
    guard serves(SlotSet(slot)) || defects.contains(.oldOwnerServes) else { return .refused }
    let id = Session.id(slot: slot, client: write.client)
    if let session = sessions[id], write.sequence <= session.sequence {
      return write.sequence == session.sequence ? session.outcome : .superseded
    }
    let old = rows[write.key]
    let matches = write.expected == nil || write.expected == (old?.value ?? 0)
    let outcome: Outcome = matches ? .applied : .mismatch
    sessions[id] = Session(
      slot: slot, client: write.client, sequence: write.sequence, outcome: outcome)
    guard matches else { return outcome }
    let row = Row(key: write.key, value: write.value, version: (old?.version ?? 0) + 1)
    rows[write.key] = row
    if let old, !defects.contains(.oldEntryKept) {
      post(Posting(term: layout.term(of: old.value), row: row, isLive: false))
    }
    post(Posting(term: layout.term(of: row.value), row: row, isLive: true))
    return outcome
  }

  /// A local index changes with its row; an update of the global one is queued with it.
  mutating func post(_ posting: Posting) {
    switch layout.index {
    case .local: localIndex[posting.id] = posting.isLive ? posting.row : nil
    case .global: outbox[posting.id] = posting
    }
  }

  /// Updates arrive in any order, so the highest version wins and tombstones stay.
  private mutating func index(_ posting: Posting) -> Outcome {
    guard serves(SlotSet(layout.slot(ofTerm: posting.term))) else { return .refused }
    let isNewer = posting.row.version > postings[posting.id]?.row.version ?? 0
    if isNewer || defects.contains(.updateReordered) { postings[posting.id] = posting }
    return .applied
  }

  func answer(_ query: GroupQuery) -> GroupResponse {
    guard serves(query.slots) else { return .wrongShard(query.slots) }
    let isAsked = { (row: Row) in query.slots.contains(layout.slot(ofKey: row.key)) }
    var found: [Row]
    switch query.selector {
    case .key(let key): found = rows[key].map { [$0] } ?? []
    case .keys(let first, let last):
      let isInRange = { (row: Row) in (first...last).contains(row.key % layout.keys) }
      found = rows.values.filter { isInRange($0) && isAsked($0) }
      if defects.contains(.returnsOrphans) {
        found += ownership.outgoing.flatMap(\.data.rows).filter(isInRange)
      }
    case .term(let term) where layout.index == .local:
      found = localIndex.values[localIndex.positions(in: Posting.ids(of: term))].filter(isAsked)
    case .term(let term):
      let entries = postings.values[postings.positions(in: Posting.ids(of: term))]
      found = entries.filter { $0.isLive }.map { $0.row }
    }
    return .rows(found, in: query.slots)
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(ownership)
    for row in rows.values { visitor.visit(row) }
    for session in sessions.values { visitor.visit(session) }
    for posting in postings.values { visitor.visit(posting) }
    visitor.visit(outbox.count)
    for posting in outbox.values { visitor.visit(posting) }
    for row in localIndex.values { visitor.visit(row) }
  }
}

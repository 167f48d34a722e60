import Determinism
import ProtocolKit

/// A migration is three log entries: `adopt` and `release` at the source, and `install` between them.
extension ShardStore {
  /// Maps are taken one by one, each after all data of the previous one has arrived.
  mutating func adopt(_ map: ShardMap) {
    let epoch = ownership.map.epoch
    let isNext = map.epoch == epoch + 1 || map.epoch > epoch && defects.contains(.configSkip)
    guard isNext, ownership.incoming.isEmpty else { return }
    let (old, new) = (ownership.map.shares(among: groupCount), map.shares(among: groupCount))
    ownership.map = map
    for other in 0..<groupCount where other != group {
      let (leaving, coming) = (old[group] & new[other], old[other] & new[group])
      if !leaving.isEmpty {
        freeze(Migration(epoch: map.epoch, source: group, destination: other, slots: leaving))
      }
      guard !coming.isEmpty else { continue }
      ownership.incoming.append(
        Migration(epoch: map.epoch, source: other, destination: group, slots: coming))
      if defects.contains(.destServesEarly) { ownership.serving = ownership.serving | coming }
    }
  }

  private mutating func freeze(_ migration: Migration) {
    var frozen = data(in: migration.slots)
    if defects.contains(.sessionsNotMoved) { frozen.sessions = [] }
    if defects.contains(.outboxNotMoved) { frozen.outbox = [] }
    ownership.outgoing.append(Transfer(migration: migration, data: frozen))
    if !defects.contains(.writeAfterCopy) { drop(migration.slots) }
  }

  /// A transfer of an earlier map, or one that is no longer awaited, was installed before.
  mutating func install(_ transfer: Transfer) -> Outcome {
    let migration = transfer.migration
    guard migration.epoch <= ownership.map.epoch else { return .refused }
    guard let place = ownership.incoming.firstIndex(of: migration) else { return .applied }
    ownership.incoming.remove(at: place)
    ownership.serving = ownership.serving | migration.slots
    load(transfer.data)
    return .applied
  }

  mutating func release(_ migration: Migration) {
    guard let place = ownership.outgoing.firstIndex(where: { $0.migration == migration })
    else { return }
    ownership.outgoing.remove(at: place)
    if defects.contains(.writeAfterCopy) { drop(migration.slots) }
  }

  mutating func load(_ data: SlotData) {
    for row in data.rows {
      rows[row.key] = row
      guard layout.index == .local else { continue }
      post(Posting(term: layout.term(of: row.value), row: row, isLive: true))
    }
    for session in data.sessions { sessions[session.id] = session }
    for posting in data.postings { postings[posting.id] = posting }
    for posting in data.outbox { outbox[posting.id] = posting }
  }

  private func data(in slots: SlotSet) -> SlotData {
    SlotData(
      rows: rows.values.filter { slots.contains(layout.slot(ofKey: $0.key)) },
      sessions: sessions.values.filter { slots.contains($0.slot) },
      postings: postings.values.filter { slots.contains(layout.slot(ofTerm: $0.term)) },
      outbox: outbox.values.filter { slots.contains(layout.slot(ofKey: $0.row.key)) })
  }

  private mutating func drop(_ slots: SlotSet) {
    let gone = data(in: slots)
    ownership.serving = ownership.serving - slots
    for row in gone.rows {
      rows[row.key] = nil
      localIndex[Posting.id(term: layout.term(of: row.value), key: row.key)] = nil
    }
    for session in gone.sessions { sessions[session.id] = nil }
    for posting in gone.postings { postings[posting.id] = nil }
    for posting in gone.outbox { outbox[posting.id] = nil }
  }
}

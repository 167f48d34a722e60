import Consensus
import Determinism
import ProtocolKit

/// The write-ahead log: epochs and history change only by its records.
extension ZabServer {
  mutating func write(_ record: ZabRecord, _ effects: inout Effects<Message>) {
    let position = effects.append(record)
    effects.observe(.wrote(record, at: position))
    apply(record)
  }

  mutating func apply(_ record: ZabRecord) {
    switch record {
    case .acceptedEpoch(let epoch): acceptedEpoch = epoch
    case .currentEpoch(let epoch): currentEpoch = epoch
    case .transaction(let transaction): history.append(transaction)
    case .truncation(let zxid): history.truncate(after: zxid)
    case .snapshot(let snapshot, let rest, let accepted, let current):
      history = ZabHistory(snapshot: snapshot, rest: rest)
      (acceptedEpoch, currentEpoch) = (accepted, current)
    }
  }

  /// Sends the leader an acknowledgement once all that was written is on disk; a leader tells itself.
  mutating func promise(_ packet: ZabPacket, _ effects: inout Effects<Message>) {
    promises.append((effects.journalEnd, packet))
  }

  mutating func releasePromises(_ effects: inout Effects<Message>) {
    while let first = promises.first, first.until <= synced {
      promises.removeFirst()
      // An ACK is cumulative, so one covers all proposals of an fsync.
      if case .ack = first.packet, let next = promises.first, next.until <= synced { continue }
      if leadership != nil {
        effects.observe(.took(first.packet, from: id, at: nil))
        lead(first.packet, from: id, &effects)
      } else {
        send(first.packet, to: vote.leader)
      }
    }
  }

  mutating func takeSnapshotIfDue(_ effects: inout Effects<Message>) {
    guard let interval = configuration.snapshotInterval, !compaction.isUnderWay,
      store.position >= history.start + interval
    else { return }
    effects.mark("snapshot-taken")
    let snapshot = ZabSnapshot(zxid: lastCommitted, state: store.snapshot)
    replaceLog(by: snapshot, rest: history.suffix(after: store.position), &effects)
  }

  mutating func replaceLog(
    by snapshot: ZabSnapshot, rest: [ZabTransaction], _ effects: inout Effects<Message>
  ) {
    let old = effects.journalEnd
    write(.snapshot(snapshot, rest: rest, accepted: acceptedEpoch, current: currentEpoch), &effects)
    compaction.supersede(through: old, &effects)
  }
}

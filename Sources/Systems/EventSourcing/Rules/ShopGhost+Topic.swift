import Determinism
import LogBroker
import ProtocolKit

/// The records that the brokers commit.
extension ShopGhost {
  mutating func commit(_ record: TopicRecord, at offset: UInt64) throws(InvariantViolation) {
    try scanRecord(record, at: offset)
    let key = EventKey(number: record.key)
    guard record.partition < layout.eventPartitions else {
      try require(
        .deadLetters, that: corrupt[key] != nil, otherwise: "an intact event is dead-lettered",
        detail: "the dead-letter queue has \(key), of which the topic has no corrupt record")
      return corrupt[key] = false
    }
    let (frame, original) = (Checksummed(bytes: record.value), event(key)?.event.words)
    let isFlipped = flips[key]?.contains { $0 == frame?.payload } ?? false
    let found = { "offset \(offset) of partition \(record.partition) has \(key)" as Sentence }
    try require(
      .relayOrder,
      that: original != nil && (isFlipped || frame == original.map { Checksummed($0) }),
      otherwise: "the topic has an event that the store has not committed",
      detail: found() + ", but not as the store has committed it")
    let next = EventKey(stream: key.stream, version: streams[key.stream].published + 1)
    try require(
      .relayOrder, that: key <= next && record.partition == key.stream % layout.eventPartitions,
      otherwise: "the topic skips an event",
      detail: "the topic skips \(next): \(found()) without its predecessor")
    if key == next { streams[key.stream].published += 1 }
    // Later records may still be on their way to a projector at the end.
    if isFlipped, corrupt[key] == nil { corrupt[key] = due == nil }
  }

  mutating func judgeTopicEnd(due: StreamVersions) throws(InvariantViolation) {
    let missing = firstMissing(in: StreamVersions(values: streams.map(\.published)), upTo: due)
    try require(
      .relayCatchUp, that: missing == nil,
      otherwise: "a committed event is not in the topic long after the heal",
      detail: missing.map { "\($0) was never published" } ?? "")
    let left = outbox.keys.first(where: due.contains)
    try require(
      .relayCatchUp, that: left == nil, otherwise: "the outbox does not drain",
      detail: left.map { "\($0) is still in the outbox" } ?? "")
    for (key, isOwed) in corrupt {
      try require(
        .deadLetters, that: !isOwed, otherwise: "a corrupt record is not dead-lettered",
        detail: "the topic has a corrupt record of \(key), and the dead-letter queue has none")
    }
  }
}

import Determinism
import LogBroker
import ProtocolKit
import Replication

/// Publishes the outbox to the log, at least once and in the order of each stream.
///
/// It deletes rows only when the brokers have acknowledged them, so it needs no journal, and several may run at once.
struct OutboxRelay: StateMachine {
  typealias Message = ShopMessage
  typealias Timer = StoreConnection.Timer

  private let id: NodeID
  private let settings: ShopSettings
  private var store: StoreConnection
  private var writer: Embedded<LogLink<LogWriter, ShopMessage>>
  /// The events of the write in flight.
  private var batch: [EventKey] = []

  init(id: NodeID, configuration: ShopSettings, recovery: Recovery) {
    (self.id, settings) = (id, configuration)
    store = StoreConnection(id: id, settings: configuration, recovery: recovery)
    writer = Embedded(LogWriter(id: id, configuration: configuration.log, recovery: recovery))
  }

  mutating func start(_ effects: inout Effects<Message>) { timerFired(.tick, &effects) }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    try writer.receive(message, from: sender, &effects)
    switch store.result(in: message, from: sender, &effects) {
    case .rows(let rows, _): publish(rows, &effects)
    case .committed, .conflict: poll(&effects)
    case nil: break
    }
    guard !batch.isEmpty, !writer.inner.isBusy || settings.defects.contains(.deleteBeforeAck)
    else { return }
    effects.note(
      """
      \(id) deletes \(batchInWords) from the outbox \(writer.inner.isBusy ? "before" : "after") \
      the brokers have acknowledged the write
      """)
    let deletes = batch.map { DatabaseRow(StoreTable.outbox.key($0), values: []) }
    store.commit(DatabaseTransaction(writes: deletes), &effects)
    batch = []
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    guard timer == .tick else { return store.retry(&effects) }
    effects.setTimer(timer, after: settings.relayInterval)
    if writer.inner.isBusy { writer.act(&effects) { $0.retry(&$1) } }
    poll(&effects)
  }

  private mutating func poll(_ effects: inout Effects<Message>) {
    guard !store.isBusy, !writer.inner.isBusy else { return }
    store.select(StoreTable.outbox.all, limit: settings.relayBatch, &effects)
  }

  /// The batch in a note; all its events are subjects.
  private var batchInWords: Sentence {
    let names = batch.map(\.description)
    let text = names.count > 3 ? "\(names.count) events from \(names[0]) on" : Sentence.list(names)
    return Sentence(text, about: batch.map(\.subject))
  }

  private mutating func publish(_ rows: [DatabaseRow], _ effects: inout Effects<Message>) {
    guard !rows.isEmpty else { return }
    batch = rows.map { EventKey(number: $0.key - StoreTable.outbox.all.lowerBound) }
    effects.mark("events-published")
    effects.note("\(id) publishes \(batchInWords) to the brokers")
    let records = zip(batch, rows).map { key, row in
      var frame = Checksummed(words: row.values)
      let isHit = damage(&frame, of: key, &effects)
      if settings.defects.contains(.checksumRecomputed) { frame = Checksummed(frame.payload) }
      if isHit {
        effects.note(
          """
          \(id) sends \(key) with \
          \(frame.isIntact ? "a checksum computed from its memory" : "the checksum from the outbox")
          """)
      }
      return TopicRecord(
        partition: key.stream % settings.eventPartitions, key: key.number, value: frame.bytes)
    }
    writer.act(&effects) { _ = $0.write(records, &$1) }
  }

  /// The injected fault: a bit flips in memory, after one link's checksum and before the next one's.
  private func damage(
    _ frame: inout Checksummed, of key: EventKey, _ effects: inout Effects<Message>
  ) -> Bool {
    guard settings.bitFlips > 0, effects.now < settings.faultsEnd,
      effects.choose().below(1_000) < settings.bitFlips
    else { return false }
    frame.flipBit(effects.choose())
    effects.observe(.flipped(key, payload: frame.payload))
    effects.note("a bit of \(key) flips in the memory of \(id)")
    return true
  }
}

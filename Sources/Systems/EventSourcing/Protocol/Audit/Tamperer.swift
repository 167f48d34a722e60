import Determinism
import ProtocolKit
import Replication

/// What can be done to stored events.
enum Tampering: String, CaseIterable, Sendable {
  /// Change a field.
  case alter
  /// Change a field and recompute that record's own hash.
  case rehash
  /// Delete a record.
  case drop
  /// Exchange two neighbours.
  case reorder
}

/// The injected fault of the audit: it edits stored events through ordinary transactions, with valid checksums.
///
/// It picks events that a snapshot covers. Nothing but an audit reads those again.
struct Tamperer: StateMachine {
  typealias Message = ShopMessage
  typealias Timer = StoreConnection.Timer

  private let id: NodeID
  private let settings: ShopSettings
  private var store: StoreConnection
  /// The first of the two events that are being read; nil while the snapshots are.
  private var target: EventKey?

  init(id: NodeID, configuration: ShopSettings, recovery: Recovery) {
    (self.id, settings) = (id, configuration)
    store = StoreConnection(id: id, settings: configuration, recovery: recovery)
  }

  mutating func start(_ effects: inout Effects<Message>) { timerFired(.tick, &effects) }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    guard timer == .tick else { return store.retry(&effects) }
    guard !settings.tampering.isEmpty, effects.now < settings.faultsEnd else { return }
    effects.setTimer(timer, after: settings.tamperEvery)
    if !store.isBusy { store.select(StoreTable.snapshots.all, &effects) }
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    guard case .rows(let rows, _) = store.result(in: message, from: sender, &effects) else {
      return
    }
    if let first = target.take() { return edit(rows, from: first, &effects) }
    guard let row = effects.choose().element(of: rows),
      let covered = Aggregate(words: row.values)?.head.version, covered > 1
    else { return }
    let stream = Int(row.key - StoreTable.snapshots.all.lowerBound)
    let version = 1 + Int(effects.choose().below(UInt64(covered - 1)))
    target = EventKey(stream: stream, version: version)
    store.select(StoreTable.events.range(of: stream, versions: version...version + 1), &effects)
  }

  private mutating func edit(
    _ rows: [DatabaseRow], from first: EventKey, _ effects: inout Effects<Message>
  ) {
    let index = Int(effects.choose().below(2))
    guard rows.count == 2, var record = ChainedEvent(words: rows[index].values),
      let kind = effects.choose().element(of: settings.tampering)
    else { return }
    switch effects.choose().below(4) {
    case 0: record.event.quantity += 1
    case 1: record.event.order += 1
    case 2: record.event.customer += 1
    default: record.event.sealed &+= 1
    }
    let keys = [first, EventKey(stream: first.stream, version: first.version + 1)]
    let write = { (words: [Int64]) in [DatabaseRow(rows[index].key, values: words)] }
    let writes: [DatabaseRow]
    switch kind {
    case .alter:
      writes = write(record.words)
      effects.note("\(id) alters the stored event \(keys[index].stored)")
    case .rehash:
      writes = write(ChainedEvent(record.event, after: record.previous).words)
      effects.note("\(id) alters the stored event \(keys[index].stored) and recomputes its hash")
    case .drop:
      writes = write([])
      effects.note("\(id) deletes the stored event \(keys[index].stored)")
    case .reorder:
      writes = zip(rows, rows.reversed()).map { DatabaseRow($0.key, values: $1.values) }
      effects.note("\(id) swaps the stored events \(keys[0].stored) and \(keys[1].stored)")
    }
    effects.observe(.tampering(writes))
    store.commit(DatabaseTransaction(writes: writes), &effects)
  }
}

import Determinism
import LogBroker
import ProtocolKit

/// The scheduler's transactions in the log: the one that publishes a job, and those that a crash left open.
struct Publisher: Sendable {
  /// Transactional IDs from here on are the scheduler's.
  static let firstID: UInt64 = 1 << 31

  private let id: NodeID
  private let log: ReplicatedLog.Configuration
  private let recovery: Recovery
  @Boxed private var transaction: Embedded<LogLink<LogTransaction, BatchMessage>>?
  @Boxed private var lingering: Embedded<LogLink<LingeringTransactions, BatchMessage>>
  private var sweptAt: LocalTime?
  private var count: Int = 0

  init(id: NodeID, log: ReplicatedLog.Configuration, life: Int) {
    (self.id, self.log, recovery) = (id, log, Recovery(records: [], incarnation: life))
    lingering = Embedded(LingeringTransactions(id: id, configuration: log, recovery: recovery))
  }

  var status: LogTransaction.Status? { transaction?.inner.status }

  /// The transaction's handle, once all its records are acknowledged.
  var written: LogTransaction.Handle? {
    transaction?.inner.backlog == 0 ? transaction?.inner.handle : nil
  }

  /// Writes records under a transactional ID that no life has used.
  mutating func write(_ records: [TopicRecord], _ effects: inout Effects<BatchMessage>) {
    let name = Self.firstID | UInt64((recovery.incarnation & 0x3fff) << 17 | count & 0x1ffff)
    // In small batches a large output would take hundreds of round trips, and so would its readers.
    resume(LogTransaction.Handle(id: name), batchSize: records.count > 1_024 ? 256 : nil)
    transaction?.act(&effects) { $0.write(records, &$1) }
  }

  mutating func resume(_ handle: LogTransaction.Handle, batchSize: Int? = nil) {
    count += 1
    var source = LogTransaction.Configuration(of: log, handle: handle, lane: count % 0xffff)
    source.batchSize = batchSize
    transaction = Embedded(LogTransaction(id: id, configuration: source, recovery: recovery))
  }

  mutating func commit(_ effects: inout Effects<BatchMessage>) {
    transaction?.act(&effects) { $0.commit(&$1) }
  }

  mutating func close() { transaction = nil }

  /// Retries, and looks for the transactions of earlier lives, which a late write can open at any time.
  mutating func tick(_ effects: inout Effects<BatchMessage>) {
    transaction?.act(&effects) { $0.retry(&$1) }
    guard recovery.incarnation > 0, sweptAt.map({ effects.now - $0 >= log.requestTimeout }) ?? true
    else { return }
    sweptAt = effects.now
    lingering.act(&effects) { $0.list(&$1) }
  }

  mutating func receive(
    _ message: ReplicatedLog.Message, from broker: NodeID, _ effects: inout Effects<BatchMessage>
  ) {
    transaction?.act(&effects) { $0.receive(message, from: broker, &$1) }
    let open = lingering.act(&effects) { lingering, sink in
      lingering.receive(message, from: broker, &sink)
      return lingering.takeListed()
    }
    for handle in open where handle.id >= Self.firstID && handle.id != transaction?.inner.handle.id
    {
      effects.note("the scheduler aborts \(handle), which it does not use any more")
      lingering.act(&effects) { $0.abort(handle, &$1) }
    }
  }
}

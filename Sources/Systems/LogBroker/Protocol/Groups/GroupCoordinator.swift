import Determinism
import ProtocolKit

/// The groups of which one broker takes care: the one that leads the log in which they are kept.
///
/// Kafka's group protocol with its amendments (KIP-62, 134, 211, 345, 429, 1082). It holds no clock and
/// sends nothing: the broker writes what the outbox says, and lets the answers go once that counts.
struct GroupCoordinator: Sendable {
  private let options: GroupOptions
  private(set) var groups = SortedMap<GroupID, Group>()

  /// Creates the coordinator that takes over from what the log says.
  init(_ options: GroupOptions, log: [RecordBatch], at now: LocalTime) {
    self.options = options
    for batch in log {
      let transaction = batch.producer?.id
      if let end = batch.marker, let transaction { self.end(transaction, as: end.outcome) }
      for case .group(let record)? in batch.records.map(\.value) {
        self[record.group, now].apply(record, in: transaction, at: now)
      }
    }
  }

  /// Learns how a transaction has ended in which members may have committed offsets.
  mutating func end(_ transaction: ProducerID, as outcome: TransactionOutcome) {
    for group in groups.keys { groups[group]?.end(transaction, as: outcome) }
  }

  /// Handles a request.
  mutating func receive(_ request: GroupRequest, _ outbox: inout GroupOutbox) {
    self[request.group, outbox.now].receive(request, &outbox)
  }

  /// Looks for members and offsets whose time is over; to be called every now and then.
  mutating func look(_ outbox: inout GroupOutbox) {
    for group in groups.keys { self[group, outbox.now].look(&outbox) }
  }

  private subscript(group: GroupID, now: LocalTime) -> Group {
    get { groups[group] ?? Group(group, options: options, at: now) }
    _modify { yield &groups[group, default: Group(group, options: options, at: now)] }
  }
}

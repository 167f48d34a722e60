import LogBroker
import ProtocolKit

/// A service's producer: it batches the records of the jobs that come while a write is in flight.
struct Publisher: Sendable {
  private var writer: Embedded<LogLink<LogWriter, ApplicationMessage>>
  private var queued: [(job: Int, records: [TopicRecord])] = []
  private var inFlight: [Int] = []

  init(id: NodeID, log: ReplicatedLog.Configuration, recovery: Recovery) {
    writer = Embedded(LogWriter(id: id, configuration: log, recovery: recovery))
  }

  mutating func publish(
    _ records: [TopicRecord], for job: Int, _ effects: inout Effects<ApplicationMessage>
  ) {
    queued.append((job, records))
    flush(&effects)
  }

  /// Takes in a broker's message, and returns the jobs whose records are now acknowledged.
  mutating func receive(
    _ message: ReplicatedLog.Message, from sender: NodeID,
    _ effects: inout Effects<ApplicationMessage>
  ) -> [Int] {
    guard !inFlight.isEmpty else { return [] }
    writer.act(&effects) { $0.receive(message, from: sender, &$1) }
    guard !writer.inner.isBusy else { return [] }
    let acknowledged = inFlight
    inFlight = []
    flush(&effects)
    return acknowledged
  }

  mutating func retry(_ effects: inout Effects<ApplicationMessage>) {
    if !inFlight.isEmpty { writer.act(&effects) { $0.retry(&$1) } }
  }

  private mutating func flush(_ effects: inout Effects<ApplicationMessage>) {
    guard inFlight.isEmpty, !queued.isEmpty else { return }
    let records = queued.flatMap(\.records)
    (inFlight, queued) = (queued.map(\.job), [])
    _ = writer.act(&effects) { $0.write(records, &$1) }
  }
}

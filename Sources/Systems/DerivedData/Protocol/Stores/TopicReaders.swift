import Determinism
import LogBroker
import ProtocolKit

/// A reader for each partition of the change topic.
struct TopicReaders: Sendable {
  private var readers: [Embedded<LogLink<LogReader, PipelineMessage>>]

  init(
    id: NodeID, log: ReplicatedLog.Configuration, from positions: [LogReader.Position],
    lane: Int = 0, recovery: Recovery
  ) {
    readers = positions.enumerated().map { partition, position in
      let configuration = LogReader.Configuration(
        of: log, partition: partition, from: position, lane: lane)
      return Embedded(LogReader(id: id, configuration: configuration, recovery: recovery))
    }
  }

  mutating func poll(_ effects: inout Effects<PipelineMessage>) {
    for place in readers.indices { readers[place].act(&effects) { $0.poll(&$1) } }
  }

  /// The records that a message brings; their reader fetches on at once.
  mutating func receive(
    _ message: PipelineMessage, from sender: NodeID, _ effects: inout Effects<PipelineMessage>
  ) -> [LogReader.Item] {
    guard case .log(let message) = message else { return [] }
    for place in readers.indices {
      let items = readers[place].act(&effects) { reader, sink in
        reader.receive(message, from: sender, &sink)
        let items = reader.takeRecords()
        if !items.isEmpty { reader.poll(&sink) }
        return items
      }
      if !items.isEmpty { return items }
    }
    return []
  }
}

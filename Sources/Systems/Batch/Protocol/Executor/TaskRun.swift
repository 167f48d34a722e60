import Determinism
import LogBroker
import ProtocolKit

/// An attempt on its executor: it gathers its input, and then computes for a while.
struct TaskRun: Sendable {
  let launch: Launch
  /// The buckets that have not arrived.
  private(set) var awaited: [Launch.Input]
  /// The rows of each parent, in the order of arrival.
  private(set) var sides: [[BatchRow]] = [[], []]
  private var reader: Embedded<LogLink<LogReader, BatchMessage>>?
  private var round: Int = 0
  let startedAt: LocalTime
  /// When the computation ends; nil while input is missing.
  var due: LocalTime?

  init(_ launch: Launch, reader: LogReader?, at now: LocalTime) {
    (self.launch, awaited, startedAt) = (launch, launch.inputs, now)
    self.reader = launch.end > 0 ? reader.map { Embedded($0) } : nil
  }

  var id: AttemptID { launch.id }
  var hasInput: Bool { awaited.isEmpty && reader == nil }

  /// Asks for all that is missing, each time of another replica.
  mutating func ask(_ effects: inout Effects<BatchMessage>) {
    reader?.act(&effects) { $0.poll(&$1) }
    for input in awaited {
      let holder = input.holders[round % input.holders.count]
      effects.send(.fetch(input.block, bucket: input.bucket), to: holder)
    }
    round += 1
  }

  mutating func take(_ rows: [BatchRow], of block: AttemptID, bucket: Int) {
    guard let place = awaited.firstIndex(where: { $0.block == block && $0.bucket == bucket })
    else { return }
    sides[awaited.remove(at: place).side] += rows
  }

  /// Learns that a holder has lost a block, and returns whether that was the last one of an awaited input.
  mutating func lacks(_ block: AttemptID, at holder: NodeID) -> Bool {
    guard let place = awaited.firstIndex(where: { $0.block == block }) else { return false }
    if awaited[place].holders == [holder] { return true }
    awaited[place].holders.removeAll { $0 == holder }
    return false
  }

  /// Imports the records of a broker's answer that lie below the job's end offset.
  mutating func read(
    _ message: ReplicatedLog.Message, from broker: NodeID, _ effects: inout Effects<BatchMessage>
  ) {
    let end = launch.end
    let items = reader?.act(&effects) { reader, sink in
      reader.receive(message, from: broker, &sink)
      let items = reader.takeRecords()
      if !items.isEmpty, reader.nextOffset < end { reader.poll(&sink) }
      return items
    }
    for item in items ?? [] where item.offset < end {
      let event = EventRecord(item.record, at: item.offset)
      sides[0].append(BatchRow(event.key, event.time, event.value))
    }
    if let next = reader?.inner.nextOffset, next >= end { reader = nil }
  }

  func compute(under configuration: BatchConfiguration) -> Block {
    let (stage, own) = (launch.stage, id.task.partition)
    let rows = stage.operation.apply(to: sides[0], and: sides[1], options: configuration.options)
    let buckets = stage.operation.partition(rows, into: stage.buckets)
    var messages = 0
    if stage.operation == .superstep {
      messages = rows.count { $0.group == Pregel.message }
      if configuration.defects.contains(.haltIgnoresLocalMessages) {
        messages -= buckets[own].count { $0.group == Pregel.message }
      }
    }
    return Block(summary: Block.Summary(id: id, messages: UInt64(messages)), buckets: buckets)
  }
}

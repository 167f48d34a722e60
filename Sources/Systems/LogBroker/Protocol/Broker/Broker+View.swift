import Determinism
import ProtocolKit

extension Broker: StateViewProvider {
  var stateView: StateView {
    let led = replicas.filter { $0.leadership != nil }.map(\.partition.description)
    return StateView(
      role: "broker",
      facts: [
        ("leads", led.isEmpty ? "none" : led.joined(separator: ", ")),
        ("metadata version", "\(cluster.version)"),
      ], logs: replicas.map { $0.view(decoding: configuration.hostValues) })
  }
}

extension Replica {
  /// The commit mark stands at the high watermark.
  fileprivate func view(decoding values: (any TopicValue.Type)?) -> StateView.Log {
    let role = leadership == nil ? "follower" : "leader"
    return StateView.Log(
      partition.description,
      status: "\(role), epoch \(state.epoch), HW \(highWatermark), \(state.inSyncText)",
      indices: Int(log.start.number)..<Int(log.end.number),
      committed: Int(highWatermark.number) - 1, synced: Int(flushed.number) - 1
    ) { [log, partition] index in
      let offset = Offset(UInt64(index))
      guard let batch = log.batches(from: offset, to: log.end, atMost: 1).first,
        batch.base <= offset
      else { return nil }
      let record = batch.records[index - Int(batch.base.number)]
      guard record.value != .removed else { return nil }
      let decoded: String? = TopicRecord(record, in: partition).flatMap { values?.text(of: $0) }
      let text = batch.marker.map { "\($0) marker" } ?? decoded ?? record.description
      return StateView.Entry(text, term: batch.epoch.number)
    }
  }
}

extension PartitionState {
  var inSyncText: String {
    "ISR " + (inSync.isEmpty ? "empty" : inSync.sorted().map(\.description).joined(separator: " "))
  }
}

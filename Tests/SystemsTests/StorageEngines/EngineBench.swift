import Determinism
import ProtocolKit

@testable import StorageEngines

/// An engine on files of its own, whose syncs end when a test says so.
struct EngineBench {
  /// Small enough for a few dozen batches to fill several levels.
  static let configurations: [StorageConfiguration] = [
    tiny(.lsm), tiny(.lsm) { $0.compactionStyle = .universal }, tiny(.btree),
    tiny(.btree) { ($0.writesFullPages, $0.hasDoublewrite) = (false, true) },
  ]

  var engine: StorageEngine
  var io: StorageIO

  init(_ configuration: StorageConfiguration, files: Files = Files(sectorSize: 64)) throws {
    (engine, io) = (StorageEngine(configuration), StorageIO(files))
    try engine.open(&io)
  }

  static func tiny(
    _ kind: StorageConfiguration.Kind, _ adjust: (inout StorageConfiguration) -> Void = { _ in }
  ) -> StorageConfiguration {
    var configuration = StorageConfiguration(kind)
    (configuration.writeBufferSize, configuration.blockSize) = (150, 48)
    (configuration.level0Trigger, configuration.manifestSize) = (2, 60)
    (configuration.levelBase, configuration.levelMultiplier) = (200, 2)
    (configuration.targetFileSize, configuration.pageSize) = (100, 128)
    (configuration.bufferCount, configuration.checkpointDistance) = (3, 600)
    adjust(&configuration)
    return configuration
  }

  /// Batch `number` of a fixed series: two puts and a delete.
  static func batch(_ number: UInt64) -> [StorageMutation] {
    let value = TaggedValue.make(UInt32(number), size: 4 + Int(number * 7 % 40))
    return [.put(number * 5 % 23, value), .put(number * 11 % 23, value), .delete(number * 3 % 23)]
  }

  /// The rows after some batches of that series.
  static func rows(after count: UInt64) -> [StorageRow] {
    var map = SortedMap<UInt64, [UInt8]>()
    for entry in (0..<count).flatMap({ batch($0 + 1) }) { map[entry.key] = entry.value }
    return map.map { StorageRow(key: $0.key, value: $0.value) }
  }

  mutating func write(_ batch: [StorageMutation]? = nil, sync: Bool = true) throws {
    _ = try engine.write(batch ?? Self.batch(engine.sequence + 1), sync: sync, &io)
  }

  mutating func rows() throws -> [StorageRow] { try engine.scan(0...UInt64.max, &io) }

  /// Ends the oldest sync under way, or the newest; false if there is none.
  @discardableResult
  mutating func endSync(newest: Bool = false) -> Bool {
    while io.files.beginSync() != nil {}
    let tickets = io.files.syncsUnderWay
    guard let ticket = newest ? tickets.last : tickets.first else { return false }
    _ = io.files.finish(ticket)
    io.files.acknowledge(ticket)
    engine.fileSynced(ticket, &io)
    return true
  }

  mutating func settle() { while endSync() {} }
}

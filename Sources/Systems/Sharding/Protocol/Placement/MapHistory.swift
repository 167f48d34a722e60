import Determinism
import ProtocolKit

/// The replicated state of the placement service: the maps that some group may still have to adopt.
///
/// A map is published only when every group is within `max_pending_maps` of it, so older ones are dropped.
struct MapHistory: ReplicatedApplication {
  /// Consecutive maps, from the one that the slowest group has at least.
  private(set) var maps: [ShardMap] = [ShardMap()]
  private var maxPending: Int = 1

  init() {}

  init(_ configuration: ShardingConfiguration) {
    (maps, maxPending) = ([configuration.firstMap], configuration.maxPendingMaps)
  }

  var latest: ShardMap { maps[maps.count - 1] }
  var summary: [ShardMap]? { maps.filter { $0.epoch > 0 } }

  /// A map that was computed from an outdated one is dropped; only a snapshot skips epochs.
  mutating func apply(_ map: ShardMap) -> UInt64 {
    if map.epoch > latest.epoch {
      maps.append(map)
      maps.removeAll { $0.epoch < map.epoch - maxPending }
    }
    return UInt64(latest.epoch)
  }

  func answer(_ query: UInt64) -> UInt64 { UInt64(latest.epoch) }

  func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(maps) }

  func telling(of map: ShardMap, to earlier: Self, response: UInt64) -> Sentence? {
    guard latest.epoch > earlier.latest.epoch else { return nil }
    return "the placement service publishes \(map)\(about: Subject.map(map.epoch))"
  }
}

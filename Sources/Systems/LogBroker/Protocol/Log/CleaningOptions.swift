import Determinism

/// What may go from a log, and when.
struct CleaningOptions: Hashable, Sendable {
  /// Where of every key only the last record is kept.
  enum Compaction: String, Hashable, Sendable, CaseIterable {
    case nowhere
    /// In what coordinators remember, which only they read.
    case coordinators
    case everywhere
  }

  /// How long records are kept at least, by the clock of the leader.
  var retention = Nanoseconds(.max)
  /// How many records are kept at least, the last ones; all others go, however new they are.
  var retainedRecords = Int.max
  var compaction = Compaction.nowhere
  /// How long deletions outlive what they delete: no reader may take longer to read a log from its beginning.
  var deletionRetention = Nanoseconds.seconds(1)

  /// Whether anything ever goes.
  var isNeeded: Bool { deletes || compaction != .nowhere }

  /// Whether everything stays that applications have written.
  var keepsAll: Bool { !deletes && compaction != .everywhere }

  /// Whether a partition is compacted.
  func compacts(_ partition: PartitionID) -> Bool {
    compaction == .everywhere || compaction == .coordinators && !partition.topic.isForApplications
  }

  /// Whether logs of applications begin later and later.
  var deletes: Bool { retention < Nanoseconds(.max) || retainedRecords < .max }
}

import Determinism
import ProtocolKit
import StorageEngines
import SystemKit
import Text

extension StoreOptions {
  /// What scenarios can set.
  static let all: [ConfigurationOption<StoreOptions>] = [
    .choice("concurrency", \.concurrency),
    .duration("backend_delay", \.backendDelay),
    .duration("vacuum_interval", \.vacuumInterval, atLeast: .milliseconds(1)),
    .duration("idle_in_transaction_session_timeout", \.idleTimeout, atLeast: .milliseconds(1)),
    .duration("old_snapshot_threshold", \.oldSnapshotThreshold),
    .integer("wal_keep_commits", \.retainedCommits, in: 0...10_000),
    ConfigurationOption("storage") { (value, options) throws(ScenarioError) in
      options.storage = try StorageConfiguration(value)
    },
  ]

  /// An engine must have room for the longest list; a number takes up to ten bytes.
  func complaint(about workload: TransactionWorkload) -> ConfigurationComplaint? {
    let needed = 10 * RowValue.longestList + 2
    guard workload.kind == .listAppend, let storage, storage.maxValueSize < needed else {
      return nil
    }
    return ConfigurationComplaint(
      "storage", text: "has pages that are too small for the rows of list-append",
      hint: "set page_size to \(storage.pageSize + needed - storage.maxValueSize) or more")
  }
}

import OrreryDisk

/// What a node did to its disk in one step (its execution at one virtual instant), and what a power loss then could
/// undo.
package struct DiskActivity: Hashable, Sendable {
  /// A hash of the node's last disk operation, equal for its repetitions; nil if the node changed and synced nothing.
  ///
  /// The beginning and the end of a sync are two operations.
  package var signature: UInt64?
  /// How many files have unsynced changes.
  ///
  /// That leaves out files whose removal is durable, and writes through `mmap` that the supervisor has not detected
  /// yet.
  package var dirtyFiles: Int = 0
  /// Whether an unsynced write crosses a page boundary, among each file's last four changes of the past virtual second.
  package var crossesPage: Bool = false
  package var hasUncommittedName: Bool = false
  /// Whether a power loss could tear a write: an unsynced overwrite spans sectors, and no append is unsynced.
  package var canTear: Bool = false
  /// Whether a system call has met a full disk or a failing sync since the node's disk activity was last collected.
  package var hasFailedCall: Bool = false

  package init() {}
}

#if os(Linux)
extension DiskActivity {
  /// Collects and resets what has happened on a node's disks since the node last ran.
  ///
  /// `disks` must begin with the node's own disk, which also records the last operation and the failed calls of the
  /// others.
  init(takingFrom disks: [NodeDisk], ofNode node: Int) {
    let disk: NodeDisk = disks[0]
    let files: [DataFile] = disks.flatMap(\.exposedFiles).filter { $0.user ?? node == node }
    signature = disk.lastOperation?.signature(dirtyFiles: files.count)
    dirtyFiles = files.count
    crossesPage = disk.hasWriteAcrossPage(in: files)
    hasUncommittedName = disks.contains { $0.hasUncommittedName }
    canTear = disk.canTear(files)
    hasFailedCall = disk.hasFailedCall
    disk.lastOperation = nil
    disk.hasFailedCall = false
  }
}
#endif

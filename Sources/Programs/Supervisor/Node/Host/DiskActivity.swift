import OrreryDisk

/// What a step did to a node's disk, and what a power loss right after it could take.
package struct DiskActivity: Hashable, Sendable {
  /// A hash of the step's last operation, which its repetitions share; nil if it changed and synced nothing.
  ///
  /// The beginning and the end of a sync are two operations.
  package var signature: UInt64?
  /// Without the files whose removal is durable, and without stores through mappings that no scan has found yet.
  package var dirtyFiles: Int = 0
  /// Whether a recent unsynced write crosses a page.
  package var crossesPage: Bool = false
  package var hasUncommittedName: Bool = false
  /// Whether an unsynced write within a file's size spans sectors, and no append is unsynced.
  package var canTear: Bool = false
  /// Whether a call of the step has met a full disk or a failing sync.
  package var hasFailedCall: Bool = false

  package init() {}
}

#if os(Linux)
extension DiskActivity {
  /// Takes what has happened since the last step; the others have reported to the first disk, which is the node's own.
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

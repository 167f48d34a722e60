#if os(Linux)
/// What a power loss could take now. It is asked after every step, so it looks only at the ends of the undo logs.
extension NodeDisk {
  /// A write is recent while it is among so many last changes of its file, and younger than this.
  private static let recent: (changes: Int, age: Int64) = (4, 1_000_000_000)

  /// The dirty files whose loss a program could notice after a restart.
  package var exposedFiles: [DataFile] {
    dirty.filter {
      ($0.hasName || $0.linksAside > 0) && $0.log.canLose(after: isExt4 ? journal.committed : 0)
    }
  }

  package var hasUncommittedName: Bool { journal.firstName != nil }

  /// Whether a recent unsynced write to one of some files crosses a page.
  package func hasWriteAcrossPage(in files: [DataFile]) -> Bool {
    files.contains { file in
      file.log.changes.suffix(Self.recent.changes).contains {
        $0.spans(FileBlocks.size) && time.now - $0.stamp.time < Self.recent.age && !$0.isSynced
      }
    }
  }

  /// Whether losing single sectors could tear a write, and would leave no hole in an append, as `data=ordered` demands.
  package func canTear(_ files: [DataFile]) -> Bool {
    files.contains(where: \.log.hasWideOverwrite) && !files.contains(where: \.log.hasAppend)
  }
}
#endif

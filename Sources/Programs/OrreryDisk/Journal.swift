#if os(Linux)
import OrreryPlatform

/// The changes of a node's metadata that are not committed yet; a power loss undoes a suffix of them.
struct Journal {
  /// Paths are names of the `NodeDisk`.
  enum Entry {
    case made(String)
    case renamed(String, to: String)
    case exchanged(String, with: String)
    /// A file that lost a name is linked aside; a directory needs only its mode.
    case removed(String, aside: String?, mode: mode_t, file: DataFile?)
    /// A part of an inode, such as its mode.
    case changed(String, from: NodeDisk.SavedInode)
    /// A new size or extent; the file's own log undoes it.
    case resized
    /// The kernel has begun to write a file back, and the commit waits for that (`auto_da_alloc`).
    case flushed(DataFile)

    /// The paths of the files whose name or inode it changes.
    var paths: [String] {
      switch self {
      case .made(let path), .removed(let path, _, _, _): [path]
      case .renamed(let one, let other), .exchanged(let one, let other): [one, other]
      case .changed(_, let inode): [inode.name]
      case .resized, .flushed: []
      }
    }

    var isName: Bool {
      switch self {
      case .made, .renamed, .exchanged, .removed: true
      case .changed, .resized, .flushed: false
      }
    }

    /// Gives up what undoing it would need.
    func forget() {
      guard case .removed(_, let aside?, _, let file) = self else { return }
      unlink(aside)
      file?.linksAside -= 1
    }
  }

  /// ext4 commits a transaction when it is this old.
  static let commitInterval: Int64 = 5_000_000_000

  private(set) var entries: [(entry: Entry, stamp: DiskStamp)] = []
  /// The sequence up to which all is durable.
  private(set) var committed: Int
  /// The sequence up to which commits have begun; all later changes are in the running transaction.
  private var closed: Int

  init(committed: Int = 0) {
    self.committed = committed
    closed = committed
  }

  /// The sequence of the oldest change of a name.
  var firstName: Int? { entries.first { $0.entry.isName }?.stamp.sequence }

  mutating func append(_ entry: Entry, at stamp: DiskStamp) { entries.append((entry, stamp)) }

  /// Begins the commit that makes a change durable; returns the sequence up to which that commit reaches.
  ///
  /// ext4 waits for the transaction that holds the change, and so commits what else that holds.
  mutating func beginCommit(of change: DiskStamp?, at now: DiskStamp) -> Int {
    guard let change, now.time - change.time < Self.commitInterval else { return 0 }
    guard change.sequence > closed else { return change.sequence }
    closed = now.sequence
    return closed
  }

  mutating func commit(through sequence: Int) {
    let count: Int = entries.prefix { $0.stamp.sequence <= sequence }.count
    for (entry, stamp) in entries.prefix(count) {
      entry.forget()
      if case .flushed(let file) = entry { file.sync(through: stamp.sequence) }
    }
    entries.removeFirst(count)
    committed = max(committed, sequence)
    closed = max(closed, sequence)
  }
}
#endif

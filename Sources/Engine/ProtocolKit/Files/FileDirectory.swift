import Determinism

/// Which name leads to which inode: in the page cache, and on the disk.
struct FileDirectory: Sendable {
  /// A creation (no old name), a removal (no new one) or a rename.
  private struct Change: Sendable {
    let inode: Int
    let old: String?
    let new: String?
    /// The first sync that covers it.
    var sync: FileSync?

    func apply(to names: inout SortedMap<String, Int>) {
      // After a power loss the old name may be missing, or lead to an earlier file.
      if let old, names[old] == inode { names[old] = nil }
      if let new { names[new] = inode }
    }
  }

  private(set) var cached: SortedMap<String, Int> = SortedMap()
  private(set) var durable: SortedMap<String, Int> = SortedMap()
  private var changes: [Change] = []

  /// The inodes that have a name, or could have one after a power loss.
  var reachable: [Int] { durable.values + changes.map(\.inode) }

  mutating func change(_ inode: Int, from old: String?, to new: String?) {
    let change = Change(inode: inode, old: old, new: new)
    change.apply(to: &cached)
    changes.append(change)
  }

  mutating func seal(for ticket: FileSync) {
    for place in changes.indices where changes[place].sync == nil { changes[place].sync = ticket }
  }

  mutating func persist(through ticket: FileSync) {
    let covered = changes.prefix { $0.sync.map { $0.number <= ticket.number } ?? false }
    for change in covered { change.apply(to: &durable) }
    changes.removeFirst(covered.count)
  }

  /// Keeps the unsynced changes that are spared, and returns the others in words.
  mutating func losePower(sparing isSpared: (Int) -> Bool) -> [Sentence] {
    var lost: [Sentence] = []
    for (place, change) in changes.enumerated() {
      guard !isSpared(place) else {
        change.apply(to: &durable)
        continue
      }
      let names = [change.old, change.new].compactMap { $0.map { Subject("file", name: $0) } }
      lost.append(
        names.count == 2
          ? "the rename of \(names[0]) to \(names[1])"
          : "the \(change.old == nil ? "creation" : "removal") of \(names[0])")
    }
    (cached, changes) = (durable, [])
    return lost
  }
}

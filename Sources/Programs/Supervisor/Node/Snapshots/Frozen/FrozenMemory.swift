#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of a process's memory that `fork` does not copy: shared mappings, and what `madvise` has
/// excluded.
struct FrozenMemory {
  /// A mapping of a System V segment, whose inode is the segment's real ID.
  struct Attachment {
    fileprivate static let prefix: String = "/SYSV"
    /// The flag `SHM_RDONLY` of `shmat`.
    private static let readOnly: Int = 0o10_000

    let mapping: Mapping
    let mayWrite: Bool

    /// The key with which the segment was made.
    var key: Int? { Int(mapping.path.dropFirst(Self.prefix.count).prefix { $0 != " " }, radix: 16) }

    func restore(to segment: Int, by inject: Injector) throws(SnapshotObstacle) {
      let start: Int = mapping.addresses.lowerBound
      try inject(.attachSegment, segment, start, mayWrite ? 0 : Self.readOnly)
      try inject(.protect, start, mapping.addresses.count, mapping.protection)
    }
  }

  /// The ways to exclude memory from a fork, each with its flag in `smaps` and its advice, `MADV_DONTFORK` or
  /// `MADV_WIPEONFORK`.
  ///
  /// The advice with the next number undoes each.
  private static let exclusions: [(flag: String, advice: Int)] = [("dc", 10), ("wf", 18)]
  /// The advice `MADV_REMOVE`.
  private static let removal: Int = 9

  /// The mappings that `FrozenSegments` saves and restores.
  private(set) var attachments: [Attachment] = []
  private var excluded: [(addresses: Range<Int>, advice: Int)] = []
  /// The address ranges that `mlock` has locked, which a fork does not inherit.
  private var locked: [Range<Int>] = []
  /// The shared mappings of files that have a name, whose contents are restored with their folder.
  private var named: [(mapping: Mapping, inode: Inode, mayWrite: Bool)] = []
  /// The files that the process maps privately, each with its status when the snapshot was taken.
  private var backing: [(file: Descriptor, status: stat)] = []
  private var nameless: [Mapping] = []
  private var contents: [(addresses: Range<Int>, pages: FrozenPages)] = []

  /// Reads a process's memory mappings for a snapshot.
  ///
  /// `seen` has the paths of privately mapped files that are already recorded and so are skipped; new ones are added to
  /// it.
  init(of process: TracedProcess, in view: FileView, besides seen: inout Set<String>)
    throws(SnapshotObstacle)
  {
    var (current, isSwapped): (Mapping?, Bool) = (nil, false)
    for line in ProcessFile("smaps", of: process.identifier).bytes.split(separator: 10) {
      if !(65...90).contains(line[line.startIndex]) {
        current = Mapping(Array(line), onlyShared: false)
      }
      if line.starts(with: "Swap:".utf8) { isSwapped = !line.suffix(5).elementsEqual(" 0 kB".utf8) }
      guard line.starts(with: "VmFlags:".utf8), let mapping = current else { continue }
      let flags: [String] = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
      excluded += Self.exclusions.filter { flags.contains($0.flag) }.map {
        (mapping.addresses, $0.advice)
      }
      if flags.contains("lo") { locked.append(mapping.addresses) }
      if mapping.isShared {
        try add(shared: mapping, mayWrite: flags.contains("mw"), isSwapped: isSwapped, in: view)
      } else if mapping.inode != 0, seen.insert(mapping.path).inserted,
        let file = view.open(mapping.path)
      {
        backing.append((file, file.status))
      }
    }
    // A JIT compiler maps its code twice, once for writing.
    let (all, writable): ([Mapping], [Mapping]) = (nameless, nameless.filter(\.isWritable))
    nameless = writable.filter { seen.insert($0.identity).inserted }
    try SnapshotObstacle.unless(
      all.allSatisfy { seen.contains($0.identity) }, "shared memory is write-protected")
  }

  private mutating func add(
    shared mapping: Mapping, mayWrite: Bool, isSwapped: Bool, in view: FileView
  ) throws(SnapshotObstacle) {
    if let file = view.open(mapping.path) {
      return named.append((mapping, file.status.inode, mayWrite))
    }
    try FrozenPages.requireReadable(size: mapping.addresses.count, isSwapped: isSwapped)
    if mapping.path.hasPrefix(Attachment.prefix) {
      attachments.append(Attachment(mapping: mapping, mayWrite: mayWrite))
    } else if mayWrite {
      nameless.append(mapping)
    }
  }

  /// Throws if a file that the process maps privately has changed since the snapshot.
  ///
  /// A write to a file shows through its private mappings, and a truncation destroys their pages.
  func requireUnchangedFiles() throws(SnapshotObstacle) {
    for (file, old) in backing {
      let new: timespec = file.status.st_mtim
      try SnapshotObstacle.unless(
        (new.tv_sec, new.tv_nsec) == (old.st_mtim.tv_sec, old.st_mtim.tv_nsec),
        "a run has changed a file that is mapped privately")
    }
  }

  mutating func freeze(by inject: Injector, within budget: inout SnapshotBudget)
    throws(SnapshotObstacle)
  {
    for (addresses, advice) in excluded {
      try inject(.advise, addresses.lowerBound, addresses.count, advice + 1)
    }
    for mapping in nameless {
      let isMemory: Bool = MemoryAccount.sharedNames.contains(where: mapping.path.hasPrefix)
      let pages: FrozenPages = try FrozenPages(
        at: mapping.addresses, isMemory: isMemory, by: inject, within: &budget)
      contents.append((mapping.addresses, pages))
    }
  }

  func restore(by inject: Injector, in view: FileView) throws(SnapshotObstacle) {
    for mapping in nameless {
      try inject(.advise, mapping.addresses.lowerBound, mapping.addresses.count, Self.removal)
    }
    for (addresses, pages) in contents { try pages.restore(at: addresses.lowerBound, by: inject) }
    for (mapping, inode, mayWrite) in named where view.open(mapping.path)?.status.inode != inode {
      let file: Int = try inject(
        .openAt, Int(AT_FDCWD), inject.lend(FileName.bytes(of: mapping.path)),
        Int(mayWrite ? O_RDWR : O_RDONLY))
      try inject(
        .map, mapping.addresses.lowerBound, mapping.addresses.count, mapping.protection,
        Int(MAP_SHARED | MAP_FIXED), file, mapping.offset)
      try inject(.close, file)
    }
    for (addresses, advice) in excluded {
      try inject(.advise, addresses.lowerBound, addresses.count, advice)
    }
    for addresses in locked { try inject(.lockMemory, addresses.lowerBound, addresses.count) }
  }
}

extension Mapping {
  /// A key that is equal for mappings of the same pages.
  fileprivate var identity: String { "\(device) \(inode) \(offset) \(addresses.count) \(path)" }

  /// The permissions as `mmap` takes them.
  fileprivate var protection: Int {
    zip("rwx", [PROT_READ, PROT_WRITE, PROT_EXEC])
      .reduce(0) { permissions.contains($1.0) ? $0 | Int($1.1) : $0 }
  }
}
#endif

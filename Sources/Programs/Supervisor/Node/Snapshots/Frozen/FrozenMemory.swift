#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of a process's memory that `fork` does not copy: shared mappings, and what `madvise` has
/// excluded.
struct FrozenMemory {
  /// The ways to exclude memory from a fork, each with its flag in `smaps` and its advice, `MADV_DONTFORK` or
  /// `MADV_WIPEONFORK`.
  ///
  /// The advice with the next number undoes each.
  private static let exclusions: [(flag: String, advice: Int)] = [("dc", 10), ("wf", 18)]
  private static let (page, removal): (Int, Int) = (4_096, 9)

  private var excluded: [(addresses: Range<Int>, advice: Int)] = []
  /// The address ranges that `mlock` has locked, which a fork does not inherit.
  private var locked: [Range<Int>] = []
  /// The shared mappings of files that have a name, whose contents are restored with their folder.
  private var named: [(mapping: Mapping, inode: Inode, mayWrite: Bool)] = []
  /// The files that the process maps privately, each with its status when the snapshot was taken.
  private var backing: [(file: Descriptor, status: stat)] = []
  private var nameless: [Mapping] = []
  private var contents: [(address: Int, bytes: [UInt8])] = []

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
    try SnapshotObstacle.unless(!isSwapped, "shared memory is swapped out")
    try SnapshotObstacle.unless(
      mapping.addresses.count <= Injector.scratchSize * Self.page,
      "a process maps over 1 GiB of shared memory")
    if mayWrite { nameless.append(mapping) }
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

  /// The IDs of the System V shared memory segments that the process has attached.
  var segments: [Int] { nameless.filter { $0.path.hasPrefix("/SYSV") }.map { Int($0.inode) } }

  mutating func freeze(by inject: Injector, within budget: inout SnapshotBudget)
    throws(SnapshotObstacle)
  {
    for (addresses, advice) in excluded {
      try inject(.advise, addresses.lowerBound, addresses.count, advice + 1)
    }
    for mapping in nameless {
      let (start, size) = (mapping.addresses.lowerBound, mapping.addresses.count)
      try inject(.residentPages, start, size, inject.scratch)
      // A page of shared memory that is not resident is a hole; one of a deleted file may be on the disk.
      let isMemory: Bool = MemoryAccount.sharedNames.contains(where: mapping.path.hasPrefix)
      let pages: [UInt8] = try inject.results(size / Self.page)
      for run in pages.split(whereSeparator: { isMemory && $0 & 1 == 0 }) {
        let (address, count) = (start + run.startIndex * Self.page, run.count * Self.page)
        try budget.spend(count)
        let bytes: [UInt8]? = inject.thread.read(count, at: Pointer(address))
        contents.append((address, try SnapshotObstacle.need(bytes, "reading \(mapping.path)")))
      }
    }
  }

  func restore(by inject: Injector, in view: FileView) throws(SnapshotObstacle) {
    for mapping in nameless {
      try inject(.advise, mapping.addresses.lowerBound, mapping.addresses.count, Self.removal)
    }
    for (address, bytes) in contents {
      try SnapshotObstacle.unless(
        inject.thread.write(all: bytes, to: Pointer(address)), "shared memory has shrunk")
    }
    for (mapping, inode, mayWrite) in named where view.open(mapping.path)?.status.inode != inode {
      let file: Int = try inject(
        .openAt, Int(AT_FDCWD), inject.lend(FileName.bytes(of: mapping.path)),
        Int(mayWrite ? O_RDWR : O_RDONLY))
      let protection: Int32 = zip("rwx", [PROT_READ, PROT_WRITE, PROT_EXEC])
        .reduce(0) { mapping.permissions.contains($1.0) ? $0 | $1.1 : $0 }
      try inject(
        .map, mapping.addresses.lowerBound, mapping.addresses.count, Int(protection),
        Int(MAP_SHARED | MAP_FIXED), file,
        mapping.offset)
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
}
#endif

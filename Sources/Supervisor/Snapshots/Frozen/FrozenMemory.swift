#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The memory of a process that `fork` does not copy: shared mappings, and what `madvise` has excluded.
struct FrozenMemory {
  /// The flag in `smaps`, its advice (`MADV_DONTFORK`, `MADV_WIPEONFORK`); the next number undoes that.
  private static let exclusions: [(flag: String, advice: Int)] = [("dc", 10), ("wf", 18)]
  private static let (page, removal): (Int, Int) = (4_096, 9)

  private var excluded: [(addresses: Range<Int>, advice: Int)] = []
  /// Mappings of files with a name, whose contents their folder restores.
  private var named: [(mapping: Mapping, inode: Inode, mayWrite: Bool)] = []
  private var nameless: [Mapping] = []
  private var contents: [(address: Int, bytes: [UInt8])] = []

  /// `seen` has the shared memory that other processes take care of.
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
      guard mapping.isShared else { continue }
      if let file = view.open(mapping.path) {
        named.append((mapping, file.status.inode, flags.contains("mw")))
        continue
      }
      try SnapshotObstacle.unless(!isSwapped, "shared memory is swapped out")
      try SnapshotObstacle.unless(
        !mapping.path.hasPrefix("/[aio]")
          && mapping.addresses.count <= Injector.scratchSize * Self.page,
        "a process maps \(mapping.addresses.count >> 20) MiB of \(mapping.path)")
      let key: String =
        "\(mapping.device) \(mapping.inode) \(mapping.offset) \(mapping.addresses.count) \(mapping.path)"
      if mapping.isWritable, seen.insert(key).inserted { nameless.append(mapping) }
    }
  }

  /// The IDs of its System V segments.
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
        .open, inject.lend(FileName.bytes(of: mapping.path)), Int(mayWrite ? O_RDWR : O_RDONLY))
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
  }
}
#endif

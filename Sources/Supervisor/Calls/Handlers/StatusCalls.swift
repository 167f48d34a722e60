#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// What a real server learns about files and its machine: nothing that differs from one machine to the next.
struct StatusCalls: ServerCallHandler {
  private static let blockSize: Int = 4_096

  let call: CallContext

  /// `stat` and its kin; without a text, the path names its descriptor.
  func describe(_ path: PathArgument, into status: Pointer<stat>) -> Treatment {
    .rewrite { result in
      if result == 0, let real = thread.read(status) {
        thread.write(disguised(real, at: path), to: status)
      }
      return result
    }
  }

  /// Installed files keep their time of change: Python and Java compare it with that in their caches.
  private func disguised(_ real: stat, at path: PathArgument) -> stat {
    var (status, file) = (real, host.disk[real])
    let isOfRun: Bool = file != nil || host.sandbox.hasMade(real)
    var changed: timespec = real.st_mtim
    if isOfRun || !real.isRegular || isOfScenario(path) {
      let time = TimeSpec(nanoseconds: VirtualClock.epoch + (file?.modified ?? 0))
      changed = timespec(tv_sec: Int(time.seconds), tv_nsec: Int(time.fraction))
    }
    (status.st_atim, status.st_mtim, status.st_ctim) = (changed, changed, changed)
    (status.st_dev, status.st_ino) = (file == nil ? 1 : 2, ino_t(number(of: real)))
    (status.st_uid, status.st_gid) = isOfRun ? (host.user, host.user) : (0, 0)
    if real.isDirectory { status.st_size = Self.blockSize }
    // A file that has lost a name may be linked aside.
    let aside: UInt = file.map { UInt(host.disk.linksAside(of: $0)) } ?? 0
    status.st_nlink =
      real.isDirectory
      ? 1 : file == nil ? min(real.st_nlink, 1) : real.st_nlink - min(aside, real.st_nlink)
    (status.st_blksize, status.st_blocks) = (Self.blockSize, (status.st_size + 511) / 512)
    return status
  }

  private func isOfScenario(_ path: PathArgument) -> Bool {
    let text: String = path.text.isNull ? "" : thread.string(at: path.text) ?? ""
    return kernel.view.whole(text, in: path.folder, for: thread).hasPrefix(NodePaths.scenario + "/")
  }

  /// The inode number that a program sees.
  private func number(of real: stat) -> Int {
    host.disk[real]?.number ?? kernel.view.number(of: real.inode)
  }

  /// `utimensat` on a file of the node sets the time that `stat` shows.
  func setTimes(of path: PathArgument, to times: Pointer<FileTimes>) -> Treatment {
    let target: Descriptor? =
      path.text.isNull
      ? try? process.copy(of: path.folder)
      : kernel.view.whole(path, for: thread).flatMap(kernel.view.open)
    let time: TimeSpec =
      thread.read(times)?.modification ?? TimeSpec(seconds: 0, fraction: FileTimes.now)
    guard let file = target.flatMap({ host.disk[$0.status] }), time.fraction != FileTimes.omitted
    else { return .execute }
    let given: Int64 =
      min(max(0, time.seconds), 1 << 32) * TimeSpec.second
      + min(max(0, time.fraction), FileTimes.now)
    file.modified =
      time.fraction == FileTimes.now ? host.disk.time.wall : given - VirtualClock.epoch
    return .execute
  }

  /// Every file system looks like the node's: ext4, with the size of its limit.
  func describeFileSystem(into status: Pointer<FileSystemStatus>) -> Treatment {
    let all: Int = host.disk.capacity / Self.blockSize
    let free: Int = host.disk.isFull ? 0 : max(0, all - host.disk.used / Self.blockSize)
    let facts = FileSystemStatus(
      type: FileSystemStatus.ext4, blockSize: Self.blockSize, blocks: all, freeBlocks: free,
      availableBlocks: free, files: 1 << 20, freeFiles: 1 << 19, fragmentSize: Self.blockSize)
    return .rewrite { result in
      if result == 0 { thread.write(facts, to: status) }
      return result
    }
  }

  /// Gives the entries of a directory in the order of their names; all are read at the first call.
  func list(_ number: Int32, into buffer: Pointer<UInt8>, room: Int32) -> Treatment {
    guard let copy = try? process.copy(of: number), copy.status.isDirectory else { return .execute }
    let isRewound: Bool = lseek(copy.number, 0, SEEK_CUR) == 0
    var records: ArraySlice<[UInt8]> =
      (isRewound ? nil : process.files.listings[number]) ?? self.records(of: copy)[...]
    var bytes: [UInt8] = []
    while let next = records.first, bytes.count + next.count <= Int(room) {
      bytes += records.removeFirst()
    }
    process.files.listings[number] = records
    guard !bytes.isEmpty || records.isEmpty else { return .failure(EINVAL) }
    return answer(bytes.count, writingAll: bytes, to: buffer)
  }

  /// Each `linux_dirent64`, sorted, with the inode number that `stat` shows and its place as its offset.
  private func records(of directory: Descriptor) -> [[UInt8]] {
    let sorted = directory.entries().sorted { $0.name.lexicographicallyPrecedes($1.name) }
    let parent: Int = number(of: directory.status)
    return sorted.enumerated().map { place, entry in
      var head: DirectoryEntry = entry.head
      // Zero would mark the entry as deleted.
      head.inode = number(of: entry.name, in: directory, numbered: parent) ?? 1
      head.offset = place + 1
      let bytes: [UInt8] = withUnsafeBytes(of: head) { Array($0) } + entry.name
      return bytes + repeatElement(0, count: Int(head.length) - bytes.count)
    }
  }

  private func number(of name: [UInt8], in directory: Descriptor, numbered parent: Int) -> Int? {
    var status = stat()
    let path: [CChar] = name.map(CChar.init(bitPattern:)) + [0]
    guard fstatat(directory.number, path, &status, AT_SYMLINK_NOFOLLOW) == 0 else { return nil }
    return host.disk[status]?.number
      ?? kernel.view.number(of: status.inode, named: name, in: parent)
  }

  /// The made-up `/proc/self` has links to the real one, but reading a link follows only one.
  func readLink(_ text: Pointer<UInt8>, into buffer: Pointer<UInt8>, room: Int32) -> Treatment {
    guard let path = thread.string(at: text), ["/proc/self/exe", "/proc/self/cwd"].contains(path),
      let target = FileTree.link(at: "/proc/\(thread.identifier)/\(path.suffix(3))")
    else { return .execute }
    let bytes = Array(target.utf8.prefix(max(0, Int(room))))
    return answer(bytes.count, writingAll: bytes, to: buffer)
  }

  func describeKernel(into names: Pointer<KernelNames>) -> Treatment {
    let facts = KernelNames(
      system: .init("Linux"), host: .init(host.name), release: .init("6.1.0"),
      version: .init("#1 SMP"), machine: .init(Architecture.name), domain: .init("(none)"))
    return answer(0, writing: facts, to: names)
  }
}

extension Descriptor {
  /// The entries of a directory, from its offset on.
  fileprivate func entries() -> [(head: DirectoryEntry, name: [UInt8])] {
    var found: [(head: DirectoryEntry, name: [UInt8])] = []
    withUnsafeTemporaryAllocation(byteCount: 32_768, alignment: 8) { buffer in
      let address = Int(bitPattern: buffer.baseAddress)
      while case let count = Kernel.listDirectory(Int(number), address, buffer.count), count > 0 {
        var start: Int = 0
        while start < count {
          let head: DirectoryEntry = buffer.load(fromByteOffset: start, as: DirectoryEntry.self)
          let name = buffer[(start + MemoryLayout<DirectoryEntry>.size)...].prefix { $0 != 0 }
          found.append((head, Array(name)))
          start += Int(head.length)
        }
      }
    }
    return found
  }
}
#endif

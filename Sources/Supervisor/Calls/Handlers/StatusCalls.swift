#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// What a real server learns about files and its machine: nothing that differs from one machine to the next.
struct StatusCalls: ServerCallHandler {
  private static let blockSize: Int = 4_096

  let call: CallContext

  /// `stat` and its kin; without a text, the path names its descriptor.
  func describe(_ path: PathArgument, into status: Pointer<stat>) -> Treatment {
    if let device = TerminalCalls(call).device(at: path) {
      return answer(0, writing: TerminalCalls(call).status(of: device), to: status)
    }
    return .rewrite { result in
      if result == 0, let real = thread.read(status) {
        kernel.view.recognize(real, at: LayerCalls(call).whole(path))
        thread.write(disguised(real, at: path), to: status)
      }
      return result
    }
  }

  /// Whether a path leads to the files that Linux makes up.
  static func isOfKernel(_ path: String) -> Bool {
    path.utf8.starts(with: "/proc/".utf8) || path.utf8.starts(with: "/sys/".utf8)
  }

  private func disguised(_ real: stat, at path: PathArgument) -> stat {
    var (status, file) = (real, host.disk[real])
    let calls = AttributeCalls(call)
    let target = AttributeCalls.Target(status: real) { calls.whole(path) }
    let attributes: FileAttributes = calls.attributes(of: target)
    let owner: FileAttributes.Owner = calls.owner(of: target, known: attributes.owner)
    status.st_atim = FileAttributes.parts(of: attributes.accessed)
    status.st_mtim = FileAttributes.parts(of: attributes.modified)
    status.st_ctim = FileAttributes.parts(of: attributes.changed)
    (status.st_dev, status.st_ino) = (file == nil ? 1 : 2, ino_t(number(of: real)))
    (status.st_uid, status.st_gid) = (owner.user, owner.group)
    if real.isDirectory { status.st_size = Self.blockSize }
    // A file that has lost a name may be linked aside.
    let aside: UInt = UInt(file?.linksAside ?? 0)
    status.st_nlink =
      real.isDirectory
      ? 1 : file == nil ? min(real.st_nlink, 1) : real.st_nlink - min(aside, real.st_nlink)
    let taken: Int = (real.isRegular ? file?.blocks.bytes : nil) ?? status.st_size
    (status.st_blksize, status.st_blocks) = (Self.blockSize, (taken + 511) / 512)
    return status
  }

  /// The inode number that a program sees.
  private func number(of real: stat) -> Int {
    host.disk[real]?.number ?? kernel.view.number(of: real.inode)
  }

  /// Every file system looks like the node's: ext4, with the size of its limit.
  func describeFileSystem(into status: Pointer<FileSystemStatus>) -> Treatment {
    let all: Int = host.disk.capacity / Self.blockSize
    let free: Int = host.disk.room / Self.blockSize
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
    return list(number, through: copy, into: buffer, room: room) { records(of: copy) }
  }

  /// The real offset counts the entries that were read, so all descriptors of an open directory share it.
  func list(
    _ number: Int32, through copy: Descriptor, into buffer: Pointer<UInt8>, room: Int32,
    all: () -> [[UInt8]]
  ) -> Treatment {
    var place: Int = lseek(copy.number, 0, SEEK_CUR)
    guard place >= 0 else { return .execute }
    let records: [[UInt8]] = (place == 0 ? nil : process.files.listings[number]) ?? all()
    var bytes: [UInt8] = []
    while place < records.count, bytes.count + records[place].count <= Int(room) {
      bytes += records[place]
      place += 1
    }
    process.files.listings[number] = records
    lseek(copy.number, place, SEEK_SET)
    guard !bytes.isEmpty || place >= records.count else { return .failure(EINVAL) }
    return answer(bytes.count, writingAll: bytes, to: buffer)
  }

  /// Each `linux_dirent64`, sorted, with the inode number that `stat` shows and its place as its offset.
  private func records(of directory: Descriptor) -> [[UInt8]] {
    // Orrery's own folder appears between a run and its replay.
    let sorted = directory.entries()
      .filter { !$0.name.elementsEqual(".orrery".utf8) || host.disk[directory.status] != nil }
      .sorted { $0.name.lexicographicallyPrecedes($1.name) }
    kernel.view.recognize(directory.status, at: directory.path)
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
    kernel.view.recognize(status, at: directory.path(of: name))
    return host.disk[status]?.number
      ?? kernel.view.number(of: status.inode, named: name, in: parent)
  }

  func describeKernel(into names: Pointer<KernelNames>) -> Treatment {
    let facts = KernelNames(
      system: .init("Linux"), host: .init(host.hostname), release: .init("6.1.0"),
      version: .init("#1 SMP"), machine: .init(Architecture.name), domain: .init("(none)"))
    return answer(0, writing: facts, to: names)
  }
}

extension Descriptor {
  /// The entries of a directory, which moves its offset.
  fileprivate func entries() -> [(head: DirectoryEntry, name: [UInt8])] {
    lseek(number, 0, SEEK_SET)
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

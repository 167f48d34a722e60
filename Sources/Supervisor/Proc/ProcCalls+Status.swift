#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that ask about an entry, which are answered without a real file.
extension ProcCalls {
  /// `PROC_SUPER_MAGIC` and `SYSFS_MAGIC`.
  private static let magic: (proc: Int, sys: Int) = (0x9fa0, 0x6265_6572)

  func describe(_ path: PathArgument, flags: Int32, into pointer: Pointer<stat>) -> Treatment? {
    guard let walk = walk(path, follows: flags & AT_SYMLINK_NOFOLLOW == 0) else { return nil }
    var status = stat()
    (status.st_nlink, status.st_blksize) = (1, 1_024)
    if case .outside(let socket?) = walk.end {
      // lsof finds a socket in the tables of `net` by this number.
      (status.st_dev, status.st_ino, status.st_mode) = (1, ino_t(socket), S_IFSOCK | 0o777)
      (status.st_uid, status.st_gid) = (host.user, host.user)
      return answer(0, writing: status, to: pointer)
    }
    // A file stays open when its process has gone.
    if case .missing = walk.end, thread.read(path.text) ?? 0 == 0 { return nil }
    return decide(after: walk) { place, _ in
      let subject: TracedProcess? = place.subject.flatMap { number in
        kernel.table.thread(named: number)?.process
          ?? tree.processes.first { $0.virtualIdentifier == number }
      }
      status.st_dev = place.isOfProc ? MachineFiles.devices.proc : MachineFiles.devices.sys
      (status.st_ino, status.st_mode) = (ino_t(place.inode), place.entry.mode)
      (status.st_uid, status.st_gid) =
        subject.map(tree.identity).map { ($0.users[1], $0.groups[1]) } ?? (0, 0)
      if subject != nil, place.path.hasSuffix("/task"), case .folder(let list, _) = place.entry {
        status.st_nlink = UInt(2 + list().count)
      }
      let age: Int64 = clock.reading(of: .monotonic) - (subject?.traits.start ?? mount.start)
      let made = timespec(
        tv_sec: Int((clock.reading(of: .wall) - age) / TimeSpec.second), tv_nsec: 0)
      (status.st_atim, status.st_mtim, status.st_ctim) = (made, made, made)
      return pointer.isNull ? .failure(EFAULT) : answer(0, writing: status, to: pointer)
    }
  }

  func describeFileSystem(_ path: PathArgument, into pointer: Pointer<FileSystemStatus>)
    -> Treatment?
  {
    decide(path) { place, _ in
      let facts = FileSystemStatus(
        type: place.isOfProc ? Self.magic.proc : Self.magic.sys, blockSize: Machine.pageSize,
        blocks: 0,
        freeBlocks: 0, availableBlocks: 0, files: 0, freeFiles: 0, fragmentSize: Machine.pageSize)
      return answer(0, writing: facts, to: pointer)
    }
  }

  /// `access` and its kin.
  func check(_ path: PathArgument, for wanted: Int32, flags: Int32) -> Treatment? {
    decide(path, follows: flags & AT_SYMLINK_NOFOLLOW == 0) { place, _ in
      guard wanted & ~7 == 0 else { return .failure(EINVAL) }
      return wanted & ~Int32(place.entry.mode >> 6) == 0 ? .answer(0) : .failure(EACCES)
    }
  }

  func readLink(_ path: PathArgument, into buffer: Pointer<UInt8>, room: Int32) -> Treatment? {
    guard room > 0 else { return nil }
    return decide(path, follows: false) { place, _ in
      let target: String
      switch place.entry {
      case .link(let text): target = text
      case .magicLink(_, let text, _): target = text()
      case .folder, .file: return .failure(EINVAL)
      }
      let bytes: [UInt8] = Array(target.utf8.prefix(Int(room)))
      return answer(bytes.count, writingAll: bytes, to: buffer)
    }
  }

  /// All entries are taken at the first call; the real offset only tells whether the folder was rewound.
  func list(_ number: Int32, into buffer: Pointer<UInt8>, room: Int32) -> Treatment? {
    guard let walk = walk(PathArgument(.null, in: number), follows: false),
      let copy = try? process.copy(of: number)
    else { return nil }
    return decide(after: walk) { place, _ in
      guard case .folder(let list, _) = place.entry else { return nil }
      return StatusCalls(call).list(number, through: copy, into: buffer, room: room) {
        Self.records(of: list(), in: place)
      }
    }
  }

  /// Each `linux_dirent64`.
  private static func records(of listing: ProcEntry.Listing, in folder: ProcWalk.Place) -> [[UInt8]]
  {
    let parent: String = "/" + folder.path.split(separator: "/").dropLast().joined(separator: "/")
    let dots: [(String, ProcWalk.Place)] = [
      (".", folder), ("..", .init(path: parent, entry: folder.entry)),
    ]
    let all: [(String, ProcWalk.Place)] =
      dots
      + listing.map {
        ($0.name, ProcWalk.Place(path: "\(folder.path)/\($0.name)", entry: $0.entry))
      }
    return all.enumerated().map { offset, item in
      let length: Int = (MemoryLayout<DirectoryEntry>.size + item.0.utf8.count + 8) & ~7
      let head = DirectoryEntry(
        inode: item.1.inode, offset: offset + 1, length: UInt16(length),
        type: UInt8(item.1.entry.mode >> 12))
      let bytes: [UInt8] = withUnsafeBytes(of: head) { Array($0) } + Array(item.0.utf8)
      return bytes + repeatElement(0, count: length - bytes.count)
    }
  }
}
#endif

#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that change the contents of a node's files, which its `NodeDisk` must see, and those that sync them.
struct DiskCalls: ServerCallHandler {
  /// No offset or size gets further, so that sums of them cannot overflow.
  private static let largestFile: Int = 1 << 50

  let call: CallContext

  /// A write to a file of the node, at an offset or at that of its descriptor.
  func write(
    _ transfer: Transfer, to file: DataFile, through copy: Descriptor, at offset: Int?
  ) -> Treatment {
    guard thread.call?.sync == nil else { return awaitSync() }
    let flags: Int32 = fcntl(copy.number, F_GETFL)
    guard flags & O_ACCMODE != O_RDONLY, offset ?? 0 >= 0,
      let count = transfer.buffers(in: thread)?.reduce(0, { $0 + min($1.length, 1 << 31) }),
      count > 0
    else { return .execute }
    guard flags & O_DSYNC == 0 || clock.maySend else { return .postpone }
    let start: Int = flags & O_APPEND != 0 ? file.size : offset ?? lseek(copy.number, 0, SEEK_CUR)
    guard start < Self.largestFile else { return .failure(EFBIG) }
    let end: Int = start + count
    guard host.disk.prepare(file, toWrite: start..<end, size: max(file.size, end), through: copy)
    else { return .failure(ENOSPC) }
    guard flags & O_DSYNC != 0 else { return .execute }
    // It counts as a sync of the whole file, which can hide a bug but not invent one.
    guard let (bytes, _) = transfer.bytes(in: thread, atMost: count) else {
      return .failure(EFAULT)
    }
    copy.put(bytes, at: start)
    if offset == nil { lseek(copy.number, end, SEEK_SET) }
    thread.call?.progress = count
    return beginSync(of: file, isDirectory: false)
  }

  /// `pwrite64` and `pwritev`.
  func write(_ number: Int32, from transfer: Transfer, at offset: Int?) -> Treatment {
    guard case .data(let file, let copy) = file(number) else { return .execute }
    return write(transfer, to: file, through: copy, at: offset)
  }

  /// `pwritev2`, to which an offset of -1 means that of the descriptor.
  func write(_ number: Int32, from transfer: Transfer, at offset: Int, flags: Int) -> Treatment {
    if flags != 0, case .data = file(number) { return .failure(EOPNOTSUPP) }
    return write(number, from: transfer, at: offset == -1 ? nil : offset)
  }

  /// Syncs the file of a descriptor, or else the whole disk.
  func sync(_ number: Int32?) -> Treatment {
    guard thread.call?.sync == nil else { return awaitSync() }
    guard clock.maySend else { return .postpone }
    guard let number else { return beginSync(of: nil, isDirectory: false) }
    return switch file(number) {
    case .data(let file, let copy): beginSync(of: file, isDirectory: copy.status.isDirectory)
    case .plain: .answer(0)
    case nil: .failure(EBADF)
    default: .failure(EINVAL)
    }
  }

  private func beginSync(of file: DataFile?, isDirectory: Bool) -> Treatment {
    let sync: Host.Sync = host.beginSync(of: file, isDirectory: isDirectory)
    thread.call?.sync = sync
    return .hold(.change)
  }

  /// No signal ends this wait.
  private func awaitSync() -> Treatment {
    guard let error = thread.call?.sync?.error else { return .hold(.change) }
    return error == 0 ? .answer(thread.call?.progress ?? 0) : .failure(error)
  }

  func truncate(_ path: PathArgument, to size: Int) -> Treatment {
    guard let copy = kernel.view.whole(path, for: thread).flatMap(kernel.view.open),
      copy.status.isRegular, let file = host.disk[copy.status]
    else { return .execute }
    return refusal(toResize: file, through: copy, to: size) ?? .execute
  }

  func truncate(_ number: Int32, to size: Int) -> Treatment {
    writableFile(number).flatMap { refusal(toResize: $0, through: $1, to: size) } ?? .execute
  }

  /// `fallocate` only makes a file longer, with a hole, so that it acts alike on every file system.
  func allocate(in number: Int32, mode: Int32, from offset: Int, count: Int) -> Treatment {
    guard let (file, copy) = writableFile(number) else { return .execute }
    guard mode == 0 else { return .failure(mode == Linux.keepSize ? 0 : EOPNOTSUPP) }
    guard offset >= 0, count > 0 else { return .failure(EINVAL) }
    let size: Int = max(file.size, min(offset, Self.largestFile) + min(count, Self.largestFile))
    return refusal(toResize: file, through: copy, to: size)
      ?? .failure(ftruncate(copy.number, size) == 0 ? 0 : errno)
  }

  private func writableFile(_ number: Int32) -> (DataFile, Descriptor)? {
    guard let copy = try? process.copy(of: number), copy.status.isRegular,
      let file = host.disk[copy.status], fcntl(copy.number, F_GETFL) & O_ACCMODE != O_RDONLY
    else { return nil }
    return (file, copy)
  }

  /// Prepares the disk for a new size; nil if it may be set.
  private func refusal(toResize file: DataFile, through copy: Descriptor, to size: Int)
    -> Treatment?
  {
    guard size >= 0 else { return .failure(EINVAL) }
    let fits: Bool =
      size == file.size || host.disk.prepare(file, toWrite: 0..<0, size: size, through: copy)
    return fits ? nil : .failure(ENOSPC)
  }

  /// A shared mapping of a file that is open for writing; SQLite's index of its write-ahead log need not last.
  func map(_ number: Int32, protection: Int32, flags: Int32) -> Treatment {
    if protection & PROT_WRITE != 0, flags & MAP_ANONYMOUS == 0,
      case .data(let file, _) = file(number), !file.name.hasSuffix("-shm")
    {
      file.isMapped = true
    }
    return .execute
  }
}
#endif

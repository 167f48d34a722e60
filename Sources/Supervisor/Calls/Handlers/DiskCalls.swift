#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that change the contents of a node's files, which its `NodeDisk` must see, and those that sync them.
struct DiskCalls: ServerCallHandler {
  /// That of ext4.
  static let largestFile: Int = 1 << 44 - FileBlocks.size
  /// The flags of `pwritev2`, and those of `open` that they stand for; `RWF_HIPRI` is only a hint.
  private static let writeFlags: [(flag: Int32, meaning: Int32)] = [
    (0x1, 0), (0x2, O_DSYNC), (0x4, O_SYNC), (0x10, O_APPEND),
  ]

  let call: CallContext

  /// A write to a file of the node, at an offset or at that of its descriptor, as if opened with more flags.
  func write(
    _ transfer: Transfer, to file: DataFile, through copy: Descriptor, at offset: Int?,
    adding extra: Int32 = 0
  ) -> Treatment {
    guard thread.call?.sync == nil else { return awaitSync() }
    let flags: Int32 = fcntl(copy.number, F_GETFL) | extra
    guard flags & O_ACCMODE != O_RDONLY, offset ?? 0 >= 0,
      let count = transfer.buffers(in: thread)?.reduce(0, { $0 + min($1.length, 1 << 31) }),
      count > 0
    else { return .execute }
    let syncs: Bool = flags & O_DSYNC != 0
    guard !syncs || clock.maySend else { return .postpone }
    let start: Int = flags & O_APPEND != 0 ? file.size : offset ?? lseek(copy.number, 0, SEEK_CUR)
    guard start < Self.largestFile else { return .failure(EFBIG) }
    let readable: Int = transfer.readableCount(of: count, in: thread)
    guard readable > 0 else { return .failure(EFAULT) }
    guard let change = beginWrite(of: readable, to: file, at: start, through: copy) else {
      return .failure(ENOSPC)
    }
    // The kernel can neither stop where the disk is full, nor wait for a simulated sync.
    guard syncs || change.range.count < count else { return .recording(change) }
    guard let (bytes, _) = transfer.bytes(in: thread, atMost: change.range.count) else {
      return .failure(EFAULT)
    }
    let written: Int = perform(change, writing: bytes, through: copy)
    guard written > 0 else { return .answer(written) }
    if offset == nil { lseek(copy.number, start + written, SEEK_SET) }
    return endWrite(to: file, range: start..<start + written, flags: flags)
  }

  /// Every write to the disk begins here, whichever call makes it; nil if the disk is full.
  func beginWrite(of count: Int, to file: DataFile, at start: Int, through copy: Descriptor)
    -> DiskChange?
  {
    let range: Range<Int> = start..<min(start + count, Self.largestFile)
    guard let change = host.disk.beginWrite(to: file, range: range, through: copy) else {
      return nil
    }
    return DiskChange(range: change.range) { result in
      change.finish(result)
      if result > 0 { kernel.reach("file-write", by: "has written \(file.name)") }
    }
  }

  /// Writes in place of the program; returns the count or a negated errno.
  func perform(_ change: DiskChange, writing bytes: [UInt8], through copy: Descriptor) -> Int {
    let start: Int = change.range.lowerBound
    let count: Int = min(change.range.count, bytes.count, sizeLimit - start)
    guard count > 0 else { return exceedSizeLimit() }
    let written: Int = pwrite(copy.number, bytes, count, start)
    let result: Int = written < 0 ? -Int(errno) : written
    change.finish(result)
    return result
  }

  /// Answers a write that the supervisor has performed; with `O_DSYNC` or `O_SYNC`, after a sync.
  func endWrite(to file: DataFile, range: Range<Int>, flags: Int32) -> Treatment {
    guard flags & O_DSYNC != 0 else { return .answer(range.count) }
    thread.call?.progress = range.count
    return beginSync(of: .contents([(file, range)], withInode: flags & O_SYNC == O_SYNC))
  }

  /// The program's `RLIMIT_FSIZE`, which the kernel does not apply to what we do in its place.
  private var sizeLimit: Int {
    var limit: rlimit = rlimit(rlim_cur: .max, rlim_max: .max)
    withUnsafeMutablePointer(to: &limit) {
      _ = Kernel.resourceLimit(
        Int(thread.identifier), Int(RLIMIT_FSIZE.rawValue), 0, Int(bitPattern: $0))
    }
    return Int(clamping: limit.rlim_cur)
  }

  private func exceedSizeLimit() -> Int {
    kernel.signals.send(SIGXFSZ, to: process, thread: thread)
    return -Int(EFBIG)
  }

  /// `pwrite64` and `pwritev`.
  func write(_ number: Int32, from transfer: Transfer, at offset: Int?) -> Treatment {
    guard case .data(let file, let copy) = file(number) else { return .execute }
    return write(transfer, to: file, through: copy, at: offset)
  }

  /// `pwritev2`, to which an offset of -1 means that of the descriptor.
  func write(_ number: Int32, from transfer: Transfer, at offset: Int, flags: Int32) -> Treatment {
    let known: [(flag: Int32, meaning: Int32)] = Self.writeFlags.filter { flags & $0.flag != 0 }
    guard known.reduce(0, { $0 | $1.flag }) == flags else { return .failure(EOPNOTSUPP) }
    guard case .data(let file, let copy) = file(number) else {
      return offset == -1 ? WriteCalls(call).write(number, from: transfer) : .execute
    }
    return write(
      transfer, to: file, through: copy, at: offset == -1 ? nil : offset,
      adding: known.reduce(0) { $0 | $1.meaning })
  }

  /// `fsync`, or without the inode `fdatasync`.
  func sync(_ number: Int32, withInode: Bool) -> Treatment {
    sync {
      switch file(number) {
      case .data(_, let copy) where copy.status.isDirectory: beginSync(of: .directory)
      case .data(let file, _):
        beginSync(of: .contents([(file, UndoLog.everything)], withInode: withInode))
      case .plain: syncOutsideOfDisk(number)
      case nil: .failure(EBADF)
      default: .failure(EINVAL)
      }
    }
  }

  private func syncOutsideOfDisk(_ number: Int32) -> Treatment {
    LayerCalls(call).noteData(in: number, isSynced: true)
    return .answer(0)
  }

  func syncEverything() -> Treatment { sync { beginSync(of: .everything) } }

  /// Decides a call that may begin a sync once the world has caught up, and then waits for its end.
  func sync(by begin: () -> Treatment) -> Treatment {
    guard thread.call?.sync == nil else { return awaitSync() }
    return clock.maySend ? begin() : .postpone
  }

  func beginSync(of scope: NodeDisk.SyncScope) -> Treatment {
    let sync: Host.Sync = host.beginSync(of: scope)
    thread.call?.sync = sync
    let file: DataFile? = if case .contents(let parts, _) = scope { parts.first?.0 } else { nil }
    kernel.reach("file-sync", by: "begins to sync \(file?.name ?? "a directory")")
    return .hold(.change)
  }

  /// No signal ends this wait.
  private func awaitSync() -> Treatment {
    guard let error = thread.call?.sync?.error else { return .hold(.change) }
    return error == 0 ? .answer(thread.call?.progress ?? 0) : .failure(error)
  }

  func truncate(_ path: PathArgument, to size: Int) -> Treatment {
    guard let copy = kernel.view.direct(path, follows: true, in: call).flatMap(kernel.view.open),
      copy.status.isRegular, let file = host.disk[copy.status]
    else { return .execute }
    return resize(file, through: copy, to: size)
  }

  func truncate(_ number: Int32, to size: Int) -> Treatment {
    writableFile(number).map { resize($0, through: $1, to: size) } ?? .execute
  }

  /// The real file only gets a hole, so that `fallocate` acts alike on every file system.
  func allocate(in number: Int32, mode: Int32, from offset: Int, count: Int) -> Treatment {
    guard let (file, copy) = writableFile(number) else { return .execute }
    guard offset >= 0, count > 0 else { return .failure(EINVAL) }
    guard mode == 0 else {
      return mode == Linux.keepSize ? .answer(0) : kernel.refuse("fallocate", with: EOPNOTSUPP)
    }
    guard count <= Self.largestFile - offset else { return .failure(EFBIG) }
    let size: Int = max(file.size, offset + count)
    guard size == file.size || size <= sizeLimit else { return .answer(exceedSizeLimit()) }
    guard
      let change = host.disk.beginResize(
        of: file, to: size, reserving: offset..<offset + count, through: copy)
    else { return .failure(ENOSPC) }
    let result: Int = ftruncate(copy.number, size) == 0 ? 0 : -Int(errno)
    change.finish(result)
    return .answer(result)
  }

  private func writableFile(_ number: Int32) -> (DataFile, Descriptor)? {
    guard let copy = try? process.copy(of: number), copy.status.isRegular,
      let file = host.disk[copy.status], fcntl(copy.number, F_GETFL) & O_ACCMODE != O_RDONLY
    else { return nil }
    return (file, copy)
  }

  private func resize(_ file: DataFile, through copy: Descriptor, to size: Int) -> Treatment {
    guard size >= 0 else { return .failure(EINVAL) }
    guard size <= Self.largestFile else { return .failure(EFBIG) }
    return host.disk.beginResize(of: file, to: size, through: copy).map { .recording($0) }
      ?? .failure(ENOSPC)
  }
}
#endif

#if os(Linux)
import OrreryCapture
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// An open regular file on a node's simulated disk; every write to that disk passes through this class.
final class DiskFile: OpenFile, @unchecked Sendable {
  let data: DataFile
  let disk: NodeDisk
  let copy: Descriptor
  /// Whether this object must accompany a descriptor that is passed to another process, as it must for a file on a
  /// volume that several nodes share.
  ///
  /// System call handlers recognize such a file only by its entry in the descriptor table.
  let hasOwnState: Bool
  /// Whether the program has asked for `O_DIRECT`; the real file lacks that flag, since the supervisor's buffers are
  /// not aligned.
  var isDirect: Bool = false

  init(_ copy: Descriptor, of data: DataFile, on disk: NodeDisk, isShared: Bool) {
    self.copy = copy
    self.data = data
    self.disk = disk
    hasOwnState = isShared
  }

  func noteOpening(isDirect: Bool, in call: CallContext) {
    self.isDirect = isDirect
    if data.user == nil {
      call.host.mount(of: disk)?.volume.noteAccess(to: data, by: call.host.nodeIndex)
    }
  }

  /// Handles a read, which the real kernel executes unless this node's NFS cache has an older version of the file.
  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    guard hasOwnState, copy.flags & O_ACCMODE != O_WRONLY,
      let version = call.host.mount(of: disk)?.volume.server?.copies.version(
        of: data, on: call.host.nodeIndex),
      let buffers = access.transfer.buffers(in: call.thread)
    else { return .execute }
    let start: Int = min(access.offset ?? lseek(copy.number, 0, SEEK_CUR), DiskCalls.largestFile)
    let bytes: [UInt8] = version.bytes(at: start, atMost: Transfer.room(in: buffers), of: copy)
    call.host.capture?.note(.staleFile, of: data.name, on: call.host.nodeIndex)
    guard call.thread.scatter(bytes, over: buffers) else { return .failure(EFAULT) }
    if access.offset == nil { lseek(copy.number, start + bytes.count, SEEK_SET) }
    return .answer(bytes.count)
  }

  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    guard call.thread.call?.sync == nil else { return DiskCalls(call).awaitSync() }
    let flags: Int32 = copy.flags | access.flags
    guard flags & O_ACCMODE != O_RDONLY,
      let count = access.transfer.buffers(in: call.thread)?.reduce(
        0, { $0 + min($1.length, 1 << 31) }), count > 0
    else { return .execute }
    let syncs: Bool = flags & O_DSYNC != 0
    guard !syncs || call.clock.maySend else { return .postpone }
    let end: Int = call.thread.call?.staleEnd ?? data.size
    let start: Int =
      flags & O_APPEND != 0 ? end : access.offset ?? lseek(copy.number, 0, SEEK_CUR)
    guard start < DiskCalls.largestFile else { return .failure(EFBIG) }
    let readable: Int = access.transfer.readableCount(of: count, in: call.thread)
    guard readable > 0 else { return .failure(EFAULT) }
    guard let change = beginWrite(of: readable, at: start, in: call) else {
      return .failure(ENOSPC)
    }
    // The kernel can neither stop where the disk is full, nor wait for a simulated sync.
    let isDisplaced: Bool = flags & O_APPEND != 0 && start != data.size
    guard syncs || isDisplaced || change.range.count < count else { return .recording(change) }
    guard let (bytes, _) = access.transfer.bytes(in: call.thread, atMost: change.range.count) else {
      return .failure(EFAULT)
    }
    let written: Int = perform(change, writing: bytes, in: call)
    guard written > 0 else { return .answer(written) }
    if access.offset == nil { lseek(copy.number, start + written, SEEK_SET) }
    return endWrite(to: start..<start + written, flags: flags, in: call)
  }

  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    .answer(put(bytes, at: end.start, in: call))
  }

  /// Writes bytes to the file on the program's behalf; returns the count or a negated errno.
  func put(_ bytes: [UInt8], at start: Int, in call: CallContext) -> Int {
    guard start < DiskCalls.largestFile else { return -Int(EFBIG) }
    guard let change = beginWrite(of: bytes.count, at: start, in: call) else { return -Int(ENOSPC) }
    return perform(change, writing: bytes, in: call)
  }

  func sync(through number: Int32, withInode: Bool, in call: CallContext) -> Treatment {
    if disk === call.host.layerDisk?.disk { call.host.layerDisk?.noteSync(of: data.name) }
    return DiskCalls(call).beginSync(
      of: .contents([(data, UndoLog.everything)], withInode: withInode), on: [disk])
  }

  /// Completes a write that the supervisor has performed for the program.
  ///
  /// The call returns the write's length, after a simulated sync if the file has `O_DSYNC` or `O_SYNC`.
  func endWrite(to range: Range<Int>, flags: Int32, in call: CallContext) -> Treatment {
    guard flags & O_DSYNC != 0 else { return .answer(range.count) }
    call.thread.call?.progress = range.count
    return DiskCalls(call).beginSync(
      of: .contents([(data, range)], withInode: flags & O_SYNC == O_SYNC), on: [disk])
  }

  /// Tells the simulated disk that a write begins; nil if the disk is full.
  ///
  /// The caller must call `finish` on the returned change, with the write's result.
  private func beginWrite(of count: Int, at start: Int, in call: CallContext) -> DiskChange? {
    let range: Range<Int> = start..<min(start + count, DiskCalls.largestFile)
    guard
      let change = disk.beginWrite(
        to: data, range: range, through: copy, isDirect: isDirect)
    else { return nil }
    return DiskChange(range: change.range) { [data, disk, copy] result in
      change.finish(result)
      if result > 0, disk === call.host.layerDisk?.disk {
        AttributeCalls(call).noteWrite(
          to: copy.status, at: Location(data.name, follows: false, in: call))
      }
      if result > 0 { call.kernel.reach("file-write", by: "has written \(data.name)") }
    }
  }

  private func perform(_ change: DiskChange, writing bytes: [UInt8], in call: CallContext) -> Int {
    let start: Int = change.range.lowerBound
    let count: Int = min(change.range.count, bytes.count, DiskCalls(call).sizeLimit - start)
    guard count > 0 else { return DiskCalls(call).exceedSizeLimit() }
    // With `O_APPEND`, Linux would ignore the offset. The program shares the flags, but none of its threads runs.
    let flags: Int32 = copy.flags
    if flags & O_APPEND != 0 { _ = fcntl(copy.number, F_SETFL, flags & ~O_APPEND) }
    defer { if flags & O_APPEND != 0 { _ = fcntl(copy.number, F_SETFL, flags) } }
    let written: Int = pwrite(copy.number, bytes, count, start)
    let result: Int = written < 0 ? -Int(errno) : written
    change.finish(result)
    return result
  }
}
#endif

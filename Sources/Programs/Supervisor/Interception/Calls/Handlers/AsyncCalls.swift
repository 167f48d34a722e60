#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The state of one context of Linux's asynchronous I/O, which `io_setup` creates.
final class AsyncContext: @unchecked Sendable {
  let capacity: Int
  /// How many submitted requests still wait for their simulated fsync to complete.
  var pending: Int = 0
  var events: [AsyncEvent] = []

  init(capacity: Int) {
    self.capacity = capacity
  }
}

/// Handles Linux's asynchronous I/O: `io_setup`, `io_submit`, `io_getevents` and `io_destroy`.
///
/// A request reads or writes as soon as it is submitted. One that also syncs completes when its simulated fsync does.
struct AsyncCalls: ServerCallHandler {
  /// The largest capacity that `io_setup` accepts, which is Linux's default `aio-max-nr`.
  private static let mostEvents: UInt32 = 65_536
  /// `RWF_DSYNC`, `RWF_SYNC` and `RWF_APPEND`.
  private static let (syncsData, syncsAll, appends): (Int32, Int32, Int32) = (0x2, 0x4, 0x10)

  let call: CallContext

  /// Handles `io_setup` by mapping an empty page, whose address identifies the new context.
  ///
  /// Libraries look for a ring of events there; an empty page makes them use the calls.
  func setUp(capacity: UInt32, into pointer: Pointer<Int>) -> Treatment {
    guard let given = thread.read(pointer) else { return .failure(EFAULT) }
    guard given == 0, capacity > 0 else { return .failure(EINVAL) }
    guard capacity <= Self.mostEvents else { return .failure(EAGAIN) }
    let arguments: [Int: Int] = [
      0: 0, 1: Machine.pageSize, 2: Int(PROT_READ | PROT_WRITE),
      3: Int(MAP_PRIVATE | MAP_ANONYMOUS), 4: -1, 5: 0,
    ]
    return .rewrite(call: .map, arguments: arguments) { address in
      guard address >= 0 else { return address }
      // Linux's ring has room for at least twice as many, and fills whole pages.
      process.asyncContexts[address] = AsyncContext(capacity: max(127, 2 * Int(capacity)))
      thread.write(address, to: pointer)
      return 0
    }
  }

  func destroy(_ address: Int) -> Treatment {
    guard let context = process.asyncContexts[address] else { return .failure(EINVAL) }
    guard context.pending == 0 else { return .hold(.change) }
    process.asyncContexts[address] = nil
    kernel.scheduler.noteChange()
    return .rewrite(call: .unmap, arguments: [1: Machine.pageSize])
  }

  func submit(to address: Int, count: Int, list: Pointer<Pointer<AsyncRequest>>) -> Treatment {
    guard let context = process.asyncContexts[address], count >= 0 else { return .failure(EINVAL) }
    guard clock.maySend else { return .postpone }
    clock.noteProgress()
    for done in 0..<count {
      let isFull: Bool = context.pending + context.events.count >= context.capacity
      let error: Int32 =
        isFull
        ? EAGAIN : thread.read(list.advanced(by: done)).map { begin(at: $0, in: context) } ?? EFAULT
      guard error == 0 else { return done > 0 ? .answer(done) : .failure(error) }
    }
    return .answer(count)
  }

  func awaitEvents(
    of address: Int, between least: Int, and most: Int, into list: Pointer<AsyncEvent>,
    timeout: Pointer<TimeSpec>
  ) -> Treatment {
    guard let context = process.asyncContexts[address], 0 <= least, least <= most else {
      return .failure(EINVAL)
    }
    if context.events.count < least, !hasExpired(span(at: timeout)) {
      guard isInterrupted() else { return .hold(.change) }
      if context.events.isEmpty { return .failure(EINTR) }
    }
    let events: [AsyncEvent] = Array(context.events.prefix(most))
    guard thread.write(all: events, to: list) else { return .failure(EFAULT) }
    context.events.removeFirst(events.count)
    return .answer(events.count)
  }

  /// Carries out one request of `io_submit`; returns zero if the request is accepted, and otherwise an errno.
  ///
  /// The result of an accepted request goes into the completion event that `io_getevents` returns.
  private func begin(at pointer: Pointer<AsyncRequest>, in context: AsyncContext) -> Int32 {
    guard let request = thread.read(pointer) else { return EFAULT }
    guard let copy = try? process.copy(of: request.descriptor) else { return EBADF }
    let counter: Descriptor? = request.notified.flatMap { try? process.copy(of: $0) }
    guard request.notified == nil || counter != nil else { return EBADF }
    guard let operation = AsyncRequest.Operation(rawValue: request.operation),
      copy.status.isRegular,
      counter.map({ $0.path == "anon_inode:[eventfd]" }) != false
    else {
      noteNeglect(of: "io_submit for polls or for special files")
      return EINVAL
    }
    guard request.offset >= 0, request.count >= 0 else { return EINVAL }
    let isRead: Bool = operation == .read || operation == .readVectors
    let isSync: Bool = operation == .sync || operation == .syncData
    guard isSync || copy.flags & O_ACCMODE != (isRead ? O_WRONLY : O_RDONLY) else { return EBADF }
    let file: DiskFile? = self.file(request.descriptor) as? DiskFile
    if let file { host.mount(of: file.disk)?.volume.noteAccess(to: file.data, by: host.nodeIndex) }
    let result: Int =
      isSync ? 0 : isRead ? read(request, from: copy) : write(request, to: file, through: copy)
    let end = { [weak kernel] (error: Int32) in
      context.events.append(
        AsyncEvent(of: request, at: pointer.address, result: error == 0 ? result : -Int(error)))
      context.pending -= 1
      if let counter { _ = OrreryPlatform.write(counter.number, [UInt64(1)], 8) }
      kernel?.scheduler.noteChange()
    }
    context.pending += 1
    let sync: SyncQueue.Sync? =
      isRead || result < 0 ? nil : sync(after: request, of: file, through: copy, count: result)
    if let sync, sync.error == nil { sync.notify = end } else { end(sync?.error ?? 0) }
    return 0
  }

  private func transfer(of request: AsyncRequest) -> Transfer {
    request.operation >= AsyncRequest.Operation.readVectors.rawValue
      ? .vectors(Pointer(request.buffer), count: Int32(clamping: request.count))
      : .buffer(IOVector(base: Pointer(request.buffer), length: request.count))
  }

  private func read(_ request: AsyncRequest, from copy: Descriptor) -> Int {
    guard let buffers = transfer(of: request).buffers(in: thread) else { return -Int(EFAULT) }
    let count: Int = max(0, min(Transfer.room(in: buffers), copy.status.st_size - request.offset))
    let bytes: [UInt8] = copy.bytes(at: request.offset, count: count)
    return thread.scatter(bytes, over: buffers) ? bytes.count : -Int(EFAULT)
  }

  private func write(_ request: AsyncRequest, to file: DiskFile?, through copy: Descriptor) -> Int {
    guard let (bytes, _) = transfer(of: request).bytes(in: thread, atMost: 1 << 30) else {
      return -Int(EFAULT)
    }
    guard !bytes.isEmpty else { return 0 }
    let start: Int = appends(request, to: copy) ? copy.status.st_size : request.offset
    if let file { return file.put(bytes, at: start, in: call) }
    AttributeCalls(call).noteWrite(through: request.descriptor)
    return copy.put(bytes, at: start) ? bytes.count : -Int(ENOSPC)
  }

  private func appends(_ request: AsyncRequest, to copy: Descriptor) -> Bool {
    copy.flags & O_APPEND != 0 || request.transferFlags & Self.appends != 0
  }

  /// Begins the simulated sync that an asynchronous request asks for; nil if it needs none, or its file is on no
  /// simulated disk.
  private func sync(
    after request: AsyncRequest, of file: DiskFile?, through copy: Descriptor, count: Int
  )
    -> SyncQueue.Sync?
  {
    let operation: AsyncRequest.Operation? = AsyncRequest.Operation(rawValue: request.operation)
    let isWhole: Bool = operation == .sync || operation == .syncData
    guard
      isWhole || copy.flags & O_DSYNC != 0
        || request.transferFlags & (Self.syncsData | Self.syncsAll) != 0
    else { return nil }
    guard let file else {
      _ = self.file(request.descriptor)?.sync(
        through: request.descriptor, withInode: true, in: call)
      return nil
    }
    let withInode: Bool =
      isWhole
      ? operation == .sync
      : copy.flags & O_SYNC == O_SYNC || request.transferFlags & Self.syncsAll != 0
    let range: Range<Int> =
      isWhole || appends(request, to: copy)
      ? UndoLog.everything : request.offset..<request.offset + count
    kernel.reach("file-sync", by: "begins to sync \(file.data.name)")
    return host.beginSync(
      of: .contents([(file.data, range)], withInode: withInode), on: [file.disk])
  }
}
#endif

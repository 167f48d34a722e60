#if os(Linux)
import Determinism
import OrreryCapture
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Handles `flock` and the locking commands of `fcntl` on a file of an NFS mount.
///
/// Taking a lock makes the client's cache of the file fresh, and giving one up flushes the file.
struct NFSLockCalls: ServerCallHandler {
  private enum Operation {
    case test(Pointer<flock>)
    case lock(waits: Bool)
    case unlock
  }

  /// How long a client waits before it asks again for a lock that was denied; Linux begins with this interval.
  private static let retryInterval: RawDuration = 100_000_000

  let call: CallContext

  /// Decides a call that tests, takes or releases a lock on an NFS file; nil for any other call.
  func decide(_ open: DiskFile, on mount: VolumeMount) -> Treatment? {
    guard let client = mount.client, let (operation, lock) = request(for: open) else { return nil }
    // Unlike a local `flock`, this one needs the access that goes with it.
    if case .lock = operation,
      open.copy.flags & O_ACCMODE == (lock.isExclusive ? O_RDONLY : O_WRONLY)
    {
      return .failure(EBADF)
    }
    if let wait = NFSCalls(call).awaitServer(of: client) {
      return thread.call?.wasDeniedLock == true && isInterrupted() ? .interrupt() : wait
    }
    let locks: NFSLocks = client.server.locks
    if case .unlock = operation {
      if open.data.user == host.nodeIndex { open.disk.flush(open.data) }
      locks.release(lock)
      return .answer(0)
    }
    for node in locks.expire(for: lock, at: clock.now.raw) {
      host.capture?.note(.lostLock, of: open.data.name, on: node)
      host.links.deeds.append(
        "asks for the lock on \(open.data.name), which \(host.plan.names[node]) loses, since its NFS lease has expired"
      )
    }
    let obstacle: NFSLocks.Lock? = locks.obstacle(to: lock)
    switch operation {
    case .test(let pointer): return describe(obstacle, at: pointer)
    case .lock(let waits) where obstacle != nil:
      return waits ? retry(through: client) : .failure(EAGAIN)
    default:
      locks.grant(lock)
      host.capture?.note(.lock, of: open.data.name, on: host.nodeIndex)
      client.forget(open.data.name, withFolder: false)
      NFSCalls(call).revalidate(open.data, through: client)
      return .answer(0)
    }
  }

  /// Releases the calling process's record locks on a file, as closing any of its descriptors does.
  func releaseAll(of open: DiskFile, on server: NFSServer) {
    server.locks.release(lock(of: 0..<Int.max, in: open, isExclusive: false, isOfProcess: true))
  }

  private func retry(through client: NFSClient) -> Treatment {
    guard !isInterrupted() else { return .interrupt() }
    let time: RawInstant = clock.now.raw + Self.retryInterval
    let next: NFSRequest? =
      client.server.node == host.nodeIndex ? nil : client.ask(call.name, at: time)
    thread.call?.request = next
    thread.call?.wasDeniedLock = true
    return .hold(.change)
  }

  private func lock(of range: Range<Int>, in open: DiskFile, isExclusive: Bool, isOfProcess: Bool)
    -> NFSLocks.Lock
  {
    NFSLocks.Lock(
      file: open.data.number, node: host.nodeIndex, range: range, isExclusive: isExclusive,
      open: open,
      process: process, isOfProcess: isOfProcess)
  }

  /// Parses the current `flock` or `fcntl` into an operation and its lock; nil for other calls, and for wrong
  /// arguments.
  private func request(for open: DiskFile) -> (Operation, NFSLocks.Lock)? {
    let command: Int32 = call[1]
    if call.name == "flock", [LOCK_SH, LOCK_EX, LOCK_UN].contains(command & ~LOCK_NB) {
      return (
        command & LOCK_UN != 0 ? .unlock : .lock(waits: command & LOCK_NB == 0),
        lock(of: 0..<Int.max, in: open, isExclusive: command & LOCK_EX != 0, isOfProcess: false)
      )
    }
    let commands: [Int32] = [
      F_GETLK, F_SETLK, F_SETLKW, LockCalls.testOfFile, LockCalls.setOfFile, LockCalls.awaitOfFile,
    ]
    let pointer: Pointer<flock> = call[2]
    guard call.name == "fcntl", let index = commands.firstIndex(of: command),
      let given = thread.read(pointer), let range = range(of: given, in: open),
      [F_RDLCK, F_WRLCK, F_UNLCK].contains(Int32(given.l_type))
    else { return nil }
    let operation: Operation =
      index % 3 == 0
      ? .test(pointer) : given.l_type == F_UNLCK ? .unlock : .lock(waits: index % 3 == 2)
    return (
      operation,
      lock(of: range, in: open, isExclusive: given.l_type == F_WRLCK, isOfProcess: index < 3)
    )
  }

  private func range(of given: flock, in open: DiskFile) -> Range<Int>? {
    let bases: [Int] = [0, lseek(open.copy.number, 0, SEEK_CUR), open.data.size]
    guard bases.indices.contains(Int(given.l_whence)),
      case let (start, isBeyond) = given.l_start.addingReportingOverflow(bases[Int(given.l_whence)]),
      case let (end, isFar) = start.addingReportingOverflow(given.l_len), !isBeyond, !isFar,
      min(start, end) >= 0
    else { return nil }
    return given.l_len == 0 ? start..<Int.max : min(start, end)..<max(start, end)
  }

  private func describe(_ obstacle: NFSLocks.Lock?, at pointer: Pointer<flock>) -> Treatment {
    guard let obstacle else { return answer(0, writing: Int16(F_UNLCK), to: pointer.cast()) }
    let range: Range<Int> = obstacle.range
    let owner: pid_t? = obstacle.node == host.nodeIndex ? obstacle.process?.virtualIdentifier : nil
    let found: flock = flock(
      l_type: Int16(obstacle.isExclusive ? F_WRLCK : F_RDLCK), l_whence: 0,
      l_start: range.lowerBound,
      l_len: range.upperBound == .max ? 0 : range.count,
      l_pid: obstacle.isOfProcess ? owner ?? 0 : -1)
    return answer(0, writing: found, to: pointer)
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Handles the calls that set and get a file's owner, the process to which Linux would send `SIGIO` and `SIGURG`.
///
/// The real kernel never learns of the owner, so it sends no signal that the supervisor has not scheduled.
struct OwnerCalls: CallHandler {
  /// `F_SETOWN_EX` and `F_GETOWN_EX`.
  private static let (setWithKind, getWithKind): (Int32, Int32) = (15, 16)
  /// The `ioctl` request `FIOASYNC`, which turns `O_ASYNC` on or off.
  private static let setAsynchronous: Int32 = 0x5452
  private static let (setters, getters): ([Int32], [Int32]) = ([0x8901, 0x8902], [0x8903, 0x8904])

  let call: CallContext

  /// Handles the commands of `fcntl` about a file's signal owner; nil for any other command.
  func control(_ number: Int32, command: Int32, argument: Int) -> Treatment? {
    let value = Int32(truncatingIfNeeded: argument)
    switch command {
    case F_SETFL:
      if value & O_ASYNC != 0 { noteNeglect(of: "O_ASYNC") }
      return nil
    case F_SETOWN: return set(FileOwner(signed: value), of: number)
    case F_GETOWN: return owner(of: number).map { .answer(Int($0.signed)) }
    case Self.setWithKind:
      return thread.read(Pointer<FileOwner>(argument)).map { set($0, of: number) }
    case Self.getWithKind:
      return owner(of: number).map { answer(0, writing: $0, to: Pointer(argument)) }
    default: return nil
    }
  }

  /// Handles the requests of `ioctl` about a socket's signal owner; nil for any other request.
  func control(_ number: Int32, request: Int32, value: Pointer<Int32>) -> Treatment? {
    if request == Self.setAsynchronous, thread.read(value) ?? 0 != 0 { noteNeglect(of: "O_ASYNC") }
    guard Self.setters.contains(request) || Self.getters.contains(request),
      let copy = try? process.copy(of: number), copy.status.st_mode & S_IFMT == S_IFSOCK
    else { return nil }
    guard Self.setters.contains(request) else {
      return owner(of: number).map { answer(0, writing: $0.signed, to: value) }
    }
    return thread.read(value).map { set(FileOwner(signed: $0), of: number) }
  }

  private func exists(_ owner: FileOwner) -> Bool {
    owner.kind == FileOwner.group || kernel.table.thread(named: owner.identifier) != nil
      || kernel.table.processes.contains { $0.virtualIdentifier == owner.identifier }
  }

  private func set(_ owner: FileOwner, of number: Int32) -> Treatment {
    guard let copy = try? process.copy(of: number) else { return .failure(EBADF) }
    guard (0...FileOwner.group).contains(owner.kind), owner.identifier != .min else {
      return .failure(EINVAL)
    }
    guard owner.identifier == 0 || owner.identifier > 0 && exists(owner) else {
      return .failure(ESRCH)
    }
    kernel.files.record(of: copy.status.inode).owners[copy.flags & O_ACCMODE] = owner
    return .answer(0)
  }

  /// The process or group that is to get a file's `SIGIO`; nil if none was ever set, in which case the real call
  /// answers.
  private func owner(of number: Int32) -> FileOwner? {
    guard let copy = try? process.copy(of: number),
      let owner = kernel.files[copy.status.inode]?.owners[copy.flags & O_ACCMODE]
    else { return nil }
    return exists(owner) ? owner : FileOwner(kind: owner.kind, identifier: 0)
  }
}
#endif

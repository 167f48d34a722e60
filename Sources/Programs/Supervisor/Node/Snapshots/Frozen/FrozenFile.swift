#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of an open file description.
///
/// Each run from the snapshot opens it anew, so that its last close, its locks and its offset are that run's own.
final class FrozenFile {
  enum Kind {
    /// A file with no state but its flags, which all runs share: a device, or the real descriptor that stands for a
    /// simulated socket.
    case shared
    case named(find: () -> Descriptor?)
    case nameless(FrozenContents, mode: mode_t)
    case pipe(capacity: Int32, unread: [UInt8])
    case counter(UInt64, isSemaphore: Bool)
    case epoll(FrozenEpoll)
    case socket(FrozenSocket, peer: Inode?)
  }

  /// The `fcntl` commands `F_SETPIPE_SZ` and `F_GETPIPE_SZ`, which set and get a pipe's capacity.
  static let (setCapacity, getCapacity): (Int32, Int32) = (1_031, 1_032)
  /// The flag `O_LARGEFILE`, which an end of a pipe has only if it was opened by a path.
  private static let wasOpened: Int32 = Architecture.largeFileFlag

  let inode: Inode
  /// The first process that was found to have this file open, and its descriptor there; nil if only the supervisor has
  /// it open.
  let holder: (process: FrozenProcess, number: Int32)?
  private(set) var kind: Kind
  /// The supervisor's duplicate of a descriptor for the open file; nil once restoring the snapshot does not need it.
  private(set) var copy: Descriptor?
  private let flags: Int32
  private let offset: Int

  init(_ copy: Descriptor, as kind: Kind, heldBy holder: (FrozenProcess, Int32)?) {
    (self.copy, self.kind, self.holder, inode) = (copy, kind, holder, copy.status.inode)
    (flags, offset) = (fcntl(copy.number, F_GETFL), lseek(copy.number, 0, SEEK_CUR))
  }

  var isEpoll: Bool { if case .epoll = kind { true } else { false } }
  var isNameless: Bool { if case .nameless = kind { true } else { false } }

  /// Saves the state that can only be read destructively, such as a pipe's unread bytes; call it for epoll instances
  /// first.
  func drain(among all: [FrozenFile]) throws(SnapshotObstacle) {
    guard let copy else { return }
    switch kind {
    case .shared: return
    case .named, .nameless:
      // A mapping would keep these locks.
      flock(copy.number, LOCK_UN)
      var everything: [Int] = [Int(F_UNLCK), 0, 0, 0]
      _ = fcntl(copy.number, LockCalls.setOfFile, &everything)
    case .pipe(let capacity, _):
      let count: Int = flags & O_ACCMODE == O_WRONLY ? 0 : copy.unreadCount
      let unread: [UInt8]? = try? Descriptor.read(copy.number, atMost: count)
      kind = .pipe(capacity: capacity, unread: try SnapshotObstacle.need(unread, "reading a pipe"))
    case .counter(let count, _):
      var taken: UInt64 = 2
      if count < 2 { write(copy.number, &taken, 8) }
      read(copy.number, &taken, 8)
      kind = .counter(count, isSemaphore: taken == 1)
    case .epoll(var epoll):
      try epoll.freeze(copy)
      kind = .epoll(epoll)
    case .socket(let socket, _):
      guard socket.address == nil,
        send(copy.number, "?", 1, Int32(MSG_NOSIGNAL | MSG_DONTWAIT)) == 1
      else { return }
      var byte: UInt8 = 0
      let peer: FrozenFile? = all.first {
        recv($0.copy?.number ?? -1, &byte, 1, Int32(MSG_DONTWAIT)) == 1
      }
      kind = .socket(
        socket, peer: try SnapshotObstacle.need(peer, "finding the peer of a socket").inode)
    }
  }

  func close() {
    switch kind {
    case .shared, .nameless: break
    default: copy = nil
    }
  }

  /// Opens the file anew with its saved flags and offset; `ends` has the pipes and socket pairs made so far, by their
  /// old inodes.
  func reopen(sharing ends: inout [Inode: [Descriptor]], in view: FileView?)
    throws(SnapshotObstacle) -> Descriptor
  {
    let new: Descriptor = try SnapshotObstacle.need(
      try make(sharing: &ends, in: view), "opening a file again")
    _ = fcntl(new.number, F_SETFL, flags)
    if offset > 0 { lseek(new.number, offset, SEEK_SET) }
    if case .socket(let socket, _) = kind { socket.configure(new) }
    return new
  }

  /// A file keeps the flag `O_TMPFILE`, which includes `O_DIRECTORY`, even after it has got a name.
  private var flagsOfReopening: Int32 {
    let temporary: Int32 = flags & Linux.temporaryFile == 0 ? 0 : Linux.temporaryFile | O_DIRECTORY
    return flags & ~(O_NOFOLLOW | temporary)
  }

  private func make(sharing ends: inout [Inode: [Descriptor]], in view: FileView?)
    throws(SnapshotObstacle) -> Descriptor?
  {
    switch kind {
    case .shared: return copy
    case .named(let find): return find()?.reopened(as: flagsOfReopening)
    case .nameless(let contents, let mode):
      guard let copy else { return nil }
      try contents.restore(into: copy)
      fchmod(copy.number, mode)
      return copy.reopened(as: flagsOfReopening)
    case .pipe(let capacity, let unread):
      guard let pair = ends[inode] ?? (try? Descriptor.pipe()).map({ [$0, $1] }),
        fcntl(pair[1].number, Self.setCapacity, capacity) == capacity,
        write(pair[1].number, unread, unread.count) == unread.count
      else { return nil }
      ends[inode] = pair
      return flags & Self.wasOpened == 0 ? pair[Int(flags & O_WRONLY)] : pair[0].reopened(as: flags)
    case .counter(let count, let isSemaphore):
      let new = Descriptor(
        owning: Int32(RealCall.createEvent(0, Int(O_CLOEXEC) | (isSemaphore ? 1 : 0))))
      return write(new.number, [count], 8) == 8 ? new : nil
    case .epoll: return Descriptor(owning: Int32(RealCall.createEpoll(Int(O_CLOEXEC), 0)))
    case .socket(let socket, let peer):
      guard ends[inode] == nil, let inject = holder?.process.inject, let view else {
        return ends[inode]?[0]
      }
      if let address = socket.address {
        return try socket.make(at: address, by: inject, in: view)
      }
      let pair: [Descriptor] = try inject.makeSocketPair(type: socket.type).map(inject.take)
      if let peer { ends[peer] = [pair[1]] }
      return pair[0]
    }
  }
}
#endif

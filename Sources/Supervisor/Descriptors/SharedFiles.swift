#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// What belongs to the open files of a program, whichever of its processes holds them, or if none does.
final class SharedFiles: @unchecked Sendable {
  /// A simulated file whose placeholder is on its way through a Unix socket.
  struct Passenger {
    private enum Mark {
      /// The inode of a socket's placeholder, and an epoll instance that reports it for as long as it is open.
      case socket(Inode, watch: Descriptor)
      /// All other placeholders have the same inode; nobody can tell that a copy keeps them open.
      case copy(Descriptor)
    }

    let file: any SimulatedFile
    private let mark: Mark

    /// Nil if the supervisor is out of descriptors.
    init?(_ file: any SimulatedFile, placeholder: Descriptor) {
      self.file = file
      guard file is SocketFile else {
        mark = .copy(placeholder)
        return
      }
      let instance: Int = Kernel.createEpoll(Int(O_CLOEXEC), 0)
      guard instance >= 0 else { return nil }
      mark = .socket(placeholder.status.inode, watch: Descriptor(owning: Int32(instance)))
      // An unconnected socket always reports a hang-up.
      let result: Int = withUnsafePointer(to: EpollEvent(mask: UInt32(POLLHUP), data: (0, 0))) {
        Kernel.controlEpoll(
          instance, Int(Linux.addInterest), Int(placeholder.number), Int(bitPattern: $0))
      }
      guard result == 0 else { return nil }
    }

    /// Whether the kernel has dropped the placeholder with its message, and no process has it either.
    fileprivate var isLost: Bool {
      guard case .socket(_, let watch) = mark else { return false }
      return watch.ready(for: POLLIN) == 0
    }

    fileprivate func has(placeholder: Descriptor) -> Bool {
      switch mark {
      case .socket(let inode, _): placeholder.status.inode == inode
      case .copy(let copy): copy.isSameOpenFile(as: placeholder)
      }
    }
  }

  /// The two ends of a pipe have one inode.
  private struct Key: Hashable {
    var inode: Inode
    let access: Int32

    init(_ copy: Descriptor) {
      (inode, access) = (copy.status.inode, fcntl(copy.number, F_GETFL) & O_ACCMODE)
    }
  }

  /// In the order in which they were sent; they stay open although their senders close them.
  var passengers: [Passenger] = []
  private var owners: [Key: FileOwner] = [:]

  subscript(ownerOf copy: Descriptor) -> FileOwner? {
    get { owners[Key(copy)] }
    set { owners[Key(copy)] = newValue }
  }

  /// Follows files to the inodes that they have in a branch.
  func follow(_ moves: [Inode: Inode]) {
    for (var key, owner) in owners {
      key.inode = moves[key.inode] ?? key.inode
      owners[key] = owner
    }
  }

  /// The simulated file for a descriptor that a process has received; nil for a real file.
  func arrival(of placeholder: Descriptor, isPeeking: Bool) -> (any SimulatedFile)? {
    guard let place = passengers.firstIndex(where: { $0.has(placeholder: placeholder) }) else {
      return nil
    }
    return isPeeking ? passengers[place].file : passengers.remove(at: place).file
  }

  /// Closes the sockets that nobody can receive any more, one by one.
  func dropLostPassengers() {
    while let place = passengers.firstIndex(where: \.isLost) { passengers.remove(at: place) }
  }
}

extension Descriptor {
  /// Whether a change of one's status flags shows in the other; `kcmp` would tell too, but not every kernel has it.
  func isSameOpenFile(as other: Descriptor) -> Bool {
    let flags: Int32 = fcntl(number, F_GETFL)
    guard fcntl(other.number, F_GETFL) == flags else { return false }
    _ = fcntl(number, F_SETFL, flags ^ O_NONBLOCK)
    defer { _ = fcntl(number, F_SETFL, flags) }
    return fcntl(other.number, F_GETFL) != flags
  }
}
#endif

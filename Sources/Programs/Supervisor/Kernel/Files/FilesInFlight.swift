#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The open files that are on their way through Unix sockets, and that no process may hold meanwhile.
final class FilesInFlight {
  /// A file with state of its own, and how to recognize its real descriptor on arrival.
  struct Passenger {
    private enum Mark {
      /// The inode of a socket's placeholder, and an epoll instance that reports it for as long as it is open.
      case socket(Inode, watch: Descriptor)
      /// All other placeholders have the same inode; nobody can tell that a copy keeps them open.
      case copy(Descriptor)
      /// A copy would keep the `flock` of a directory that is never received.
      case directory(Inode)
    }

    let file: any OpenFile
    private let mark: Mark

    /// Nil if the supervisor is out of descriptors.
    init?(_ file: any OpenFile, placeholder: Descriptor) {
      self.file = file
      guard file.isSocket else {
        mark =
          placeholder.status.isDirectory ? .directory(placeholder.status.inode) : .copy(placeholder)
        return
      }
      let instance: Int = RealCall.createEpoll(Int(O_CLOEXEC), 0)
      guard instance >= 0 else { return nil }
      mark = .socket(placeholder.status.inode, watch: Descriptor(owning: Int32(instance)))
      // An unconnected socket always reports a hang-up.
      let result: Int = withUnsafePointer(to: EpollEvent(mask: UInt32(POLLHUP), data: (0, 0))) {
        RealCall.controlEpoll(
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
      case .socket(let inode, _), .directory(let inode): placeholder.status.inode == inode
      case .copy(let copy): copy.isSameOpenFile(as: placeholder)
      }
    }
  }

  /// In the order in which they were sent; they stay open although their senders close them.
  var passengers: [Passenger] = []

  /// The file for a descriptor that a process has received; nil if it has no state of its own.
  func arrival(of placeholder: Descriptor, isPeeking: Bool) -> (any OpenFile)? {
    guard let index = passengers.firstIndex(where: { $0.has(placeholder: placeholder) }) else {
      return nil
    }
    return isPeeking ? passengers[index].file : passengers.remove(at: index).file
  }

  /// Closes the sockets that nobody can receive any more, one by one.
  func dropLostPassengers() {
    while let index = passengers.firstIndex(where: \.isLost) { passengers.remove(at: index) }
  }
}

#endif

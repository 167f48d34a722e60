#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Keeps simulated files open while their descriptors are in transit through Unix sockets (`SCM_RIGHTS`).
///
/// During that time, it may be that no process has them open.
final class FilesInFlight {
  /// A simulated file that was sent through a Unix socket, and how to recognize its real descriptor on arrival.
  struct Passenger {
    private enum Mark {
      /// Recognizes a simulated socket, when its descriptor is passed to another process, by the inode of the real
      /// socket that stands in for it.
      ///
      /// The epoll instance `watch` reports an event for as long as that real socket is open.
      case socket(Inode, watch: Descriptor)
      /// Recognizes a passed simulated file that is neither a socket nor a directory by a duplicate of the real
      /// descriptor that stands in for it.
      ///
      /// Such stand-ins share one inode, and no program can notice the duplicate.
      case copy(Descriptor)
      /// Recognizes a directory, when its descriptor is passed to another process, by its inode.
      ///
      /// A duplicate of the descriptor would keep the directory's `flock` held if it is never received.
      case directory(Inode)
    }

    let file: any OpenFile
    private let mark: Mark

    /// Prepares to recognize a file by the real descriptor that is sent for it; nil if the supervisor is out of
    /// descriptors.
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

    /// Whether the file is a socket that can never arrive: its message was discarded, and no process has it open
    /// either.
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

  /// The files in flight, in the order in which they were sent; they stay open although their senders close them.
  var passengers: [Passenger] = []

  /// Returns the simulated file for a descriptor that a process has received by `SCM_RIGHTS`; nil if it is an ordinary
  /// real file.
  ///
  /// Unless `isPeeking`, the file then stops counting as in transit.
  func arrival(of placeholder: Descriptor, isPeeking: Bool) -> (any OpenFile)? {
    guard let index = passengers.firstIndex(where: { $0.has(placeholder: placeholder) }) else {
      return nil
    }
    return isPeeking ? passengers[index].file : passengers.remove(at: index).file
  }

  /// Closes, one by one, the sockets in transit that no process can receive any more.
  func dropLostPassengers() {
    while let index = passengers.firstIndex(where: \.isLost) { passengers.remove(at: index) }
  }
}

#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of a Unix socket without unread data, which is either unconnected or one end of a `socketpair`.
struct FrozenSocket {
  /// The socket options that are saved and restored; 16 is `SO_PASSCRED`.
  private static let options: [Int32] = [SO_SNDBUF, SO_RCVBUF, SO_SNDTIMEO, SO_RCVTIMEO, 16]
  /// The poll event `POLLRDHUP`, which says that the peer has shut down its sending side.
  private static let halfClosed: Int32 = 0x2000

  let type: Int32
  /// The `sockaddr_un` of an unconnected socket, which has two bytes if it is unbound; nil for an end of a pair.
  let address: [UInt8]?
  /// The backlog of a listening socket; nil if it does not listen.
  private let backlog: Int32?
  private let path: String?
  private let values: [[Int32]]

  init(_ copy: Descriptor, of thread: TracedThread, in kernel: SimulatedKernel)
    throws(SnapshotObstacle)
  {
    let view: FileView = kernel.view
    type = Self.value(of: SO_TYPE, in: copy)[0]
    values = Self.options.map { Self.value(of: $0, in: copy) }
    let own: [UInt8] = Self.name(of: copy, by: getsockname)
    let peer: [UInt8] = Self.name(of: copy, by: getpeername)
    let events: Int32 = copy.ready(for: POLLIN | Self.halfClosed)
    try SnapshotObstacle.unless(
      events == 0 || events & POLLHUP != 0 && copy.unreadCount == 0,
      "a Unix socket has unread input")
    try SnapshotObstacle.unless(
      own.first == UInt8(AF_UNIX), "a socket is on its way to another process")
    try SnapshotObstacle.unless(
      peer.isEmpty || own.count == 2 && peer == own, "a process is connected to a named Unix socket"
    )
    backlog = copy.isListening ? kernel.files[copy.status.inode]?.backlog ?? SOMAXCONN : nil
    let name: String = FileName.text(of: own.dropFirst(2).prefix { $0 != 0 })
    (address, path) = (
      peer.isEmpty ? own : nil, name.isEmpty ? nil : view.whole(name, for: thread)
    )
    try SnapshotObstacle.unless(
      path.map { (view.open($0)?.status.st_mode ?? 0) & S_IFMT == S_IFSOCK } ?? true,
      "the socket \(name) has moved")
  }

  /// Creates a new socket in the restored process, and binds it to the address in place of the old socket's file.
  func make(at address: [UInt8], by inject: Injector, in view: FileView) throws(SnapshotObstacle)
    -> Descriptor
  {
    let mode: mode_t? = path.flatMap(view.open)?.status.st_mode
    let name: Int = inject.lend(FileName.bytes(of: path ?? ""), at: 256)
    if mode != nil { try inject(.unlinkAt, Int(AT_FDCWD), name) }
    let number: Int = try inject(.socket, Int(AF_UNIX), Int(type))
    if address.count > 2 { try inject(.bind, number, inject.lend(address), address.count) }
    if let mode { try inject(.changeModeAt, Int(AT_FDCWD), name, Int(mode)) }
    if let backlog { try inject(.listen, number, Int(backlog)) }
    return try inject.take(number)
  }

  func configure(_ socket: Descriptor) {
    for (option, value) in zip(Self.options, values)
    where Self.value(of: option, in: socket) != value {
      // The kernel doubles the size of a buffer.
      let given: [Int32] = option == SO_SNDBUF || option == SO_RCVBUF ? value.map { $0 / 2 } : value
      setsockopt(socket.number, SOL_SOCKET, option, given, 16)
    }
  }

  private static func value(of option: Int32, in socket: Descriptor) -> [Int32] {
    var (value, size): ([Int32], socklen_t) = ([0, 0, 0, 0], 16)
    getsockopt(socket.number, SOL_SOCKET, option, &value, &size)
    return value
  }

  private static func name(
    of socket: Descriptor,
    by call: (Int32, UnsafeMutablePointer<sockaddr>?, UnsafeMutablePointer<socklen_t>?) -> Int32
  ) -> [UInt8] {
    var (address, size): (sockaddr_storage, socklen_t) = (sockaddr_storage(), 128)
    return withUnsafeMutableBytes(of: &address) { bytes in
      let result: Int32 = call(
        socket.number, bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self), &size)
      return result == 0 ? Array(bytes.prefix(Int(size))) : []
    }
  }
}
#endif

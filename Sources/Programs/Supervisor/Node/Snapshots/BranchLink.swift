#if os(Linux)
import CSupervisor
import OrreryPlatform

/// The socket between a snapshot's process and one fork of it.
final class BranchLink {
  enum Message: Codable {
    case request(Brancher.Request)
    case needsProcesses
    /// The real IDs of the new forks of each node's frozen processes.
    case processes([[pid_t]])
    /// The result of a requested run; `stays` says that the forked process that sends it now holds a snapshot, and
    /// waits for further requests.
    case reply(Brancher.Reply, stays: Bool)
    case diverged(at: Int)
    case failed(SnapshotObstacle)
  }

  private let socket: Descriptor
  /// The process ID of the fork at the other end; nil on the fork's own side.
  private let child: pid_t?

  private init(_ socket: Descriptor, child: pid_t?) { (self.socket, self.child) = (socket, child) }

  /// Forks Orrery, runs `work` in the child, and returns the parent's end of a link to it.
  ///
  /// The work gets a new thread: Swift's locks remember the ID of each thread, which is wrong after `fork`.
  static func fork(_ work: @escaping (BranchLink) -> Void) throws(SnapshotObstacle) -> BranchLink {
    let (ours, theirs) = try SnapshotObstacle.need(try? Descriptor.socketPair(), "socketpair")
    let child: pid_t = orrery_fork()
    guard child >= 0 else { throw SnapshotObstacle("fork", code: errno) }
    guard child == 0 else { return BranchLink(ours, child: child) }
    nonisolated(unsafe) let work: (BranchLink) -> Void = work
    DetachedThread.start(stackSize: 64 << 20) {
      work(BranchLink(theirs, child: nil))
      _exit(0)
    }
    while true { pause() }
  }

  /// Waits until the fork has ended, and with it all of its programs.
  deinit {
    shutdown(socket.number, Int32(SHUT_RDWR))
    if let child { _ = Reaper.report(of: child) }
  }

  func send(_ message: Message) {
    let body: [UInt8] = Array((try? JSONEncoder().encode(message)) ?? Data())
    var rest: ArraySlice<UInt8> = withUnsafeBytes(of: body.count) { ArraySlice($0) } + body
    while !rest.isEmpty {
      let count: Int = rest.withUnsafeBytes {
        sendto(socket.number, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL), nil, 0)
      }
      guard count > 0 || errno == EINTR else { return }
      rest = rest.dropFirst(max(0, count))
    }
  }

  /// Waits for the next message from the process at the other end, and returns `failed` if that process has died.
  ///
  /// Meanwhile, this process's other threads block in `Brancher.betweenForks`.
  func receive() -> Message {
    var body: [UInt8] = []
    Brancher.betweenForks {
      guard let head = try? Descriptor.read(socket.number, atMost: 8), head.count == 8 else {
        return
      }
      body =
        (try? Descriptor.read(socket.number, atMost: head.withUnsafeBytes { $0.load(as: Int.self) }))
        ?? []
    }
    return (try? JSONDecoder().decode(Message.self, from: Data(body)))
      ?? .failed(SnapshotObstacle("a branch has died"))
  }
}
#endif

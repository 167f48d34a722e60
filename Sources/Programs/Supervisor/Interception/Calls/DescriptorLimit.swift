#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The injected fault of running out of file descriptors: no process can have more descriptors open than when the fault
/// began.
///
/// The real `RLIMIT_NOFILE` would not do: it limits numbers rather than counts, and a program can raise it.
struct DescriptorLimit {
  static let makers: [Substring] = """
    open openat creat socket accept accept4 dup fcntl epoll_create epoll_create1 eventfd eventfd2 timerfd_create
    signalfd signalfd4 inotify_init inotify_init1 memfd_create pidfd_open pipe pipe2 socketpair
    """.split(whereSeparator: \.isWhitespace)
  /// What counts as a busy loop on `accept`: more than `failures` failed calls in a row, each within `gap` of the one
  /// before.
  private static let spin: (failures: Int, gap: Nanoseconds) = (300, .milliseconds(50))

  var isInEffect: Bool = false
  /// The name of the first system call that the descriptor limit has failed; nil if none has failed since the last
  /// report of one.
  var failedCall: String?
  var isSpinning: Bool = false
  private var streak: (count: Int, until: ProgramInstant) = (0, .start)

  /// Wraps the handling of a system call that creates descriptors, so that it fails with `EMFILE` while an injected
  /// fault limits them.
  static func guarding(_ handling: SystemCall.Handling, of name: String) -> SystemCall.Handling {
    guard makers.contains(name[...]) else { return handling }
    let action: SystemCall.Handling.Action
    switch handling.action {
    case .answer: return handling
    case .allow: action = .trap(.immediate) { denial(of: $0) ?? .execute }
    case .trap(let timing, let handler): action = .trap(timing) { denial(of: $0) ?? handler($0) }
    }
    return SystemCall.Handling(support: handling.support, action: action)
  }

  /// The real `RLIMIT_NOFILE` of a thread, below which its new descriptors must lie.
  static func realLimit(of thread: pid_t) -> Int {
    var limit: rlimit = rlimit()
    _ = withUnsafeMutablePointer(to: &limit) {
      RealCall.resourceLimit(Int(thread), Int(RLIMIT_NOFILE.rawValue), 0, Int(bitPattern: $0))
    }
    return Int(clamping: limit.rlim_cur)
  }

  static func need(of call: CallContext) -> Int {
    switch call.name {
    case "pipe", "pipe2", "socketpair": 2
    case "fcntl": [F_DUPFD, F_DUPFD_CLOEXEC].contains(call[1] as Int32) ? 1 : 0
    case "signalfd", "signalfd4": (call[0] as Int32) == -1 ? 1 : 0
    default: 1
    }
  }

  /// Whether a call opens a file in Orrery's output folder, which is exempt from the limit.
  ///
  /// The program writes its assertions and reports there, and a line lost to a fault would cause a false verdict.
  private static func opensReports(_ call: CallContext) -> Bool {
    guard call.name.hasPrefix("open") else { return false }
    let path: Pointer<UInt8> = call[call.name == "open" ? 0 : 1]
    return call.thread.text(at: path)?.starts(with: NodePaths.output.utf8) == true
  }

  private static func denial(of call: CallContext) -> Treatment? {
    let process: TracedProcess = call.thread.process
    guard let host = call.kernel.host, host.descriptorLimit.isInEffect,
      process.traits.command == nil, call.thread.call?.hasWaited != true, need(of: call) > 0,
      call.kernel.descriptorsInUse(by: call.thread) + need(of: call)
        > process.traits.mostDescriptors, !opensReports(call)
    else { return nil }
    host.descriptorLimit.noteFailure(of: call)
    return .failure(EMFILE)
  }

  /// Records a call that the limit has failed, and charges time to a thread that spins on `accept`.
  ///
  /// A queued connection keeps its listener readable, so many event loops spin.
  private mutating func noteFailure(of call: CallContext) {
    let now: ProgramInstant = call.kernel.clock.now
    failedCall = failedCall ?? call.name
    guard call.name.hasPrefix("accept") else { return }
    streak = (now > streak.until ? 1 : streak.count + 1, now + Self.spin.gap)
    guard streak.count > Self.spin.failures else { return }
    isSpinning = true
    call.thread.load.owe(ThreadLoad.highestCost)
  }
}

extension SimulatedKernel {
  /// How many descriptors a thread's process has, including one for each waiting `accept`, which Linux reserves
  /// beforehand.
  func descriptorsInUse(by thread: TracedThread) -> Int {
    let reserved: Int = table.threads.count { other in
      guard other.process === thread.process, let call = other.call else { return false }
      return call.hasWaited && call.row.name.hasPrefix("accept")
    }
    return thread.descriptorCount + reserved
  }
}

extension TracedThread {
  var descriptorCount: Int { FileTree.names(in: "/proc/\(identifier)/fd").count }
}
#endif

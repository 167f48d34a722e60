#if os(Linux)
import OrreryPlatform

/// Detects that a privileged call fails only because the node's root user is merely root of a user namespace.
///
/// Such a failure is reported as an unsimulated feature. The failure of a caller without the capability is not
/// reported, since it would happen on Linux too.
struct SandboxDenial: Sendable {
  private static let all: [(calls: String, denial: SandboxDenial)] = [
    (
      """
      mount umount2 pivot_root open_tree move_mount fsopen fsconfig fsmount fspick mount_setattr
      setns unshare syslog acct swapon swapoff reboot vhangup iopl ioperm init_module finit_module delete_module
      kexec_load kexec_file_load bpf quotactl quotactl_fd fanotify_init fanotify_mark open_by_handle_at
      perf_event_open userfaultfd ioctl
      """, SandboxDenial(needing: .administer)
    ),
    // These succeed, but `uname` does not follow them.
    ("sethostname setdomainname", SandboxDenial(needing: .administer, failingWith: [0, EPERM])),
    ("chroot", SandboxDenial(needing: .changeRoot)),
    ("mknod mknodat", SandboxDenial(needing: .makeDevice, failingWith: [EPERM, EROFS])),
    ("setrlimit prlimit64", SandboxDenial(needing: .raiseLimits)),
    ("mlock mlock2 mlockall", SandboxDenial(needing: .lockMemory, failingWith: [EPERM, ENOMEM])),
    (
      "sched_setscheduler sched_setparam sched_setattr ioprio_set",
      SandboxDenial(needing: .raisePriority)
    ),
    // Every thread has a tracer already, and the real kernel knows no virtual ID.
    ("ptrace", SandboxDenial(needing: nil, failingWith: [EPERM, ESRCH])),
  ]
  private static let byCall: [Substring: SandboxDenial] = all.reduce(into: [:]) { table, row in
    for name in row.calls.split(whereSeparator: \.isWhitespace) { table[name] = row.denial }
  }

  /// The calls after which a path may mean something else to a process than it did.
  private static let rearrangers: Set<String> = [
    "mount", "umount2", "pivot_root", "move_mount", "mount_setattr", "setns", "chroot",
  ]

  private let capability: Credentials.Capability?
  private let errors: [Int32]

  init(needing capability: Credentials.Capability?, failingWith errors: [Int32] = [EPERM, EACCES]) {
    self.capability = capability
    self.errors = errors
  }

  /// Wraps the handling of a privileged system call, so that the user is told if it fails only because the program runs
  /// in a user namespace.
  static func watching(_ handling: SystemCall.Handling, of name: String) -> SystemCall.Handling {
    guard let denial = byCall[name[...]] else { return handling }
    let action: SystemCall.Handling.Action
    switch handling.action {
    case .answer: return handling
    case .allow: action = .trap(.immediate) { denial.watch(.execute, of: $0, as: name) }
    case .trap(let timing, let handler):
      action = .trap(timing) { denial.watch(handler($0), of: $0, as: refusal(of: $0)) }
    }
    return SystemCall.Handling(support: handling.support, action: action)
  }

  /// Returns the name that reports give to a denied system call: the one that programmers know, such as `setrlimit` for
  /// `prlimit64`.
  private static func refusal(of call: CallContext) -> String {
    switch call.name {
    case "ioctl": "ioctl 0x\(String(call[1] as UInt32, radix: 16))"
    case "prlimit64": "setrlimit"
    case "mknodat": "mknod"
    default: call.name
    }
  }

  func watch(_ treatment: Treatment, of call: CallContext, as name: String) -> Treatment {
    if Self.rearrangers.contains(name) { call.kernel.view.folders.abandon() }
    if let capability, !UserCalls(call).credentials.can(capability) { return treatment }
    if case .execute = treatment { return watch(.rewrite(), of: call, as: name) }
    guard case .rewrite(let other, let arguments, let finish) = treatment else { return treatment }
    return .rewrite(call: other, arguments: arguments) { result in
      if errors.contains(where: { result == -Int($0) }) { call.noteNeglect(of: name) }
      return finish(result)
    }
  }
}

extension ServerCallHandler {
  /// Fails a privileged call with the errno `code`, and reports it to the user as an unsimulated feature if the caller
  /// has the capability with which Linux would allow it.
  func deny(_ name: String, needing capability: Credentials.Capability, with code: Int32)
    -> Treatment
  {
    UserCalls(call).credentials.can(capability) ? kernel.refuse(name, with: code) : .failure(code)
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Works out the advice for a machine on which a call that the supervisor needs fails, such as `ptrace` or `unshare`.
struct Remedy {
  /// The kernel's release, such as `6.1.0-18-amd64`.
  var release: String = Self.lines(of: "/proc/sys/kernel/osrelease").joined()
  var hasSeccompFilter: Bool = Self.lines(of: "/proc/self/status").contains("Seccomp:\t2")
  /// Whether Orrery seems to run on an emulated processor.
  ///
  /// Rosetta names itself as the processor's vendor, and QEMU may show the real processor.
  var isEmulated: Bool = Self.lines(of: "/proc/cpuinfo").prefix(12).contains {
    $0.hasSuffix("VirtualApple") || $0.hasPrefix("CPU implementer")
  }
  var restrictsNamespaces: Bool =
    Self.lines(of: "/proc/sys/kernel/apparmor_restrict_unprivileged_userns") == ["1"]

  /// Reads the first lines of a file in `/proc`, which reports no size.
  private static func lines(of path: String) -> [Substring] {
    let bytes: [UInt8] = Descriptor.open(path, flags: O_RDONLY)?.bytes(at: 0, count: 4_096) ?? []
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n")
  }

  /// Returns advice on what to change about the machine so that `call` stops failing with the errno `code`.
  ///
  /// The text is a clause, for use within an error message.
  func text(for call: String, code: Int32) -> String {
    if isEmulated || call == "ptrace" && code == ENOSYS {
      return
        "the processor seems to be emulated, as x86-64 is in Docker on Apple silicon, and emulation "
        + "has no ptrace; use Orrery's package for the real processor, or a CI runner"
    }
    let version: [Int] = release.split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
    if version.count == 2, version.lexicographicallyPrecedes([5, 12]) {
      return "this kernel is \(release); upgrade to Linux 5.12 or later"
    }
    let docker: String =
      "in Docker, add --security-opt seccomp=unconfined --security-opt apparmor=unconfined"
    let ubuntu: String = "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
    let isOfTracing: Bool = ["ptrace", "personality", "pidfd_open", "pidfd_getfd"].contains(call)
    if restrictsNamespaces, !isOfTracing {
      return "AppArmor restricts user namespaces; run \(ubuntu) on the host, and \(docker)"
    }
    if call == "unshare", !hasSeccompFilter {
      return "it needs unprivileged user namespaces, which a chroot never has; check the sysctls "
        + "user.max_user_namespaces and kernel.unprivileged_userns_clone"
    }
    if call == "ptrace" {
      return
        "Orrery must not be traced itself, and kernel.yama.ptrace_scope must be 0 or 1; \(docker)"
    }
    return "a seccomp or AppArmor profile seems to forbid that; \(docker); "
      + "on an Ubuntu host, also run \(ubuntu)"
  }
}
#endif

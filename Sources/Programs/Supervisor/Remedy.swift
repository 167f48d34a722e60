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
  var hasAppArmorProfile: Bool = Self.lines(of: "/proc/self/attr/current").contains {
    $0.hasSuffix("(enforce)")
  }

  /// Reads the first lines of a file in `/proc`, which reports no size.
  private static func lines(of path: String) -> [Substring] {
    let bytes: [UInt8] = Descriptor.open(path, flags: O_RDONLY)?.bytes(at: 0, count: 4_096) ?? []
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n")
  }

  /// Returns advice on what to change about the machine so that `call` stops failing with the errno `code`.
  ///
  /// The text is a clause, for use within an error message. It advises switching off a protection only if that is in
  /// force, and can give this error.
  func text(for call: String, code: Int32) -> String {
    if let shortage = Self.shortage(behind: call, code: code) { return shortage }
    if isEmulated || call == "ptrace" && code == ENOSYS {
      return
        "the processor seems to be emulated, as x86-64 is in Docker on Apple silicon, and emulation "
        + "has no ptrace; use Orrery's package for the real processor, or a CI runner"
    }
    let version: [Int] = release.split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
    if version.count == 2, version.lexicographicallyPrecedes([5, 12]) {
      return "this kernel is \(release); upgrade to Linux 5.12 or later"
    }
    let isDenied: Bool = [EPERM, EACCES].contains(code)
    // A seccomp filter may also pretend that a call does not exist.
    let protections: [String] =
      (hasSeccompFilter && (isDenied || code == ENOSYS) ? ["seccomp"] : [])
      + (hasAppArmorProfile && isDenied ? ["apparmor"] : [])
    let docker: [String] =
      protections.isEmpty
      ? []
      : [
        "in Docker, add "
          + protections.map { "--security-opt \($0)=unconfined" }.joined(separator: " ")
      ]
    let isOfTracing: Bool = ["ptrace", "personality", "pidfd_open", "pidfd_getfd"].contains(call)
    let cause: String =
      if isDenied, restrictsNamespaces, !isOfTracing {
        "AppArmor restricts user namespaces; on the host, run "
          + "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
      } else if call == "unshare", protections.isEmpty {
        "it needs unprivileged user namespaces, which a chroot never has; check the sysctls "
          + "user.max_user_namespaces and kernel.unprivileged_userns_clone"
      } else if call == "ptrace", isDenied {
        "Orrery must not be traced itself, and kernel.yama.ptrace_scope must be 0 or 1"
      } else if protections.isEmpty {
        "Orrery knows no cause; the kernel's log, which dmesg prints, may name one"
      } else {
        "a security profile seems to forbid that"
      }
    return ([cause] + docker).joined(separator: "; ")
  }

  /// Returns advice for a call that has failed for lack of a folder, of space or of another resource.
  private static func shortage(behind call: String, code: Int32) -> String? {
    let isOfFiles: Bool =
      [ENOSPC, EDQUOT, EROFS].contains(code) && !["unshare", "clone", "mount"].contains(call)
    if call == "mkdtemp" || isOfFiles {
      return
        "\(UserEnvironment.temporaryFolder) must be a writable folder with free space; set TMPDIR to one"
    }
    return switch code {
    case EMFILE, ENFILE: "too many files are open; raise the limit that ulimit -n shows"
    case ENOMEM, EAGAIN: "there is not enough memory, or there are too many processes"
    default: nil
    }
  }
}
#endif

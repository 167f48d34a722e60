#if os(Linux) && arch(x86_64)
/// The constants of Linux that have other values on other processors.
enum Architecture {
  /// What `uname` calls the machine.
  static let name: String = "x86_64"
  /// `AUDIT_ARCH_X86_64`, by which a seccomp filter tells whose numbers a call uses.
  static let auditIdentifier: UInt32 = 0xc000_003e
  /// `O_DIRECT`.
  static let directFlag: Int32 = 0x4000
}

/// `epoll_event`, which has no padding on x86-64.
struct EpollEvent: BitwiseCopyable {
  var mask: UInt32
  var data: (UInt32, UInt32)
}
#endif

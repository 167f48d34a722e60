#if os(Linux) && arch(x86_64)
  import OrreryPlatform
  import Testing

  @testable import Supervisor

  @Suite struct RemedyTests {
    @Test func `it reads the release of this kernel`() {
      #expect(Remedy().release.first?.isNumber == true)
    }

    @Test(arguments: [
      ("6.1.0", true, false, "personality", EPERM, "seccomp=unconfined"),
      ("6.8.0-31", false, true, "mount", EPERM, "AppArmor restricts user namespaces"),
      ("6.1.0", false, false, "mount", EACCES, "apparmor=unconfined"),
      ("5.4.0-216", false, false, "pidfd_getfd", ENOSYS, "upgrade to Linux 5.12"),
      ("6.10.14", true, false, "ptrace", ENOSYS, "emulation has no ptrace"),
      ("5.14.0", false, false, "unshare", ENOSPC, "user.max_user_namespaces"),
    ])
    func `each obstacle has its remedy`(
      release: String, isFiltered: Bool, isRestricted: Bool, call: String, code: Int32, cure: String
    ) {
      let remedy = Remedy(
        release: release, hasSeccompFilter: isFiltered, isEmulated: false,
        restrictsNamespaces: isRestricted)
      #expect(remedy.text(for: call, code: code).firstRange(of: cure) != nil)
    }
  }
#endif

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
      ("6.1.0", true, true, "mkdtemp", EACCES, "set TMPDIR"),
      ("5.4.0-216", false, false, "pidfd_getfd", ENOSYS, "upgrade to Linux 5.12"),
      ("6.10.14", true, false, "ptrace", ENOSYS, "emulation has no ptrace"),
      ("5.14.0", false, false, "unshare", ENOSPC, "user.max_user_namespaces"),
    ])
    func `each obstacle has its remedy`(
      release: String, isFiltered: Bool, isRestricted: Bool, call: String, code: Int32, cure: String
    ) {
      let remedy = Remedy(
        release: release, hasSeccompFilter: isFiltered, isEmulated: false,
        restrictsNamespaces: isRestricted, hasAppArmorProfile: code == EACCES)
      #expect(remedy.text(for: call, code: code).firstRange(of: cure) != nil)
    }

    @Test(arguments: [
      (true, "mkdtemp", ENOENT), (true, "mkdtemp", EACCES), (true, "mkdir", ENOSPC),
      (true, "open", EMFILE), (true, "clone", EAGAIN), (true, "mount", ENOENT),
      (true, "unshare", ENOSPC), (false, "mount", EPERM), (false, "ptrace", EPERM),
    ])
    func `a protection that is not the cause stays on`(isProtected: Bool, call: String, code: Int32)
    {
      let remedy = Remedy(
        release: "6.8.0", hasSeccompFilter: isProtected, isEmulated: false,
        restrictsNamespaces: isProtected, hasAppArmorProfile: isProtected)
      let text = remedy.text(for: call, code: code)
      #expect(text.firstRange(of: "unconfined") == nil && text.firstRange(of: "apparmor") == nil)
    }
  }
#endif

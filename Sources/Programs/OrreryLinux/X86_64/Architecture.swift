#if os(Linux) && !arch(arm64)
// This folder has all that the supervisor knows about x86-64; ARM64 has the same declarations. It also compiles for
// any third processor, where `orrery_can_supervise` is zero and every system call by number fails with ENOSYS.

/// The constants of Linux that have other values on other processors.
package enum Architecture {
  /// Where Java 8 has its native libraries.
  package static let oldJavaFolders: [String] = ["lib/amd64", "jre/lib/amd64"]
  /// What `uname` calls the machine.
  package static let name: String = "x86_64"
  /// What OCI images call it.
  package static let imageName: String = "amd64"
  /// `AUDIT_ARCH_X86_64`, by which a seccomp filter checks that a call uses this architecture's numbers.
  package static let auditIdentifier: UInt32 = 0xc000_003e
  /// `O_DIRECT`.
  package static let directFlag: Int32 = 0x4000
  /// The kernel's `O_LARGEFILE`.
  package static let largeFileFlag: Int32 = 0x8000
  /// The `mmap` flag `MAP_32BIT`, which asks for an address in the first 2 GiB.
  package static let lowMappingFlag: Int32 = 0x40
  /// The bytes of `syscall`.
  package static let callInstruction: Int = 0x050f
  /// Whether the supervisor's thread gains by trapping the counter too; see `TimeStampTrap`.
  package static let sharesCounterTrap: Bool = true
  /// The arguments of each `prctl` that a process must make after exec.
  package static let controlsAfterExec: [(option: Int, value: Int)] = []
  /// Why this machine's kernel does not fit the constants below, as a clause.
  package static let obstacle: String? = nil

  /// What a process can map, with four levels of page tables.
  package static let userAddresses: Range<Int> = 0x1_0000..<0x7fff_ffff_f000
  /// Linux maps downwards from here if randomisation is off.
  package static let mappingBase: Int = 0x7fff_f7ff_f000
  /// The addresses below which large mappings, and above which a program, are placed at a seeded distance of up to
  /// `addressSpread`.
  package static let (largeMappingBase, programBase): (Int, Int) = (
    0x7f80_0000_0000, 0x5600_0000_0000
  )
  package static let addressSpread: Int = 1 << 38

  /// The features of x86-64-v3, with AES; no source of randomness is among them.
  private static let flags: String = """
    fpu vme de pse tsc msr pae mce cx8 apic sep mtrr pge mca cmov pat pse36 clflush mmx fxsr sse sse2 ht \
    syscall nx rdtscp lm constant_tsc nonstop_tsc cpuid pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe \
    popcnt aes xsave avx f16c hypervisor lahf_lm abm bmi1 avx2 bmi2
    """

  static func patches(in file: CodeFile) -> [CodePatch] {
    file.code.flatMap {
      RandomInstructions.patches(in: file, within: $0)
        + CPUIDInstructions.patches(in: file, within: $0)
    } + HotSpotAssembler.patches(in: file)
  }

  /// Whether the JVM in a `libjvm.so` sees the virtual processor.
  static func hidesProcessor(fromJVM file: CodeFile) -> Bool {
    !HotSpotAssembler.patches(in: file).isEmpty
  }

  /// One entry of `/proc/cpuinfo`.
  package static func describe(processor: Int, among count: Int) -> String {
    """
    processor\t: \(processor)\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 60
    model name\t: virtual\nstepping\t: 1\ncpu MHz\t\t: 1000.000\ncache size\t: 16384 KB
    physical id\t: 0\nsiblings\t: \(count)\ncore id\t\t: \(processor)\ncpu cores\t: \(count)
    apicid\t\t: \(processor)\nfpu\t\t: yes\nflags\t\t: \(Self.flags)\nbogomips\t: 2000.00
    clflush size\t: 64\ncache_alignment\t: 64\naddress sizes\t: 46 bits physical, 48 bits virtual\n\n
    """
  }
}

/// `epoll_event`, which has no padding on x86-64.
package struct EpollEvent: BitwiseCopyable {
  package var mask: UInt32
  package var data: (UInt32, UInt32)

  package init(mask: UInt32, data: (UInt32, UInt32)) {
    self.mask = mask
    self.data = data
  }
}
#endif

#if os(Linux) && arch(arm64)
import CSupervisor
import OrreryPlatform

// This folder has all that the supervisor knows about arm64; X86_64 has the same declarations.

/// The constants of Linux that have other values on other processors.
package enum Architecture {
  /// Where Java 8 has its native libraries.
  package static let oldJavaFolders: [String] = ["lib/aarch64", "jre/lib/aarch64"]
  /// What `uname` calls the machine.
  package static let name: String = "aarch64"
  /// What OCI images call it.
  package static let imageName: String = "arm64"
  /// `AUDIT_ARCH_AARCH64`, by which a seccomp filter checks that a call uses this architecture's numbers.
  package static let auditIdentifier: UInt32 = 0xc000_00b7
  /// `O_DIRECT`, and the kernel's `O_LARGEFILE`.
  package static let (directFlag, largeFileFlag): (Int32, Int32) = (0x1_0000, 0x2_0000)
  /// Zero, since arm64 has no `MAP_32BIT`.
  package static let lowMappingFlag: Int32 = 0
  /// The instruction that makes a system call, `svc #0`.
  package static let callInstruction: Int = 0xd400_0001
  /// Whether the supervisor's thread gains by trapping the time counter too; on arm64, switching that trap costs
  /// little.
  package static let sharesCounterTrap: Bool = false
  /// The option and value of each `prctl` that a process must make again after every exec.
  ///
  /// `PR_SET_TSC` traps the counter in generated code, from Linux 6.12 on. `PR_PAC_SET_ENABLED_KEYS` keeps random
  /// signatures out of return addresses.
  package static let controlsAfterExec: [(option: Int, value: Int)] = [(26, 2), (60, 0xf)]

  /// Why this machine's kernel does not fit the constants below, as a clause.
  package static var obstacle: String? {
    let fits: Bool = getpagesize() == 4_096 && Int(bitPattern: orrery_vdso()) >= 1 << 47
    return fits ? nil : "supervision on arm64 needs a kernel with 4 KiB pages and 48-bit addresses"
  }

  package static let userAddresses: Range<Int> = 0x1_0000..<0x1_0000_0000_0000
  /// Linux maps downwards from here if randomisation is off.
  package static let mappingBase: Int = 0xffff_f800_0000
  /// The addresses below which large mappings, and above which a program, are placed at a seeded distance of up to
  /// `addressSpread`.
  package static let (largeMappingBase, programBase): (Int, Int) = (
    0xffff_c000_0000, 0xaaab_0000_0000
  )
  package static let addressSpread: Int = 1 << 30

  /// Finds the `mrs` instructions that the supervisor emulates, and makes each undefined by clearing its highest byte.
  ///
  /// So the time counter is virtual on every kernel. Only code sections are searched, since the linker may put
  /// constants into their segment.
  static func patches(in file: CodeFile) -> [CodePatch] {
    let sections: [Range<Int>] = file.codeSections
    let candidates: [Int] = (sections.isEmpty ? file.code : sections).flatMap { code -> [Int] in
      [0x38, 0x3b].flatMap { file.occurrences(of: [$0, Instruction.systemByte], in: code) }
    }
    return candidates.compactMap { (third: Int) -> CodePatch? in
      guard third % 4 == 2, Instruction(in: file, at: third - 2).query != nil else { return nil }
      return CodePatch(offset: third + 1, original: Instruction.systemByte, replacement: 0)
    }
  }

  /// Whether a JVM sees the virtual processor; on arm64 it always does, since it reads the auxiliary vector and
  /// `/proc`.
  static func hidesProcessor(fromJVM file: CodeFile) -> Bool { true }

  /// One entry of `/proc/cpuinfo`.
  package static func describe(processor: Int, among count: Int) -> String {
    """
    processor\t: \(processor)\nBogoMIPS\t: 2000.00\nFeatures\t: \(VirtualProcessor.features)
    CPU implementer\t: 0x41\nCPU architecture: 8\nCPU variant\t: 0x3\nCPU part\t: 0xd0c
    CPU revision\t: 1\n\n
    """
  }
}

/// Linux's `epoll_event`, which has padding on arm64.
package struct EpollEvent: BitwiseCopyable {
  package var mask: UInt32
  private var padding: UInt32 = 0
  package var data: (UInt32, UInt32)

  package init(mask: UInt32, data: (UInt32, UInt32)) {
    self.mask = mask
    self.data = data
  }
}
#endif

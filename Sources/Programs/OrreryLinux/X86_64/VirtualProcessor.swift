#if os(Linux) && !arch(arm64)
import CSupervisor

/// What `cpuid` answers: the Haswell of `/proc/cpuinfo`, less any feature that the real processor lacks.
///
/// Libraries then choose the same code on every machine. They also avoid what differs between two runs on one:
/// transactional memory, which any interrupt aborts, `rdpid`, and timed waits.
package struct VirtualProcessor {
  typealias Answer = (eax: UInt32, ebx: UInt32, ecx: UInt32, edx: UInt32)

  /// `AT_HWCAP`, which is edx of leaf 1.
  package static let capabilities: UInt32 = 0x178b_fbff
  /// `AT_MINSIGSTKSZ`: enough for the real registers of AVX-512.
  package static let leastSignalStack: Int = 3_632

  /// The features in ecx of leaf 1: the rest of x86-64-v3, with AES, `pclmulqdq`, `rdrand` and the bit of a hypervisor.
  private static let basicFeatures: UInt32 = real(1).ecx & 0x7ed8_3203 | 0x8000_0000
  private static let structuredFeatures: UInt32 = real(0).eax < 7 ? 0 : real(7).ebx & 0x128
  private static let extendedFeatures: Answer = real(0x8000_0001)
  /// The answers of leaf 0xd, which describe the area of `xsave`; that stores the real registers, so they must be the
  /// real ones.
  private static let savedState: [Answer] = (0..<32).map { real(0xd, subleaf: $0) }

  /// The virtual processor's caches, whose lines have 64 bytes; the type is 1 for data, 2 for instructions, and 3 for
  /// both.
  private static let caches: [(level: UInt32, type: UInt32, ways: UInt32, sets: UInt32)] = [
    (1, 1, 8, 64), (1, 2, 8, 64), (2, 3, 8, 512), (3, 3, 16, 16_384),
  ]

  /// The processor's number, which is also its APIC ID.
  private let number: UInt32
  private let count: UInt32

  package init(_ number: Int, among count: Int) {
    (self.number, self.count) = (UInt32(number), UInt32(count))
  }

  func answer(leaf: UInt32, subleaf: UInt32) -> Answer {
    switch (leaf, subleaf) {
    case (0, _): (0xd, Self.word("Genu"), Self.word("ntel"), Self.word("ineI"))
    case (1, _): (0x306c1, identity, Self.basicFeatures, Self.capabilities)
    // The descriptors of `caches`, which spare glibc dozens of queries of leaf 4 in each process.
    case (2, _): (1, 0x4d21_302c, 0, 0)
    case (4, 0..<4): describeCache(Int(subleaf))
    case (7, 0): (0, Self.structuredFeatures, 0, 0)
    // One thread on each core, and all cores in one package.
    case (0xb, 0): (0, 1, 0x100, number)
    case (0xb, 1): (6, count, 0x201, number)
    case (0xb, _): (0, 0, subleaf & 0xff, number)
    case (0xd, 0), (0xd, 2..<32): Self.savedState[Int(subleaf)]
    case (0x8000_0000, _): (0x8000_0008, 0, 0, 0)
    case (0x8000_0001, _):
      (0, 0, Self.extendedFeatures.ecx & 0x21, Self.extendedFeatures.edx & 0x2810_0800)
    case (0x8000_0002, _): (Self.word("virt"), Self.word("ual"), 0, 0)
    // The second cache again, an invariant time stamp counter, and the sizes of addresses.
    case (0x8000_0006, _): (0, 0, 0x100_6040, 0)
    case (0x8000_0007, _): (0, 0, 0, 0x100)
    case (0x8000_0008, _): (0x302e, 0, 0, 0)
    default: (0, 0, 0, 0)
    }
  }

  /// The ebx of leaf 1: the APIC ID, the number of processors, and the size of a cache line in words.
  private var identity: UInt32 { number << 24 | count << 16 | 0x800 }

  private func describeCache(_ place: Int) -> Answer {
    let (level, type, ways, sets) = Self.caches[place]
    let cores: UInt32 = (count - 1) << 26
    let sharers: UInt32 = level == 3 ? (count - 1) << 14 : 0
    let kind: UInt32 = 0x100 | level << 5 | type
    let shape: UInt32 = (ways - 1) << 22 | 63
    return (cores | sharers | kind, shape, sets - 1, 0)
  }

  private static func word(_ text: String) -> UInt32 { Array(text.utf8).integer(UInt32.self) }

  private static func real(_ leaf: UInt32, subleaf: UInt32 = 0) -> Answer {
    var words: [UInt32] = [0, 0, 0, 0]
    orrery_cpuid(leaf, subleaf, &words)
    return (words[0], words[1], words[2], words[3])
  }
}
#endif

#if os(Linux) && arch(arm64)
import CSupervisor

/// The Neoverse N1 of `/proc/cpuinfo`, less any feature that the real processor lacks.
///
/// Apple's processors and Graviton 2 have all of it. It has no SVE, no pointer authentication and no `RNDR`.
package struct VirtualProcessor {
  static let features: String =
    "fp asimd evtstrm aes pmull sha1 sha2 crc32 atomics fphp asimdhp cpuid asimdrdm lrcpc dcpop asimddp"
  private static let usual: UInt32 = 0x11_9fff

  /// The processor's features as the auxiliary vector has them in `AT_HWCAP`.
  package static let capabilities: UInt32 =
    usual & UInt32(truncatingIfNeeded: orrery_capabilities())
  /// The least size of a signal stack, as the auxiliary vector has it in `AT_MINSIGSTKSZ`.
  package static let leastSignalStack: Int = 5_120

  /// Creates one of `count` processors; on arm64, Linux shows programs the same ID registers on all of them.
  package init(_ number: Int, among count: Int) {}

  func answer(to register: Instruction.SystemRegister?) -> Int {
    let isWhole: Bool = Self.capabilities == Self.usual
    return switch register {
    case .model: 0x413f_d0c1
    case .affinity: 0x8000_0000
    case .features: isWhole ? 0x11_0011 : 0x11
    case .debugging: 6
    case .instructions: isWhole ? 0x1000_1021_1120 : 0
    case .moreInstructions: isWhole ? 0x10_0001 : 0
    case .memoryModel: 0xff00_0000
    // The counter has nanoseconds.
    case .frequency: 1_000_000_000
    default: 0
    }
  }
}
#endif

#if os(Linux)
import OrreryBase

/// The virtual hardware that a program sees: its number of processors and its memory.
struct Machine {
  static let pageSize: Int = 4_096

  /// The number of processors, at most 64; threads run one at a time however many there are.
  let processors: Int
  /// The size of the memory in bytes, which for a server is its memory limit.
  let memory: Int

  init(of host: Host?) {
    processors =
      host?.layout.settings.processors ?? host?.plan.conditions?.processors ?? host?.plan.processors
      ?? 1
    memory = host.map { $0.limits.memory << 20 } ?? 8 << 30
  }

  /// The affinity mask with a bit set for each processor.
  var everyProcessor: UInt64 { .max >> (64 - processors) }

  func affinity(of thread: TracedThread?) -> UInt64 {
    (thread?.traits.affinity ?? .max) & everyProcessor
  }

  /// The number of the processor on which a thread is reported to run; threads are spread over their affinity masks.
  func processor(of thread: TracedThread) -> Int {
    let allowed: [Int] = Self.members(of: affinity(of: thread))
    return allowed[Int(thread.virtualIdentifier) % allowed.count]
  }

  /// Formats a mask of processors as Linux lists them, such as `0-2,5`.
  static func list(_ mask: UInt64) -> String {
    let firsts: [Int] = members(of: mask & ~(mask << 1))
    let lasts: [Int] = members(of: mask & ~(mask >> 1))
    return zip(firsts, lasts).map { $0 == $1 ? "\($0)" : "\($0)-\($1)" }.joined(separator: ",")
  }

  /// Formats a mask of processors in hexadecimal, in groups of 32 bits, as Linux does.
  func bits(_ mask: UInt64) -> String {
    guard processors > 32 else { return String(mask, width: (processors + 3) / 4, radix: 16) }
    return String(mask >> 32, width: (processors - 29) / 4, radix: 16) + ","
      + String(mask & 0xffff_ffff, width: 8, radix: 16)
  }

  private static func members(of mask: UInt64) -> [Int] { (0..<64).filter { mask >> $0 & 1 != 0 } }
}
#endif

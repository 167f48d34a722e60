#if os(Linux) && arch(x86_64)
/// `rusage`.
struct ResourceUsage: BitwiseCopyable {
  var userTime: TimeValue = TimeValue(nanoseconds: 0)
  var systemTime: TimeValue = TimeValue(nanoseconds: 0)
  var counters: InlineArray<14, Int> = InlineArray(repeating: 0)
}

/// `tms`, in ticks of 10 ms.
struct ProcessTimes: BitwiseCopyable {
  static let tick: Int = 10_000_000

  let user: Int
  var system: Int = 0
  var childrenUser: Int = 0
  var childrenSystem: Int = 0
}

/// `sysinfo`.
struct SystemInfo: BitwiseCopyable {
  let uptime: Int
  var loads: InlineArray<3, Int> = InlineArray(repeating: 0)
  let totalMemory: Int
  let freeMemory: Int
  var sharedMemory: Int = 0
  var bufferMemory: Int = 0
  var totalSwap: Int = 0
  var freeSwap: Int = 0
  let processes: UInt16
  var padding: InlineArray<3, UInt16> = InlineArray(repeating: 0)
  var totalHigh: Int = 0
  var freeHigh: Int = 0
  var memoryUnit: UInt32 = 1
  var lastPadding: UInt32 = 0
}

/// `utsname`.
struct KernelNames: BitwiseCopyable {
  /// A C string of a fixed length.
  struct Name: BitwiseCopyable {
    private var bytes: InlineArray<65, UInt8> = InlineArray(repeating: 0)

    init(_ text: String) {
      for (place, byte) in zip(0..<bytes.count - 1, text.utf8) { bytes[place] = byte }
    }
  }

  let system: Name
  let host: Name
  let release: Name
  let version: Name
  let machine: Name
  let domain: Name
}
#endif

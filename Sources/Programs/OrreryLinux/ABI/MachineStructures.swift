#if os(Linux)
/// Linux's `rusage`, in which everything but the user time is zero.
package struct ResourceUsage: BitwiseCopyable {
  var userTime: TimeValue
  var systemTime: TimeValue = TimeValue(nanoseconds: 0)
  var counters: InlineArray<14, Int> = InlineArray(repeating: 0)

  package init(userTime: TimeValue = TimeValue(nanoseconds: 0)) {
    self.userTime = userTime
  }
}

/// Linux's `tms`, the result of `times`, in ticks of 10 ms.
package struct ProcessTimes: BitwiseCopyable {
  package static let tick: Int = 10_000_000

  let user: Int
  var system: Int = 0
  var childrenUser: Int = 0
  var childrenSystem: Int = 0

  package init(user: Int) {
    self.user = user
  }
}

/// Linux's `struct sysinfo`, the result of the call of that name.
package struct SystemInfo: BitwiseCopyable {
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

  package init(uptime: Int, totalMemory: Int, freeMemory: Int, processes: UInt16) {
    self.uptime = uptime
    self.totalMemory = totalMemory
    self.freeMemory = freeMemory
    self.processes = processes
  }
}

/// Linux's `utsname`, the result of `uname`.
package struct KernelNames: BitwiseCopyable {
  /// A C string of a fixed length.
  package struct Name: BitwiseCopyable {
    private var bytes: InlineArray<65, UInt8> = InlineArray(repeating: 0)

    package init(_ text: String) {
      for (place, byte) in zip(0..<bytes.count - 1, text.utf8) { bytes[place] = byte }
    }
  }

  let system: Name
  let host: Name
  let release: Name
  let version: Name
  let machine: Name
  let domain: Name

  package init(system: Name, host: Name, release: Name, version: Name, machine: Name, domain: Name)
  {
    self.system = system
    self.host = host
    self.release = release
    self.version = version
    self.machine = machine
    self.domain = domain
  }
}
#endif
